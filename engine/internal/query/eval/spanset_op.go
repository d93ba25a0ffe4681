package eval

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// opStage combines two spansets of one trace.
type opStage struct {
	op          traceql.Op
	left, right stage
}

func newOp(x *traceql.SpansetOp) (stage, error) {
	for _, side := range [...]traceql.Spanset{x.Left, x.Right} {
		if endsGrouped(side) {
			return nil, &UnsupportedError{"by() on one side of " + x.Op.String() + ": merge the groups with coalesce() first"}
		}
	}
	l, err := newStage(x.Left)
	if err != nil {
		return nil, err
	}
	r, err := newStage(x.Right)
	return opStage{x.Op, l, r}, err
}

// endsGrouped reports whether a pipeline may return several spansets per trace.
func endsGrouped(x traceql.Stage) bool {
	p, ok := x.(*traceql.Pipeline)
	grouped := false
	if ok {
		for _, st := range p.Stages {
			switch st := st.(type) {
			case *traceql.Group:
				grouped = true
			case *traceql.Coalesce:
				grouped = false
			case *traceql.Pipeline:
				grouped = grouped || endsGrouped(st)
			}
		}
	}
	return grouped
}

func (o opStage) Share(s *Scan) (float64, error) {
	r, err := o.right.Share(s)
	if err != nil {
		return 0, err
	}
	if o.op.Negated() {
		return r, nil
	}
	l, err := o.left.Share(s)
	if err != nil {
		return 0, err
	}
	if o.op == traceql.OpOr {
		return min(1, l+r), nil
	}
	if l == 0 || r == 0 {
		return 0, nil
	}
	if o.op == traceql.OpAnd || o.op.Union() {
		return min(1, l+r), nil
	}
	return r, nil
}

func (o opStage) Run(s *Scan, in Spansets) (Spansets, error) {
	if in.Grouped && hasOnlyFilters(o) {
		return o.runOnGroups(s, in)
	}
	if in.Grouped {
		return s.inRounds(in, func(x Spansets) (Spansets, error) { return o.Run(s, x) })
	}
	if err := s.Context.Err(); err != nil { // chains of operators may be long
		return in, err
	}
	share, err := o.Share(s)
	if err != nil || share == 0 {
		return Spansets{Rows: s.Bitmap()}, err
	}
	if o.op == traceql.OpOr {
		l, err := o.left.Run(s, in)
		if err != nil {
			return l, err
		}
		r, err := o.right.Run(s, in)
		if err != nil {
			return r, err
		}
		rows := s.Bitmap()
		rows.Or(l.Rows)
		rows.Or(r.Rows)
		return Spansets{Rows: rows, Attrs: in.Attrs}, nil
	}
	l, r, err := o.sides(s, in)
	if err != nil || r.Empty() {
		return Spansets{Rows: s.Bitmap()}, err
	}
	rows := s.Bitmap()
	if o.op == traceql.OpAnd {
		rows.Or(l)
		rows.Or(r)
		return Spansets{Rows: rows, Attrs: in.Attrs}, nil
	}
	return Spansets{Rows: rows, Attrs: in.Attrs}, o.relate(s, l, r, rows)
}

// sides evaluates both operands, the rarer one first. It keeps only traces that can be in the result: those with spans
// on both sides, for negated operators those with spans on the right.
func (o opStage) sides(s *Scan, in Spansets) (l, r columnar.Bitmap, err error) {
	first, second := o.right, o.left
	swapped := false
	if !o.op.Negated() {
		ls, err := o.left.Share(s)
		if err != nil {
			return nil, nil, err
		}
		rs, err := o.right.Share(s)
		if err != nil {
			return nil, nil, err
		}
		if ls < rs {
			first, second, swapped = o.left, o.right, true
		}
	}
	a, err := first.Run(s, in)
	if err != nil || a.Rows.Empty() {
		return a.Rows, a.Rows, err
	}
	within, err := s.sameTraces(a.Rows, in.Rows)
	if err != nil {
		return nil, nil, err
	}
	b, err := second.Run(s, Spansets{Rows: within})
	if err != nil {
		return nil, nil, err
	}
	if o.op.Negated() {
		return b.Rows, a.Rows, nil
	}
	if b.Rows.Empty() {
		return b.Rows, b.Rows, nil
	}
	if a.Rows, err = s.sameTraces(b.Rows, a.Rows); err != nil {
		return nil, nil, err
	}
	if swapped {
		return a.Rows, b.Rows, nil
	}
	return b.Rows, a.Rows, nil
}

// sameTraces returns the rows of in whose trace has a row in rows.
func (s *Scan) sameTraces(rows, in columnar.Bitmap) (columnar.Bitmap, error) {
	traces, err := s.TracesOf(rows)
	if err != nil {
		return nil, err
	}
	out, err := s.RowsOf(traces)
	if err != nil {
		return nil, err
	}
	out.And(in)
	return out, nil
}

