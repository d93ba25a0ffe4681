package columnar

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Table contains the resources or scopes of a block, with each attribute that they share stored once. Immutable.
type Table struct {
	list  groupset.List
	scope Scope

	once     sync.Once
	services Services
}

// NewTable checks the entries; scope is ScopeResource or ScopeInstrumentation.
func NewTable(scope Scope, entries []trace.Group) (*Table, error) {
	var r trace.Resource
	var s trace.Scope
	for i := range entries {
		if scope == ScopeInstrumentation {
			if err := trace.DecodeScope(entries[i].Raw, &s); err != nil {
				return nil, fmt.Errorf("instrumentation scope %d: %w", i, err)
			}
		} else if err := trace.DecodeResource(entries[i].Raw, &r); err != nil {
			return nil, fmt.Errorf("resource %d: %w", i, err)
		}
	}
	return TableOf(scope, groupset.Of(entries)), nil
}

// TableOf is [NewTable] for entries that were checked when they arrived. Malformed attributes count as absent.
func TableOf(scope Scope, entries groupset.List) *Table { return &Table{list: entries, scope: scope} }

// Len returns the number of entries.
func (t *Table) Len() int { return t.list.Len() }

// List returns the entries as parts, for work that need not be repeated for each entry with the same attribute.
func (t *Table) List() *groupset.List { return &t.list }

// Entry returns entry i as received.
func (t *Table) Entry(i int) trace.Group { return t.list.Group(i) }

// Fields of the messages Resource and InstrumentationScope.
const (
	fieldResourceAttrs = 1
	fieldScopeName     = 1
	fieldScopeVersion  = 2
	fieldScopeAttrs    = 3
)

func (t *Table) attrField() uint64 {
	if t.scope == ScopeInstrumentation {
		return fieldScopeAttrs
	}
	return fieldResourceAttrs
}

// PartAttr decodes a part of [Table.List] into a, and reports whether it is an attribute.
func (t *Table) PartAttr(part uint32, a *trace.Attr) bool {
	return trace.ReadAttrField(t.list.Part(part), t.attrField(), a)
}

// Attrs returns the attributes of entry i, in the order received. Their bytes are read-only.
func (t *Table) Attrs(i int) []trace.Attr {
	parts := t.list.Parts(i)
	attrs := make([]trace.Attr, 0, len(parts))
	for _, part := range parts {
		var a trace.Attr
		if t.PartAttr(part, &a) {
			attrs = append(attrs, a)
		}
	}
	return attrs
}

// Find returns the value of the attribute of entry i with the key, or nil. Of a repeated key, it returns the last
// value. The exception is [ServiceAttr], whose first value blocks and summaries have stored as the service.
func (t *Table) Find(i int, key string) *trace.Value {
	var a trace.Attr
	if !t.find(i, key, &a) {
		return nil
	}
	return &a.Value
}

// Value is Find without allocating. It returns the empty value for nil.
func (t *Table) Value(i int, key string) trace.Value {
	var a trace.Attr
	if !t.find(i, key, &a) {
		return trace.Value{}
	}
	return a.Value
}

func (t *Table) find(i int, key string, a *trace.Attr) bool {
	parts := t.list.Parts(i)
	for k := range parts {
		if key != ServiceAttr {
			k = len(parts) - 1 - k
		}
		if t.partHasKey(parts[k], key, a) {
			return true
		}
	}
	return false
}

func (t *Table) partHasKey(part uint32, key string, a *trace.Attr) bool {
	return trace.MayHaveKey(t.list.Part(part), key) && t.PartAttr(part, a) && string(a.Key) == key
}

// AnyValue reports whether entry i has a value for the key that passes a test.
func (t *Table) AnyValue(i int, key string, test func(trace.Value) bool) bool {
	var a trace.Attr
	for _, part := range t.list.Parts(i) {
		if t.partHasKey(part, key, &a) && test(a.Value) {
			return true
		}
	}
	return false
}

// ScopeName returns the name and the version of instrumentation scope i.
func (t *Table) ScopeName(i int) (name, version []byte) {
	if t.scope != ScopeInstrumentation {
		return nil, nil
	}
	for _, part := range t.list.Parts(i) {
		field := t.list.Part(part)
		number, kind, size := protowire.ConsumeTag(field)
		switch {
		case size < 0 || kind != protowire.BytesType:
		case number == fieldScopeName:
			name, _ = protowire.ConsumeBytes(field[size:])
		case number == fieldScopeVersion:
			version, _ = protowire.ConsumeBytes(field[size:])
		}
	}
	return name, version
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
