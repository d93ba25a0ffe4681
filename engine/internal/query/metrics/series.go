package metrics

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// SeriesSet is the result of a metrics query.
type SeriesSet struct {
	Start, Step int64    // ns; value i covers (Start+i·Step, Start+(i+1)·Step]
	Series      []Series // sorted by labels
	Stats       eval.Stats
	Partial     []gap.Gap // what is missing and why; empty: complete
}

// Stamp returns the timestamp of value i, the end of its interval, in Unix ns.
func (a *SeriesSet) Stamp(i int) int64 { return a.Start + int64(i+1)*a.Step }

// Series is one time series.
type Series struct {
	Labels    []eval.Attribute // missing values of by() are the text nil
	Values    []float64        // NaN: no point
	Exemplars []Exemplar
}

// Series computes the series of a merged result. The error is that of ctx.
func (p *Plan) Series(ctx context.Context, r *Result) (*SeriesSet, error) {
	out := &SeriesSet{Start: p.v.start, Step: p.v.step, Stats: r.Stats}
	out.AddGaps(r.Partial...)
	if len(r.Functions) == 0 { // no source has spans
		r = p.Empty()
	}
	if len(r.Functions) != len(p.functions) {
		return out, ctx.Err()
	}
	f := seriesBuilder{ctx: ctx, p: p, functions: r.Functions}
	var err error
	if out.Series, err = f.expr(p.query.Metric); err != nil {
		return nil, err
	}
	out.Series = slices.DeleteFunc(out.Series, func(s Series) bool { return !s.hasPoint() })
	if err := sortSeries(ctx, out.Series); err != nil {
		return nil, err
	}
	for i := range out.Series {
		s := &out.Series[i]
		for k := range s.Labels {
			if isNilLabel(s.Labels[k].Value) {
				s.Labels[k].Value = trace.StringValue([]byte("nil"))
			}
		}
	}
	if limit := p.req.MaxSeries; limit > 0 && len(out.Series) > limit {
		out.AddGaps(gap.New(gap.Limit, "%d series, only %d are shown", len(out.Series), limit))
		out.Series = out.Series[:limit]
	}
	return out, nil
}

func sortSeries(ctx context.Context, list []Series) error {
	return eval.Sort(ctx, list, func(a, b Series) int { return compareLabels(a.Labels, b.Labels) })
}

// hasPoint reports whether the series has a value.
func (s *Series) hasPoint() bool {
	for _, v := range s.Values {
		if !math.IsNaN(v) {
			return true
		}
	}
	return false
}

// seriesBuilder computes the series of a result.
type seriesBuilder struct {
	ctx       context.Context
	p         *Plan
	functions []FunctionResult // results of the functions that are not used yet
}

// expr computes an expression.
func (f *seriesBuilder) expr(m traceql.MetricExpr) ([]Series, error) {
	switch m := m.(type) {
	case *traceql.MetricPipe:
		l := &f.functions[0]
		f.functions = f.functions[1:]
		return f.function(m, l)
	case *traceql.MetricOp:
		return f.arithmetic(m)
	case *traceql.MetricSecond:
		in, err := f.expr(m.Expr)
		if err != nil {
			return nil, err
		}
		if m.Op.Comparison() {
			return in, f.filterValues(in, m)
		}
		return in, f.topK(in, m.N, m.Op == traceql.OpTopK)
	}
	return nil, nil
}

// function computes the series of one function.
func (f *seriesBuilder) function(m *traceql.MetricPipe, l *FunctionResult) ([]Series, error) {
	var out []Series
	unit := 1.0 // divisor of values
	if m.Attr != nil && m.Attr.Intrinsic.Type() == traceql.TypeDuration {
		unit = 1e9
	}
	for i := range l.Series {
		ps := &l.Series[i]
		if err := f.ctx.Err(); err != nil {
			return nil, err
		}
		switch m.Func {
		case traceql.QuantileOverTime:
			for _, q := range m.Args {
				if err := f.ctx.Err(); err != nil {
					return nil, err
				}
				out = append(out, Series{Labels: eval.WithAttributes(ps.Labels, eval.Attribute{Key: "p", Value: trace.DoubleValue(q)}), Values: quantiles(ps.Buckets, q, unit, f.p.v.n)})
			}
		case traceql.HistogramOverTime:
			out = append(out, histograms(ps, unit, f.p.v.n)...)
		default:
			out = append(out, Series{Labels: eval.WithAttributes(ps.Labels), Values: f.p.values(m, ps, unit)})
		}
	}
	if m.Func == traceql.Compare {
		return topCompared(f.ctx, out, m.TopN)
	}
	if len(out) == 0 && len(m.By) == 0 && (m.Func == traceql.Rate || m.Func == traceql.CountOverTime) {
		out = []Series{{Values: make([]float64, f.p.v.n)}} // alerts on error rates need the zeros
	}
	if err := f.attach(out, l, m, unit); err != nil {
		return nil, err
	}
	for i := range out {
		if len(out[i].Labels) == 0 {
			out[i].Labels = []eval.Attribute{{Key: LabelName, Value: trace.StringValue([]byte(m.Func.String()))}}
		}
	}
	return out, nil
}