// relation finds spans by their position in the tree relative to a set of others.
type relation struct {
	op    traceql.Op
	n     *nestedSet
	keys  []uint64 // of the others, sorted
	reach []uint32 // for descendants: the largest right number up to a key
}

func relationParts(op traceql.Op) int {
	switch op {
	case traceql.OpDescendant, traceql.OpAncestor:
		return partLeft | partRight
	case traceql.OpSibling:
		return partParent
	}
	return partLeft | partParent
}

// relate adds to out the right rows that are related to a left row, or not related for negated operators. Union
// operators add both sides of every related pair.
func (o opStage) relate(s *Scan, l, r, out columnar.Bitmap) error {
	related, err := o.relater(s, l, r)
	if err != nil {
		return err
	}
	var left []uint32
	return s.eachTrace(r, func(t uint32, right []uint32) error {
		left = s.TraceRows(t, l, left[:0])
		return related(left, right, out)
	})
}

// relater reads the tree for the rows in l and r, and returns a function that applies the operator to one spanset.
func (o opStage) relater(s *Scan, l, r columnar.Bitmap) (combine, error) {
	both := s.Bitmap()
	both.Or(l)
	both.Or(r)
	rel := o.op.Relation()
	n, err := s.nestedSets(both, relationParts(rel)|partLeft)
	x, back := relation{op: rel, n: n}, relation{op: inverse(rel), n: n}
	return func(left, right []uint32, out columnar.Bitmap) error {
		x.prepare(left)
		for _, row := range right {
			if err := s.Step(); err != nil {
				return err
			}
			if n.left[row] != 0 && x.has(row, l.Has(row)) != o.op.Negated() {
				out.Set(row)
			}
		}
		if !o.op.Union() {
			return nil
		}
		back.prepare(right)
		for _, row := range left {
			if n.left[row] != 0 && back.has(row, r.Has(row)) {
				out.Set(row)
			}
		}
		return nil
	}, err
}

func inverse(op traceql.Op) traceql.Op {
	switch op {
	case traceql.OpChild:
		return traceql.OpParent
	case traceql.OpParent:
		return traceql.OpChild
	case traceql.OpDescendant:
		return traceql.OpAncestor
	case traceql.OpAncestor:
		return traceql.OpDescendant
	}
	return op
}

// prepare sorts the keys of the others: the left number for children, descendants and ancestors, the parent for parents
// and siblings. It ignores spans without a position in the tree.
func (x *relation) prepare(others []uint32) {
	x.keys = x.keys[:0]
	for _, row := range others {
		n := x.n
		switch x.op {
		case traceql.OpChild, traceql.OpAncestor:
			if n.left[row] != 0 {
				x.keys = append(x.keys, uint64(n.left[row]))
			}
		case traceql.OpDescendant:
			if n.left[row] != 0 {
				x.keys = append(x.keys, uint64(n.left[row])<<32|uint64(n.right[row]))
			}
		case traceql.OpParent, traceql.OpSibling:
			if int32(n.parent[row]) > 0 {
				x.keys = append(x.keys, uint64(n.parent[row]))
			}
		}
	}
	slices.Sort(x.keys)
	if x.op == traceql.OpDescendant {
		x.reach = x.reach[:0]
		far := uint32(0)
		for _, k := range x.keys {
			far = max(far, uint32(k))
			x.reach = append(x.reach, far)
		}
	}
}

// has reports whether the row is related to one of the others; among says that it is one of them itself.
func (x *relation) has(row uint32, among bool) bool {
	n := x.n
	switch x.op {
	case traceql.OpChild:
		return int32(n.parent[row]) > 0 && x.contains(uint64(n.parent[row]), 1)
	case traceql.OpParent:
		return x.contains(uint64(n.left[row]), 1)
	case traceql.OpSibling:
		times := 1
		if among {
			times = 2
		}
		return int32(n.parent[row]) > 0 && x.contains(uint64(n.parent[row]), times)
	case traceql.OpAncestor: // one of the others lies inside
		i, _ := slices.BinarySearch(x.keys, uint64(n.left[row])+1)
		return i < len(x.keys) && x.keys[i] < uint64(n.right[row])
	}
	i, _ := slices.BinarySearch(x.keys, uint64(n.left[row])<<32)
	return i > 0 && x.reach[i-1] > n.right[row]
}

// contains reports whether the key occurs at least that often.
func (x *relation) contains(key uint64, times int) bool {
	i, ok := slices.BinarySearch(x.keys, key)
	return ok && i+times-1 < len(x.keys) && x.keys[i+times-1] == key
}
