package columnar

import (
	"fmt"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/trace"
)

// Table contains the decoded resources or scopes of a block. Immutable.
type Table struct {
	entries []trace.Group
	attrs   [][]trace.Attr // by entry, in the order received
	names   []scopeName    // of instrumentation scopes

	once     sync.Once
	services Services
}

type scopeName struct{ name, version []byte }

// NewTable decodes the entries; scope is ScopeResource or ScopeInstrumentation. It keeps the bytes, which must not
// change.
func NewTable(scope Scope, entries []trace.Group) (*Table, error) {
	t := &Table{entries: entries, attrs: make([][]trace.Attr, len(entries)), names: make([]scopeName, len(entries))}
	for i, e := range entries {
		if scope == ScopeInstrumentation {
			var s trace.Scope
			if err := trace.DecodeScope(e.Raw, &s); err != nil {
				return nil, fmt.Errorf("instrumentation scope %d: %w", i, err)
			}
			t.attrs[i], t.names[i] = s.Attrs, scopeName{s.Name, s.Version}
			continue
		}
		var r trace.Resource
		if err := trace.DecodeResource(e.Raw, &r); err != nil {
			return nil, fmt.Errorf("resource %d: %w", i, err)
		}
		t.attrs[i] = r.Attrs
	}
	return t, nil
}

// JoinTables concatenates tables.
func JoinTables(tables ...*Table) *Table {
	sum := &Table{}
	for _, t := range tables {
		sum.entries = append(sum.entries, t.entries...)
		sum.attrs = append(sum.attrs, t.attrs...)
		sum.names = append(sum.names, t.names...)
	}
	return sum
}

// Len returns the number of entries.
func (t *Table) Len() int { return len(t.entries) }

// Entry returns entry i as received.
func (t *Table) Entry(i int) trace.Group { return t.entries[i] }

// Attrs returns the attributes of entry i. They are read-only.
func (t *Table) Attrs(i int) []trace.Attr { return t.attrs[i] }

// Find returns the first attribute of entry i with the key, or nil.
func (t *Table) Find(i int, key string) *trace.Value {
	for j := range t.attrs[i] {
		if string(t.attrs[i][j].Key) == key {
			return &t.attrs[i][j].Value
		}
	}
	return nil
}

// ScopeName returns the name and the version of instrumentation scope i.
func (t *Table) ScopeName(i int) (name, version []byte) { return t.names[i].name, t.names[i].version }

// ServiceAttr is the resource attribute that names the service.
const ServiceAttr = "service.name"

// Service returns the service.name of resource i, or nil if it is not a string.
func (t *Table) Service(i int) []byte {
	if v := t.Find(i, ServiceAttr); v != nil && v.Kind == trace.KindString {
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
		all := make([]string, t.Len())
		for i := range all {
			all[i] = string(t.Service(i))
		}
		n := &t.services
		n.Names = slices.Compact(slices.Sorted(slices.Values(all)))
		n.Of = make([]uint32, len(all))
		for i, name := range all {
			at, _ := slices.BinarySearch(n.Names, name)
			n.Of[i] = uint32(at)
		}
	})
	return &t.services
}