func (p *Plan) values(m *traceql.MetricPipe, ps *PartialSeries, unit float64) []float64 {
	out := make([]float64, p.v.n)
	for i := range out {
		n := 0.0
		if i < len(ps.Counts) {
			n = ps.Counts[i]
		}
		switch m.Func {
		case traceql.Rate:
			out[i] = n / (float64(p.v.step) / 1e9)
		case traceql.CountOverTime, traceql.Compare:
			out[i] = n
		default:
			if n == 0 || i >= len(ps.Values) {
				out[i] = math.NaN()
				continue
			}
			out[i] = ps.Values[i] / unit
			if m.Func == traceql.AvgOverTime {
				out[i] /= n
			}
		}
	}
	return out
}

// quantiles computes a quantile for every step.
func quantiles(b []Bucket, q, unit float64, steps int) []float64 {
	out := make([]float64, steps)
	for i := range out {
		out[i] = math.NaN()
	}
	for len(b) > 0 {
		n := 1
		for n < len(b) && b[n].Step == b[0].Step {
			n++
		}
		if int(b[0].Step) < steps {
			out[b[0].Step] = quantile(b[:n], q) / unit
		}
		b = b[n:]
	}
	return out
}

// quantile interpolates within the bucket that contains the rank.
func quantile(b []Bucket, q float64) float64 {
	total := 0.0
	for i := range b {
		total += float64(b[i].Count)
	}
	rank := q * total
	for i := range b {
		n := float64(b[i].Count)
		if rank > n && i < len(b)-1 {
			rank -= n
			continue
		}
		lo, hi := bucketRange(b[i].Bucket)
		if lo > hi {
			lo, hi = hi, lo
		}
		return lo + (hi-lo)*min(1, rank/n)
	}
	return math.NaN()
}

// histograms returns one series per power of two.
func histograms(ps *PartialSeries, unit float64, steps int) []Series {
	at := map[float64]int{}
	var out []Series
	for _, b := range ps.Buckets {
		if int(b.Step) >= steps {
			continue
		}
		bound := upperPower(b.Bucket) / unit
		i, ok := at[bound]
		if !ok {
			i = len(out)
			at[bound] = i
			out = append(out, Series{Labels: eval.WithAttributes(ps.Labels, eval.Attribute{Key: LabelBucket, Value: trace.DoubleValue(bound)}), Values: make([]float64, steps)})
		}
		out[i].Values[b.Step] += float64(b.Count)
	}
	return out
}

// upperPower returns the upper bound of the power of two that contains a bucket.
func upperPower(b uint16) float64 {
	from, to := bucketRange(b)
	if from == 0 {
		return 0
	}
	if from < 0 {
		return -math.Exp2(math.Floor(math.Log2(-from)))
	}
	return math.Exp2(math.Ceil(math.Log2(to)))
}

// attach adds the exemplars to their series.
func (f *seriesBuilder) attach(out []Series, l *FunctionResult, m *traceql.MetricPipe, unit float64) error {
	if len(l.Exemplars) == 0 || len(out) == 0 {
		return nil
	}
	at := map[string]int{}
	for i := len(out) - 1; i >= 0; i-- {
		if err := f.ctx.Err(); err != nil {
			return err
		}
		own := out[i].Labels
		if m.Func == traceql.QuantileOverTime || m.Func == traceql.HistogramOverTime {
			own = own[:len(own)-1]
		}
		at[string(labelsKey(nil, own))] = i
	}
	for _, e := range l.Exemplars {
		i, ok := at[string(labelsKey(nil, e.Labels))]
		x := indexer{v: f.p.v, lo: math.MaxInt64}
		step := x.of(e.Time)
		if !ok || step < 0 {
			continue
		}
		if math.IsNaN(e.Value) {
			e.Value = out[i].Values[step]
		} else {
			e.Value /= unit
		}
		out[i].Exemplars = append(out[i].Exemplars, e)
	}
	return nil
}

// inSeriesUnit returns a number of the query in the unit of series, which have durations in seconds.
func inSeriesUnit(n *traceql.Number) float64 {
	if n.Value.Type == traceql.TypeDuration {
		return n.Value.AsFloat() / 1e9
	}
	return n.Value.AsFloat()
}

func (f *seriesBuilder) filterValues(in []Series, m *traceql.MetricSecond) error {
	bound := inSeriesUnit(m.Value)
	for _, s := range in {
		if err := f.ctx.Err(); err != nil {
			return err
		}
		for i, v := range s.Values {
			if math.IsNaN(v) || !eval.CompareFloats(m.Op, v, bound) {
				s.Values[i] = math.NaN()
			}
		}
	}
	return nil
}

// ranked is the value of a series at one step.
type ranked struct {
	value  float64
	series int
}

