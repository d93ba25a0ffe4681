package eval

import (
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// scalarStage keeps the spansets for which a comparison of scalars is true.
type scalarStage struct {
	op          traceql.Op
	left, right scalar
}

// scalar is a number per spanset. prepare reads the columns for the rows of in and returns a function of the spanset.
type scalar interface {
	prepare(s *Scan, in Spansets) (func(t uint32, rows []uint32) Value, error)
	// labels appends the aggregates of the scalar. Results show their values with the spanset.
	labels(dst []*aggregate) []*aggregate
}

type (
	numberScalar struct{ v Value }
	opScalar     struct {
		op          traceql.Op
		left, right scalar
	}
	pipeScalar struct {
		pipe stages
		agg  *aggregate
	}
	aggregate struct {
		fn    traceql.AggregateFunc
		expr  traceql.Field
		label string
	}
)

func newScalarFilter(x *traceql.ScalarFilter) (stage, error) {
	l, err := newScalar(x.Left)
	if err != nil {
		return nil, err
	}
	r, err := newScalar(x.Right)
	return scalarStage{x.Op, l, r}, err
}

func newScalar(x traceql.Scalar) (scalar, error) {
	switch x := x.(type) {
	case *traceql.Number:
		return numberScalar{staticValue(x.Value)}, nil
	case *traceql.Aggregate:
		return newAggregate(x), nil
	case *traceql.PipelineScalar:
		for _, st := range x.Pipeline.Stages {
			if _, ok := st.(*traceql.Group); ok && endsGrouped(x.Pipeline) {
				return nil, &UnsupportedError{"by() before an aggregate in parentheses: merge the groups with coalesce() first"}
			}
		}
		p, err := newStages(x.Pipeline)
		return pipeScalar{p, newAggregate(x.Aggregate)}, err
	case *traceql.ScalarOp:
		l, err := newScalar(x.Left)
		if err != nil {
			return nil, err
		}
		r, err := newScalar(x.Right)
		return opScalar{x.Op, l, r}, err
	}
	return nil, &UnsupportedError{"this scalar"}
}

func newAggregate(x *traceql.Aggregate) *aggregate {
	a := &aggregate{fn: x.Func, expr: x.Expr, label: x.Func.String() + "()"}
	if x.Expr != nil {
		a.label = x.Func.String() + "(" + traceql.FieldString(x.Expr) + ")"
	}
	return a
}

func (f scalarStage) Share(*Scan) (float64, error) { return 1, nil }

func (f scalarStage) Run(s *Scan, in Spansets) (Spansets, error) {
	if out, ok, err := f.countOnly(s, in); ok || err != nil {
		return out, err
	}
	if in.Grouped && f.hasPipe() {
		return s.inRounds(in, func(x Spansets) (Spansets, error) { return f.Run(s, x) })
	}
	left, err := f.left.prepare(s, in)
	if err != nil {
		return in, err
	}
	right, err := f.right.prepare(s, in)
	if err != nil {
		return in, err
	}
	shown, err := f.shown(s, in)
	if err != nil {
		return in, err
	}
	out := Spansets{Rows: s.Bitmap(), Grouped: in.Grouped, Attrs: map[uint32][]Attribute{}}
	test := func(t uint32, rows []uint32, attrs []Attribute) ([]Attribute, bool) {
		if !compareValues(f.op, left(t, rows), right(t, rows)) {
			return nil, false
		}
		attrs = append([]Attribute(nil), attrs...)
		for _, a := range shown {
			attrs = append(attrs, Attribute{a.label, a.of(t, rows).OwnedAttribute()})
		}
		for _, row := range rows {
			out.Rows.Set(row)
		}
		return attrs, true
	}
	if !in.Grouped {
		return out, s.eachTrace(in.Rows, func(t uint32, rows []uint32) error {
			if attrs, ok := test(t, rows, in.Attrs[t]); ok {
				out.Attrs[t] = attrs
			}
			return nil
		})
	}
	for _, set := range in.Sets {
		if err := s.Step(); err != nil {
			return out, err
		}
		if attrs, ok := test(set.Trace, set.Rows, set.Attrs); ok {
			out.Sets = append(out.Sets, Spanset{set.Trace, set.Rows, attrs})
		}
	}
	return out, nil
}

func (f scalarStage) hasPipe() bool { return hasPipe(f.left) || hasPipe(f.right) }

func hasPipe(x scalar) bool {
	switch x := x.(type) {
	case pipeScalar:
		return true
	case opScalar:
		return hasPipe(x.left) || hasPipe(x.right)
	}
	return false
}

type shownAggregate struct {
	label string
	of    func(t uint32, rows []uint32) Value
}

func (f scalarStage) shown(s *Scan, in Spansets) ([]shownAggregate, error) {
	var out []shownAggregate
	for _, a := range f.right.labels(f.left.labels(nil)) {
		of, err := a.prepare(s, in)
		if err != nil {
			return nil, err
		}
		out = append(out, shownAggregate{a.label, of})
	}
	return out, nil
}

// countOnly evaluates "count() op number" by counting bits; ok is false for other comparisons.
func (f scalarStage) countOnly(s *Scan, in Spansets) (out Spansets, ok bool, err error) {
	a, isAgg := f.left.(*aggregate)
	num, isNum := f.right.(numberScalar)
	if in.Grouped || !isAgg || a.fn != traceql.Count || !isNum {
		return in, false, nil
	}
	t, err := s.Traces()
	if err != nil || t.Perm != nil {
		return in, false, err
	}
	lo, hi, invert := intRange(f.op, num.v)
	traces, err := s.TracesOf(in.Rows)
	if err != nil {
		return in, false, err
	}
	out = Spansets{Rows: s.Bitmap(), Attrs: map[uint32][]Attribute{}}
	for i, ok := traces.Next(0); ok; i, ok = traces.Next(i + 1) {
		if err := s.Step(); err != nil {
			return in, false, err
		}
		from, to := t.Offsets[i], t.Offsets[i+1]
		n := in.Rows.CountRange(from, to)
		if (n >= lo && n <= hi) == invert {
			continue
		}
		out.Rows.SetRange(from, to)
		out.Attrs[i] = append(append([]Attribute(nil), in.Attrs[i]...), Attribute{a.label, IntValue(traceql.TypeInt, n).OwnedAttribute()})
	}
	out.Rows.And(in.Rows)
	return out, true, nil
}

func (n numberScalar) prepare(*Scan, Spansets) (func(uint32, []uint32) Value, error) {
	return func(uint32, []uint32) Value { return n.v }, nil
}

func (n numberScalar) labels(dst []*aggregate) []*aggregate { return dst }

func (o opScalar) prepare(s *Scan, in Spansets) (func(uint32, []uint32) Value, error) {
	l, err := o.left.prepare(s, in)
	if err != nil {
		return nil, err
	}
	r, err := o.right.prepare(s, in)
	if err != nil {
		return nil, err
	}
	return func(t uint32, rows []uint32) Value { return arithmetic(o.op, l(t, rows), r(t, rows)) }, nil
}

func (o opScalar) labels(dst []*aggregate) []*aggregate { return o.right.labels(o.left.labels(dst)) }

// prepare runs the pipeline of the scalar first and aggregates the spans that it leaves.
func (p pipeScalar) prepare(s *Scan, in Spansets) (func(uint32, []uint32) Value, error) {
	res, err := p.pipe.Run(s, in)
	if err != nil {
		return nil, err
	}
	of, err := p.agg.prepare(s, res)
	if err != nil {
		return nil, err
	}
	if _, err := s.Traces(); err != nil {
		return nil, err
	}
	var list []uint32
	return func(t uint32, _ []uint32) Value {
		list = s.TraceRows(t, res.Rows, list[:0])
		return of(t, list)
	}, nil
}

func (p pipeScalar) labels(dst []*aggregate) []*aggregate { return dst }

func (a *aggregate) labels(dst []*aggregate) []*aggregate { return append(dst, a) }

func (a *aggregate) prepare(s *Scan, in Spansets) (func(uint32, []uint32) Value, error) {
	if a.fn == traceql.Count {
		return func(_ uint32, rows []uint32) Value { return IntValue(traceql.TypeInt, int64(len(rows))) }, nil
	}
	get, err := s.NumberGetter(a.expr, in.Rows)
	if err != nil {
		return nil, err
	}
	return func(_ uint32, rows []uint32) Value {
		var acc accumulator
		for _, row := range rows {
			acc.add(get(row))
		}
		return acc.result(a.fn)
	}, nil
}

// accumulator aggregates numbers and ignores other values.
type accumulator struct {
	n         int64
	low, high Value
	sum       Value
}

func (c *accumulator) add(v Value) {
	if _, ok := v.Number(); !ok {
		return
	}
	if c.n++; c.n == 1 {
		c.low, c.high, c.sum = v, v, v
		return
	}
	if order(v, c.low) == -1 {
		c.low = v
	}
	if order(v, c.high) == 1 {
		c.high = v
	}
	c.sum = arithmetic(traceql.OpAdd, c.sum, v)
}

// result returns nil if there was no number.
func (c *accumulator) result(fn traceql.AggregateFunc) Value {
	switch {
	case c.n == 0:
		return Value{}
	case fn == traceql.Min:
		return c.low
	case fn == traceql.Max:
		return c.high
	case fn == traceql.Sum:
		return c.sum
	}
	total, ok := c.sum.Number()
	if !ok {
		return Value{}
	}
	if c.sum.Type == traceql.TypeDuration {
		return IntValue(traceql.TypeDuration, c.sum.Int/c.n)
	}
	return FloatValue(total / float64(c.n))
}
