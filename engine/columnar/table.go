package columnar

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/trace"
)

// Table contains the decoded resources or scopes of a block. Immutable.
type Table struct {
	n     int
	entry func(i int) trace.Group
	attrs [][]trace.Attr // by entry, in the order received; nil beyond maxDecoded
	names []scopeName    // of instrumentation scopes

	once     sync.Once
	services Services
}

type scopeName struct{ name, version []byte }

// maxDecoded is the most resources whose attributes a table keeps decoded. They would triple its memory, and larger
// tables have about one entry for each trace, so that no entry is used often.
const maxDecoded = 4096

// NewTable decodes the entries; scope is ScopeResource or ScopeInstrumentation. It keeps the bytes, which must not
// change.
func NewTable(scope Scope, entries []trace.Group) (*Table, error) {
	return newTable(scope, len(entries), func(i int) trace.Group { return entries[i] })
}

// NewResourceTable is [NewTable] for n resources that the caller keeps in a form of its own. It does not check those of
// a large table: malformed ones lack attributes.
func NewResourceTable(n int, entry func(i int) trace.Group) (*Table, error) {
	if n > maxDecoded {
		return &Table{n: n, entry: entry}, nil
	}
	return newTable(ScopeResource, n, entry)
}

func newTable(scope Scope, n int, entry func(i int) trace.Group) (*Table, error) {
	t := &Table{n: n, entry: entry}
	var r trace.Resource
	for i := range n {
		e := entry(i)
		if scope == ScopeInstrumentation {
			var s trace.Scope
			if err := trace.DecodeScope(e.Raw, &s); err != nil {
				return nil, fmt.Errorf("instrumentation scope %d: %w", i, err)
			}
			t.attrs, t.names = append(t.attrs, s.Attrs), append(t.names, scopeName{s.Name, s.Version})
			continue
		}
		if err := trace.DecodeResource(e.Raw, &r); err != nil {
			return nil, fmt.Errorf("resource %d: %w", i, err)
		}
		if n <= maxDecoded {
			t.attrs = append(t.attrs, slices.Clone(r.Attrs))
		}
	}
	return t, nil
}

// TableEntry is an entry of a table.
type TableEntry struct {
	Table *Table
	Index int
}

// PickEntries returns a table of some entries of others.
func PickEntries(entries []TableEntry) *Table {
	picked := make([]trace.Group, len(entries))
	t := &Table{n: len(picked), entry: func(i int) trace.Group { return picked[i] }}
	scopes := slices.ContainsFunc(entries, func(e TableEntry) bool { return e.Table.names != nil })
	for i, e := range entries {
		picked[i] = e.Table.entry(e.Index)
		if scopes || len(entries) <= maxDecoded {
			t.attrs = append(t.attrs, e.Table.Attrs(e.Index))
		}
		if scopes {
			name, version := e.Table.ScopeName(e.Index)
			t.names = append(t.names, scopeName{name, version})
		}
	}
	return t
}

// Subset returns a table of some entries, for several passes over them. Unlike [PickEntries] it decodes nothing.
func (t *Table) Subset(entries []uint32) *Table {
	picked := make([]trace.Group, len(entries))
	out := &Table{n: len(picked), entry: func(i int) trace.Group { return picked[i] }}
	for i, entry := range entries {
		picked[i] = t.entry(int(entry))
		if t.attrs != nil {
			out.attrs = append(out.attrs, t.attrs[entry])
		}
		if t.names != nil {
			out.names = append(out.names, t.names[entry])
		}
	}
	return out
}

// CopyResources returns a table of some resources that does not keep the others in memory.
func (t *Table) CopyResources(entries []uint32) *Table {
	copies := make([]trace.Group, len(entries))
	for i, entry := range entries {
		g := t.entry(int(entry))
		g.Raw, g.SchemaURL, g.Unknown = slices.Clone(g.Raw), slices.Clone(g.SchemaURL), slices.Clone(g.Unknown)
		copies[i] = g
	}
	return &Table{n: len(copies), entry: func(i int) trace.Group { return copies[i] }}
}