// topK keeps the n largest or smallest values of every step. The order of labels decides between equal values.
func (f *seriesBuilder) topK(in []Series, n int, largest bool) error {
	if err := sortSeries(f.ctx, in); err != nil || len(in) <= n {
		return err
	}
	better := func(a, b ranked) int { return cmp.Or(cmp.Compare(a.value, b.value), cmp.Compare(a.series, b.series)) }
	if largest {
		better = func(a, b ranked) int { return cmp.Or(cmp.Compare(b.value, a.value), cmp.Compare(a.series, b.series)) }
	}
	var best []ranked // of a step; sorted whenever it is twice as long as needed
	trim := func(step int) error {
		err := eval.Sort(f.ctx, best, better)
		for _, x := range best[min(n, len(best)):] {
			in[x.series].Values[step] = math.NaN()
		}
		best = best[:min(n, len(best))]
		return cmp.Or(err, f.ctx.Err())
	}
	for step := range f.p.v.n {
		best = best[:0]
		for i, trimmed := 0, false; i < len(in); i++ {
			x := ranked{in[i].Values[step], i}
			if math.IsNaN(x.value) || (trimmed && better(best[n-1], x) < 0) {
				in[i].Values[step] = math.NaN()
			} else if best = append(best, x); len(best) == 2*n {
				if err := trim(step); err != nil {
					return err
				}
				trimmed = true
			}
		}
		if err := trim(step); err != nil {
			return err
		}
	}
	return nil
}

// arithmetic joins the series of both sides by their labels. A single series without labels is joined with all.
func (f *seriesBuilder) arithmetic(m *traceql.MetricOp) ([]Series, error) {
	if n, ok := m.Left.(*traceql.Number); ok {
		right, err := f.expr(m.Right)
		if err != nil {
			return nil, err
		}
		return right, f.each(right, func(v float64) float64 { return calculate(m.Op, inSeriesUnit(n), v) })
	}
	left, err := f.expr(m.Left)
	if err != nil {
		return nil, err
	}
	if n, ok := m.Right.(*traceql.Number); ok {
		return left, f.each(left, func(v float64) float64 { return calculate(m.Op, v, inSeriesUnit(n)) })
	}
	right, err := f.expr(m.Right)
	if err != nil {
		return nil, err
	}
	return f.joined(m.Op, left, right)
}

func (f *seriesBuilder) joined(op traceql.Op, left, right []Series) ([]Series, error) {
	one := func(i int) (s Series, a, b []float64) { return left[i], left[i].Values, right[0].Values }
	n := len(left)
	switch {
	case unlabelled(left) && unlabelled(right): // Grafana makes the legend from the name
		name := fmt.Appendf(nil, "(%s %s %s)", left[0].Labels[0].Value.Bytes, op, right[0].Labels[0].Value.Bytes)
		both := Series{Labels: []eval.Attribute{{Key: LabelName, Value: trace.StringValue(name)}}}
		return []Series{join(op, both, left[0].Values, right[0].Values)}, nil
	case unlabelled(right):
	case unlabelled(left):
		n = len(right)
		one = func(i int) (s Series, a, b []float64) { return right[i], left[0].Values, right[i].Values }
	default:
		at := map[string]int{}
		for i := range right {
			if err := f.ctx.Err(); err != nil {
				return nil, err
			}
			at[string(labelsKey(nil, right[i].Labels))] = i
		}
		one = func(i int) (s Series, a, b []float64) {
			if k, ok := at[string(labelsKey(nil, left[i].Labels))]; ok {
				b = right[k].Values
			}
			return left[i], left[i].Values, b
		}
	}
	var out []Series
	for i := range n {
		if err := f.ctx.Err(); err != nil {
			return nil, err
		}
		if s, a, b := one(i); b != nil {
			out = append(out, join(op, s, a, b))
		}
	}
	return out, nil
}

// unlabelled reports whether a list is one series that has only its name.
func unlabelled(list []Series) bool {
	return len(list) == 1 && len(list[0].Labels) == 1 && list[0].Labels[0].Key == LabelName
}

// each applies a function to all values.
func (f *seriesBuilder) each(list []Series, of func(float64) float64) error {
	for i := range list {
		if err := f.ctx.Err(); err != nil {
			return err
		}
		for k, v := range list[i].Values {
			list[i].Values[k] = of(v)
		}
	}
	return nil
}

func join(op traceql.Op, s Series, a, b []float64) Series {
	out := Series{Labels: s.Labels, Values: make([]float64, len(a))}
	for i := range a {
		out.Values[i] = calculate(op, a[i], b[i])
	}
	return out
}

// calculate returns NaN for a division by zero.
func calculate(op traceql.Op, a, b float64) float64 {
	f := traceql.FloatArithmetic(op, a, b)
	if math.IsInf(f, 0) {
		return math.NaN()
	}
	return f
}

// AddGaps records what the result lacks.
func (s *SeriesSet) AddGaps(gaps ...gap.Gap) {
	s.Partial = append(s.Partial, gaps...)
}
