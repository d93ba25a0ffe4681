package metrics

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/freelist"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// DefaultStep returns a round step that divides the range into about 240 intervals.
func DefaultStep(start, end int64) int64 {
	raw := (end - start) / 240
	if time.Duration(end-start) < time.Minute {
		const unit = int64(50 * time.Millisecond)
		return max(unit, raw/unit*unit)
	}
	for _, unit := range [...]time.Duration{time.Hour, 5 * time.Minute, time.Minute, 15 * time.Second, 5 * time.Second, time.Second} {
		if raw >= int64(unit) {
			return raw / int64(unit) * int64(unit)
		}
	}
	return int64(time.Second)
}

// intervals divides the range of a query. Interval i is (start+i·step, start+(i+1)·step]; its timestamp is its end.
type intervals struct {
	start, step int64
	n           int
}

func newIntervals(req Request) (intervals, error) {
	if req.Start >= req.End || req.Start < 0 {
		return intervals{}, &budget.LimitError{What: "start must be before end"}
	}
	if req.Instant {
		return intervals{start: req.Start, step: req.End - req.Start, n: 1}, nil
	}
	step := req.Step
	if step < 0 {
		return intervals{}, &budget.LimitError{What: "step must be positive"}
	}
	if step == 0 {
		step = DefaultStep(req.Start, req.End)
	}
	if step > maxStep || req.End > math.MaxInt64-2*step {
		return intervals{}, &budget.LimitError{What: "the step is longer than 70 years, or the end too far away"}
	}
	if (req.End-req.Start)/step > MaxIntervals {
		return intervals{}, &budget.LimitError{What: "more than 10000 steps; use a longer step or a shorter range"}
	}
	start := req.Start/step*step - step
	end := (req.End + step - 1) / step * step
	return intervals{start: start, step: step, n: int((end - start) / step)}, nil
}

// stamp returns the timestamp of interval i.
func (v intervals) stamp(i int) int64 { return v.start + int64(i+1)*v.step }

// indexer finds the interval of a time. It tries the last one first, because the spans of a trace are close together.
type indexer struct {
	v      intervals
	lo, hi int64 // the last interval: (lo, hi]
	last   int
}

// of returns the interval of a time, or -1.
func (x *indexer) of(t int64) int {
	if t > x.lo && t <= x.hi {
		return x.last
	}
	if t <= x.v.start || t > x.v.start+int64(x.v.n)*x.v.step {
		return -1
	}
	x.last = int((t - x.v.start - 1) / x.v.step)
	x.lo = x.v.start + int64(x.last)*x.v.step
	x.hi = x.lo + x.v.step
	return x.last
}

// Plan is a compiled metrics query. Safe for concurrent use.
type Plan struct {
	req       Request
	query     *traceql.Query
	v         intervals
	functions []*function
	exemplars int
	weighted  bool // has the hint extrapolate
	scans     freelist.List[eval.Scan]

	summarized  summary.Hours // see LeaveOut
	allowShares bool
}

// function is one metrics function with its pipeline. Arithmetic has several.
type function struct {
	pipe       eval.Pipeline
	expr       *traceql.MetricPipe
	comparison *comparison
}

// Prepare compiles a metrics query. Its errors are a *traceql.Error, an *eval.UnsupportedError or a *budget.LimitError.
func Prepare(req Request) (*Plan, error) {
	q, err := traceql.Parse(req.Query)
	if err != nil {
		return nil, err
	}
	if q.Metric == nil {
		return nil, &eval.UnsupportedError{What: "a search where a metrics query is needed; add a function, like | rate()"}
	}
	p := &Plan{req: req, query: q, exemplars: min(max(0, req.Exemplars), MaxExemplars)}
	if p.v, err = newIntervals(req); err != nil {
		return nil, err
	}
	if p.functions, err = functionsOf(nil, q.Metric); err != nil {
		return nil, err
	}
	for _, f := range p.functions {
		if f.comparison != nil && len(req.Recount) > 0 {
			f.comparison.setRecount(req.Recount)
		}
	}
	p.hints()
	return p, nil
}