// JoinTables concatenates tables.
func JoinTables(tables ...*Table) *Table {
	var all []TableEntry
	for _, t := range tables {
		for i := range t.Len() {
			all = append(all, TableEntry{t, i})
		}
	}
	return PickEntries(all)
}

// Len returns the number of entries.
func (t *Table) Len() int { return t.n }

// Entry returns entry i as received.
func (t *Table) Entry(i int) trace.Group { return t.entry(i) }

// Attrs returns the attributes of entry i. They are read-only.
func (t *Table) Attrs(i int) []trace.Attr {
	if t.attrs != nil {
		return t.attrs[i]
	}
	var r trace.Resource
	_ = trace.DecodeResource(t.entry(i).Raw, &r) // see NewResourceTable
	return r.Attrs
}

// Find returns the first attribute of entry i with the key, or nil.
func (t *Table) Find(i int, key string) *trace.Value {
	attrs := t.Attrs(i)
	for j := range attrs {
		if string(attrs[j].Key) == key {
			return &attrs[j].Value
		}
	}
	return nil
}

// Value is Find without allocating. It returns the empty value for nil.
func (t *Table) Value(i int, key string) trace.Value {
	var found [1]trace.Value
	if t.attrs == nil {
		trace.FindResourceAttrs(t.entry(i).Raw, []string{key}, found[:])
	} else if v := t.Find(i, key); v != nil {
		return *v
	}
	return found[0]
}

// Keys visits the attributes of some entries in order. i is the position in entries, and at tells [Table.ValueAt] where
// the value is.
func (t *Table) Keys(entries []uint32, visit func(i int, key []byte, at uint32)) {
	var r trace.Resource
	for i, entry := range entries {
		if t.attrs != nil {
			for at, a := range t.attrs[entry] {
				visit(i, a.Key, uint32(at))
			}
			continue
		}
		raw, n := t.entry(int(entry)).Raw, 0
		_ = trace.DecodeResource(raw, &r) // see NewResourceTable
		for at := 0; n < len(r.Attrs); {
			field, kind, size := protowire.ConsumeField(raw[at:])
			if size < 0 {
				break
			}
			if field == fieldAttributes && kind == protowire.BytesType {
				visit(i, r.Attrs[n].Key, uint32(at))
				n++
			}
			at += size
		}
	}
}

// fieldAttributes is the field of a Resource message with its attributes.
const fieldAttributes = 1

// ValueAt is Value without a search, for a key and a position from [Table.Keys].
func (t *Table) ValueAt(entry, at uint32, key string) trace.Value {
	if t.attrs != nil {
		return t.attrs[entry][at].Value
	}
	var found [1]trace.Value
	trace.FindResourceAttrs(t.entry(int(entry)).Raw[at:], []string{key}, found[:])
	return found[0]
}

// ScopeName returns the name and the version of instrumentation scope i.
func (t *Table) ScopeName(i int) (name, version []byte) {
	if t.names == nil {
		return nil, nil
	}
	return t.names[i].name, t.names[i].version
}

// ServiceAttr is the resource attribute that names the service.
const ServiceAttr = "service.name"

// Service returns the service.name of resource i, or nil if it is not a string.
func (t *Table) Service(i int) []byte {
	if v := t.Value(i, ServiceAttr); v.Kind == trace.KindString {
		return v.Bytes
	}
	return nil
}

// Services numbers the services of a table of resources.
type Services struct {
	Names []string // sorted
	Of    []uint32 // name by entry; resources without a name have the empty one
}

// Services returns the distinct service names. They are computed once.
func (t *Table) Services() *Services {
	t.once.Do(func() {
		n, numbers := &t.services, map[string]uint32{} // in the order of their first entry
		n.Of = make([]uint32, t.Len())
		for i := range n.Of {
			name := t.Service(i)
			number, ok := numbers[string(name)]
			if !ok {
				number = uint32(len(numbers))
				numbers[string(name)] = number
			}
			n.Of[i] = number
		}
		n.Names = slices.Sorted(maps.Keys(numbers))
		sorted := make([]uint32, len(n.Names))
		for i, name := range n.Names {
			sorted[numbers[name]] = uint32(i)
		}
		for i, number := range n.Of {
			n.Of[i] = sorted[number]
		}
	})
	return &t.services
}
