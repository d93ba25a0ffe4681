package eval

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// nestedSet holds the nested-set numbers of all rows as 32-bit two's complement.
type nestedSet struct {
	left, right, parent []uint32
	children            []uint32 // number of children by row; set by withTree
	up                  []int32  // row of the parent, -1: none; set by withTree
}

// Parts of a nestedSet.
const (
	partLeft = 1 << iota
	partRight
	partParent
	partsAll = partLeft | partRight | partParent
)

// nestedSets reads or computes the requested parts for the rows in within (nil: all).
func (s *Scan) nestedSets(within columnar.Bitmap, parts int) (*nestedSet, error) {
	if s.nested != nil {
		return s.nested, nil
	}
	isStored, err := s.hasStoredTrees()
	if err != nil {
		return nil, err
	}
	if !isStored {
		n, err := s.computeNested(within)
		if within == nil {
			s.nested = n
		}
		return n, err
	}
	n := &nestedSet{}
	for _, part := range [...]struct {
		bit int
		key string
		dst *[]uint32
	}{{partLeft, columnar.KeyNestedLeft, &n.left}, {partRight, columnar.KeyNestedRight, &n.right}, {partParent, columnar.KeyNestedParent, &n.parent}} {
		if parts&part.bit == 0 {
			continue
		}
		v, err := s.Intrinsic(part.key, within)
		if err != nil {
			return nil, err
		}
		*part.dst = v.Codes
	}
	if within == nil && parts == partsAll {
		s.nested = n
	}
	return n, nil
}

// computeNested numbers the traces that have a row in within (nil: all).
func (s *Scan) computeNested(within columnar.Bitmap) (*nestedSet, error) {
	if within == nil {
		within = s.Rows()
	}
	traces, err := s.TracesOf(within)
	if err != nil {
		return nil, err
	}
	all, err := s.RowsOf(traces)
	if err != nil {
		return nil, err
	}
	id, err := s.Intrinsic(columnar.KeySpanID, all)
	if err != nil {
		return nil, err
	}
	parent, err := s.Intrinsic(columnar.KeyParentID, all)
	if err != nil {
		return nil, err
	}
	kind, err := s.Intrinsic(columnar.KeyKind, all)
	if err != nil {
		return nil, err
	}
	n := &nestedSet{left: make([]uint32, s.Len), right: make([]uint32, s.Len), parent: make([]uint32, s.Len)}
	var nest columnar.Nester
	var ids, parents []uint64
	var kinds []uint8
	var left, right, up []int32
	var rows []uint32
	services := rowServices{s: s, within: all}
	service := func(k int) uint32 { return services.of(rows[k]) }
	for i, ok := traces.Next(0); ok; i, ok = traces.Next(i + 1) {
		if err := s.Step(); err != nil {
			return nil, err
		}
		rows = s.TraceRows(i, s.Rows(), rows[:0])
		ids, parents, kinds = ids[:0], parents[:0], kinds[:0]
		for _, row := range rows {
			ids = append(ids, uint64(id.Int(row)))
			parents = append(parents, uint64(parent.Int(row)))
			kinds = append(kinds, uint8(kind.Int(row)))
		}
		m := len(rows)
		left, right, up = slices.Grow(left[:0], m)[:m], slices.Grow(right[:0], m)[:m], slices.Grow(up[:0], m)[:m]
		nest.Nest(ids, parents, kinds, service, left, right, up)
		for k, row := range rows {
			n.left[row], n.right[row], n.parent[row] = uint32(left[k]), uint32(right[k]), uint32(up[k])
		}
	}
	return n, services.err
}

// rowServices numbers the services of rows. It reads them on first use, because few traces need them.
type rowServices struct {
	s        *Scan
	within   columnar.Bitmap
	resource *columnar.Vector
	table    *columnar.Table
	err      error
}

func (r *rowServices) of(row uint32) uint32 {
	if r.table == nil && r.err == nil {
		if r.resource, r.err = r.s.Entries(r.s.ServiceScope(), r.within); r.err == nil {
			r.table, r.err = r.s.Table(r.s.ServiceScope())
		}
	}
	if r.err != nil {
		return 0
	}
	return r.table.Services().Of[r.resource.Codes[row]]
}

// withTree adds the parent and the number of children of every row.
func (s *Scan) withTree() (*nestedSet, error) {
	n, err := s.nestedSets(nil, partsAll)
	if err != nil {
		return nil, err
	}
	if n.up != nil {
		return n, nil
	}
	t, err := s.Traces()
	if err != nil {
		return nil, err
	}
	n.up, n.children = make([]int32, s.Len), make([]uint32, s.Len)
	var at []int32 // row plus 1, by left number
	var rows []uint32
	for i := range t.IDs {
		if err := s.Step(); err != nil {
			return nil, err
		}
		rows = s.TraceRows(uint32(i), s.Rows(), rows[:0])
		at = append(at[:0], make([]int32, 2*(t.Offsets[i+1]-t.Offsets[i])+1)...)
		for _, row := range rows {
			if left := n.left[row]; left > 0 && left < uint32(len(at)) {
				at[left] = int32(row) + 1
			}
		}
		for _, row := range rows {
			n.up[row] = -1
			if parent := n.parent[row]; parent < uint32(len(at)) && at[parent] > 0 {
				n.up[row] = at[parent] - 1
				n.children[n.up[row]]++
			}
		}
	}
	return n, nil
}

// nestedNumbers returns one number of the nested set for the rows in within (nil: all).
func (s *Scan) nestedNumbers(i traceql.Intrinsic, within columnar.Bitmap) ([]uint32, error) {
	part := map[traceql.Intrinsic]int{traceql.NestedSetLeft: partLeft, traceql.NestedSetRight: partRight, traceql.NestedSetParent: partParent}[i]
	n, err := s.nestedSets(within, part)
	switch {
	case err != nil:
		return nil, err
	case part == partLeft:
		return n.left, nil
	case part == partRight:
		return n.right, nil
	}
	return n.parent, nil
}

func (s *Scan) nestedGetter(i traceql.Intrinsic) (Getter, error) {
	if i == traceql.ChildCount {
		n, err := s.withTree()
		if err != nil {
			return nil, err
		}
		return func(row uint32) Value { return IntValue(traceql.TypeInt, int64(n.children[row])) }, nil
	}
	numbers, err := s.nestedNumbers(i, nil)
	if err != nil {
		return nil, err
	}
	return func(row uint32) Value { return IntValue(traceql.TypeInt, int64(int32(numbers[row]))) }, nil
}

// parentGetter returns a getter for an attribute of the parent span. The value is nil for roots and orphans. The word
// parent alone is true where there is a parent.
func (s *Scan) parentGetter(a *traceql.Attr, within columnar.Bitmap) (Getter, error) {
	n, err := s.withTree()
	if err != nil {
		return nil, err
	}
	if a.Intrinsic == traceql.ParentSpan {
		return func(row uint32) Value {
			if n.up[row] < 0 {
				return Value{}
			}
			return boolValue(true)
		}, nil
	}
	own := *a
	own.Parent = false
	var parents columnar.Bitmap
	if within != nil {
		parents = columnar.NewBitmap(s.Len)
		for row := range within.All {
			if n.up[row] >= 0 {
				parents.Set(uint32(n.up[row]))
			}
		}
	}
	get, err := s.AttributeGetter(&own, parents)
	if err != nil {
		return nil, err
	}
	return func(row uint32) Value {
		if n.up[row] < 0 {
			return Value{}
		}
		return get(uint32(n.up[row]))
	}, nil
}