// hints applies the hints of the query. Sampling hints are ignored, because every span is counted.
func (p *Plan) hints() {
	if h, ok := p.query.Hint("extrapolate"); ok {
		p.weighted = h.Type == traceql.TypeBool && h.Bool()
	}
	if h, ok := p.query.Hint("exemplars"); ok {
		switch {
		case h.Type == traceql.TypeBool && h.Bool():
			p.exemplars = MaxExemplars
		case h.Type == traceql.TypeBool:
			p.exemplars = 0
		case h.Type == traceql.TypeInt:
			p.exemplars = int(min(max(0, h.Int), MaxExemplars))
		}
	}
}

// functionsOf appends the functions of an expression from left to right.
func functionsOf(dst []*function, m traceql.MetricExpr) ([]*function, error) {
	switch m := m.(type) {
	case *traceql.MetricPipe:
		pipe, err := eval.NewPipeline(m.Pipeline)
		if err != nil {
			return nil, err
		}
		l := &function{pipe: pipe, expr: m}
		if m.Func == traceql.Compare {
			if l.comparison, err = newComparison(m); err != nil {
				return nil, err
			}
		}
		return append(dst, l), nil
	case *traceql.MetricOp:
		dst, err := functionsOf(dst, m.Left)
		if err != nil {
			return nil, err
		}
		return functionsOf(dst, m.Right)
	case *traceql.MetricSecond:
		return functionsOf(dst, m.Expr)
	}
	return dst, nil
}

// KeepsPoints reports whether every point of an interim result is also in the final one, perhaps with another value.
// More spans can remove a point from compare(), topk, bottomk, a comparison with a number, and a quotient.
func (p *Plan) KeepsPoints() bool {
	_, plain := p.query.Metric.(*traceql.MetricPipe)
	return plain && p.functions[0].comparison == nil
}

// Compares reports whether the query is compare().
func (p *Plan) Compares() bool { return p.comparison() != nil }

// isCompared reports whether compare() counts a span with a start. It keeps to the range of the request, although its
// steps reach further: Traces Drilldown adds up all steps, and shows the sum as that of the selected range.
func (p *Plan) isCompared(start int64) bool {
	return start > p.v.start && start >= p.req.Start && start <= p.req.End
}

// Range returns the time range of the spans that count: that of the request, extended to whole steps.
func (p *Plan) Range() (start, end int64) { return p.v.start, p.v.stamp(p.v.n - 1) }

// AllowShares lets the division of the sources fail with a [*dedup.SharesError].
func (p *Plan) AllowShares(allow bool) { p.allowShares = allow }

// Units divides the sources into independent units.
func (p *Plan) Units(ctx context.Context, sources []columnar.Source, run dedup.Runner) ([]*dedup.Unit, error) {
	o := dedup.Options{
		Tenant: p.req.Tenant, Tokens: p.req.Tokens, RecentBlockTokens: p.req.RecentBlockTokens, IDs: p.req.IDs,
		Start: p.v.start, End: p.v.stamp(p.v.n - 1), RareShare: dedup.RareShare, Run: run, LazyFields: true,
		AllowShares: p.allowShares,
	}
	var use planner.TraceUse
	o.SkipsChildren = true
	for _, l := range p.functions {
		o.SkipsChildren = use.AddMetric(l.expr) && o.SkipsChildren
	}
	o.SetUse(use)
	if len(p.functions) == 1 {
		cand, err := dedup.NewCandidates(p.functions[0].expr.Pipeline)
		if err != nil {
			return nil, err
		}
		o.Candidates = cand
	}
	units, err := dedup.Units(ctx, sources, o)
	dedup.SortByBlock(units) // joined traces, too, are then read near the rest of their blocks
	return p.withoutSummarized(units), err
}

// Run evaluates a unit, or recalls its result.
func (p *Plan) Run(ctx context.Context, u *dedup.Unit) (*Result, error) {
	slot := p.resultSlot(u)
	if known, ok := slot.Get(); ok {
		r, err := p.recall(ctx, known)
		return r, cmp.Or(err, ctx.Err())
	}
	r, err := p.evaluate(ctx, u, nil)
	if err == nil {
		p.remember(ctx, slot, u.Info(), r)
	}
	return r, err
}

// evaluate returns the result of a unit. compare() adds to the counter instead, unless that is nil.
func (p *Plan) evaluate(ctx context.Context, u *dedup.Unit, counter *comparisonCounter) (*Result, error) {
	meter, outer := &columnar.Meter{}, columnar.MeterFrom(ctx)
	ctx = columnar.WithMeter(ctx, meter)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if p.plansItself(u) {
		var end func()
		ctx, end = p.readUnitAhead(ctx, u)
		defer end()
	}
	s := p.scans.Get()
	defer p.scans.Put(s)
	defer s.End()
	if err := u.Begin(ctx, s); err != nil {
		return nil, err
	}
	res := p.Empty()
	res.Stats = eval.Stats{Segments: 1, Traces: int64(s.Info.Traces), Spans: int64(s.Len), Skipped: 1}
	for i, l := range p.functions {
		share, err := l.pipe.Share(s)
		if err != nil {
			return nil, err
		}
		if share == 0 {
			continue
		}
		res.Stats.Skipped = 0
		mark := s.Mark()
		if err := p.runFunction(s, u, i, counter, res); err != nil { //nolint:contextcheck // the scan has the context
			return nil, err
		}
		s.Reset(mark)
	}
	res.Stats.Bytes, res.Stats.Reads = meter.Total()
	outer.Add(res.Stats.Bytes)
	return res, ctx.Err()
}

// Empty returns the result of a query without matches. Merge the results of the units into it.
func (p *Plan) Empty() *Result {
	r := &Result{Start: p.v.start, Step: p.v.step, Steps: p.v.n, Exemplars: p.exemplars, Functions: make([]FunctionResult, len(p.functions))}
	for i, l := range p.functions {
		r.Functions[i].Func = l.expr.Func
	}
	return r
}

func (p *Plan) runFunction(s *eval.Scan, u *dedup.Unit, i int, counter *comparisonCounter, res *Result) error {
	l := p.functions[i]
	l.pipe.Bind(s)
	find := func() (columnar.Bitmap, error) {
		rows := s.Bitmap()
		copy(rows, s.Rows())
		st, err := l.pipe.Run(s, eval.Spansets{Rows: rows})
		return st.Rows, err
	}
	if l.comparison != nil {
		if counter == nil {
			counter = l.comparison.newCounter(p, len(comparedIntrinsics)+len(s.Fields()), s.Memory)
			defer counter.finishResult(res)
		}
		return l.comparison.run(s, counter, u, find)
	}
	rows, err := find()
	if err == nil {
		rows, err = outsideHours(s, rows, p.summarizedOf(u))
	}
	if err != nil || rows.Empty() {
		return err
	}
	c := &collector{s: s, p: p, fn: l, out: &res.Functions[i], rows: rows}
	if err := c.run(); err != nil {
		return err
	}
	return c.pickExemplars(p.exemplarsOf(u))
}

// SeriesSize estimates the memory of the series that [Plan.Series] computes from a result, in bytes.
func (p *Plan) SeriesSize(r *Result) int64 {
	n := int64(0)
	for i := range min(len(r.Functions), len(p.functions)) {
		for k := range r.Functions[i].Series {
			ps := &r.Functions[i].Series[k]
			labels := int64(len(ps.Labels)+1) * eval.SizeAttribute // they share their text with the result
			n += int64(p.functions[i].maxSeries(ps)) * (sizeSeries + labels + int64(8*p.v.n))
		}
	}
	return n
}

// lines returns the maximum number of series that one group becomes.
func (l *function) maxSeries(ps *PartialSeries) int {
	switch {
	case len(l.expr.Args) > 0:
		return len(l.expr.Args)
	case len(ps.Buckets) == 0:
		return 1
	}
	var seen [numBuckets/subBuckets + 2]bool
	n := 1
	for i := range ps.Buckets {
		if k := int(ps.Buckets[i].Bucket) / subBuckets; k < len(seen) && !seen[k] {
			seen[k] = true
			n++
		}
	}
	return n
}
