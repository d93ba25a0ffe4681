package search

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/freelist"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// maxResults limits the traces of a result.
const maxResults = 1 << 18

// Plan is a compiled search. Safe for concurrent use.
type Plan struct {
	req         Request
	pipe        eval.Pipeline
	cand        *dedup.Candidates
	shown       []*traceql.Attr
	filterNeeds readplan.Needs // of pipe
	mostRecent  bool
	wholeTraces bool
	joinsSpans  bool // it needs more of whole traces than a test for roots
	allowShares bool
	scans       freelist.List[eval.Scan]
}

// Prepare compiles a search. Its errors are a *traceql.Error, an *eval.UnsupportedError or a *budget.LimitError.
func Prepare(req Request) (*Plan, error) {
	q, err := traceql.Parse(req.Query)
	if err != nil {
		return nil, err
	}
	if q.Pipeline == nil {
		return nil, &eval.UnsupportedError{What: "a metrics query in a search; ask the metrics API"}
	}
	if req.Limit == 0 {
		req.Limit = DefaultLimit
	}
	if req.Limit < 0 || req.Limit > maxResults {
		return nil, &budget.LimitError{What: "limit of traces"}
	}
	if req.Order, err = OrderOf(q); err != nil {
		return nil, err
	}
	p := &Plan{req: req, wholeTraces: q.NeedsWholeTraces()}
	if p.pipe, err = eval.NewPipeline(q.Pipeline); err != nil {
		return nil, err
	}
	if p.cand, err = dedup.NewCandidates(q.Pipeline); err != nil {
		return nil, err
	}
	var use planner.TraceUse
	use.AddStages(q.Pipeline.Stages...)
	p.joinsSpans = use.JoinsSpans()
	if !p.joinsSpans {
		p.cand.RequireMatchWithin(p.window())
	}
	if h, ok := q.Hint("most_recent"); ok {
		p.mostRecent = h.Type == traceql.TypeBool && h.Bool()
	}
	p.filterNeeds.AddStage(q.Pipeline)
	p.shown = shownAttrs(q.Pipeline)
	return p, nil
}

// Order returns the order that the query asks for.
func (p *Plan) Order() Order { return p.req.Order }

// AllowShares lets the division of the sources fail with a [*dedup.SharesError].
func (p *Plan) AllowShares(allow bool) { p.allowShares = allow }

// Units divides the sources into independent units, newest first.
func (p *Plan) Units(ctx context.Context, sources []columnar.Source, run dedup.Runner) ([]*dedup.Unit, error) {
	return dedup.Units(ctx, sources, p.options(run))
}

func (p *Plan) options(run dedup.Runner) dedup.Options {
	o := dedup.Options{
		Tenant: p.req.Tenant, Tokens: p.req.Tokens, IDs: p.req.IDs, RecentBlockTokens: p.req.RecentBlockTokens,
		Start: p.req.Start, End: p.req.End, JoinTraces: true, Candidates: p.cand, RareShare: dedup.RareShare,
		NewestFirst: p.mostRecent, Run: run, LazyFields: true, AllowShares: p.allowShares,
	}
	// If several places evaluate a filter on single spans, the query-frontend completes the traces that they have found.
	if p.wholeTraces || p.req.Order != "" || !p.req.SpanKeys {
		o.Margin = planner.AnyTime
	}
	return o
}

// Search divides the sources and returns the result of evaluate for the units. Usually it evaluates only the newest
// matching traces up to the limit, and all units if that is not enough.
func (p *Plan) Search(ctx context.Context, sources []columnar.Source, run dedup.Runner, evaluate func([]*dedup.Unit) (*Result, error)) (*Result, error) {
	if p.req.Selection != nil && len(p.req.IDs) > 0 {
		return p.selectPart(ctx, sources, run)
	}
	if p.req.Order != "" {
		return p.searchInOrder(ctx, sources, run, evaluate)
	}
	o := p.options(run)
	if p.mostRecent {
		o.Ranker = &ranking{p: p}
	}
	ctx, done := dedup.ReadEarly(ctx, sources, o, p.resultNeeds(), 1) // most searches end in the first
	defer done()
	units, limited, err := dedup.NewestUnits(ctx, sources, o, p.req.Limit)
	if err != nil {
		return nil, err
	}
	res, err := evaluate(units)
	if err != nil || !limited || len(res.Traces) >= p.req.Limit {
		return res, err
	}
	if units, err = p.Units(ctx, sources, run); err != nil {
		return nil, err
	}
	return evaluate(units)
}

// Done reports whether units whose newest span is at end, or older ones, can no longer change the result.
func (p *Plan) Done(r *Result, end int64) bool {
	if len(r.Traces) < p.req.Limit {
		return false
	}
	return !p.mostRecent || r.Traces[len(r.Traces)-1].Start > end
}

// Run evaluates a unit.
func (p *Plan) Run(ctx context.Context, u *dedup.Unit) (*Result, error) {
	if p.runsInPieces(ctx, u) {
		return p.runPieces(ctx, u.Pieces())
	}
	return p.scan(ctx, u, p.addTraces)
}

// scan runs the pipeline on a unit, and calls use if spans match.
func (p *Plan) scan(ctx context.Context, u *dedup.Unit, use func(*eval.Scan, eval.Spansets, *Result) error) (*Result, error) {
	meter := &columnar.Meter{}
	outer := columnar.MeterFrom(ctx)
	ctx = columnar.WithMeter(ctx, meter)
	res := &Result{Stats: eval.Stats{Segments: 1}}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s := p.scans.Get()
	defer p.scans.Put(s)
	defer s.End()
	if err := u.Begin(ctx, s); err != nil {
		return nil, err
	}
	share, err := p.pipe.Share(s)
	if err == nil && share > 0 {
		err = p.evaluate(s, res, use)
	}
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	if share == 0 {
		res.Stats.Skipped = 1
	}
	res.Stats.Traces, res.Stats.Spans = int64(s.Info.Traces), int64(s.Len)
	res.Stats.Bytes, res.Stats.Reads = meter.Total()
	outer.Add(res.Stats.Bytes)
	return res, nil
}

func (p *Plan) evaluate(s *eval.Scan, res *Result, use func(*eval.Scan, eval.Spansets, *Result) error) error {
	p.pipe.Bind(s)
	rows := s.Bitmap()
	copy(rows, s.Rows())
	out, err := p.pipe.Run(s, eval.Spansets{Rows: rows})
	if err != nil || out.Rows.Empty() {
		return err
	}
	return use(s, out, res)
}

// addTraces adds the results of the matching spans.
func (p *Plan) addTraces(s *eval.Scan, matches eval.Spansets, res *Result) error {
	found, sum, err := p.choose(s, matches)
	if err != nil || len(found) == 0 {
		return err
	}
	return p.buildResult(s, found, sum, res)
}

// foundTrace is a matching trace before its result is built.
type foundTrace struct {
	number     uint32
	start, end int64
	sets       []eval.Spanset
	matched    []int      // spans of each set, including those not shown
	keys       []spanKeys // of these spans, with [Request.SpanKeys]
	// lacksKeys says that the trace has too many spans for [Request.SpanKeys], and is [Trace.Unsure] instead.
	lacksKeys bool
}

func newestFirst(a, b *foundTrace) int {
	if a.start != b.start {
		return cmp.Compare(b.start, a.start)
	}
	return cmp.Compare(a.number, b.number)
}

// window returns the time range of the request.
func (p *Plan) window() eval.Window { return eval.Window{Start: p.req.Start, End: p.req.End} }

// tracesInRange returns the traces with matching rows that belong to the range of the request.
//
// The rule must not depend on the spans that happen to be stored together. A filter on single spans reads only the
// blocks of the range, so its match must lie there. A condition on whole traces has all spans, so any of them will do.
func (p *Plan) tracesInRange(s *eval.Scan, matches columnar.Bitmap) (columnar.Bitmap, error) {
	if !p.joinsSpans {
		return s.TracesWithin(matches, p.window())
	}
	traces, err := s.TracesOf(matches)
	if err != nil {
		return nil, err
	}
	rows, err := s.RowsOf(traces)
	if err != nil {
		return nil, err
	}
	return s.TracesWithin(rows, p.window())
}

// choose returns the newest matching traces up to the limit, and summaries of at least these.
func (p *Plan) choose(s *eval.Scan, in eval.Spansets) ([]foundTrace, *eval.TraceSummaries, error) {
	traces, err := p.tracesInRange(s, in.Rows)
	if err != nil || traces.Empty() {
		return nil, nil, err
	}
	sum, err := s.TraceSummaries(traces)
	if err != nil {
		return nil, nil, err
	}
	found := make([]foundTrace, 0, traces.Count())
	for t, ok := traces.Next(0); ok; t, ok = traces.Next(t + 1) {
		found = append(found, foundTrace{number: t, start: sum.Start(t), end: sum.End(t)})
	}
	if len(found) > p.req.Limit {
		slices.SortFunc(found, func(a, b foundTrace) int { return newestFirst(&a, &b) })
		found = found[:p.req.Limit]
		slices.SortFunc(found, func(a, b foundTrace) int { return cmp.Compare(a.number, b.number) })
	}
	if !in.Grouped {
		sets, rows := make([]eval.Spanset, len(found)), make([]uint32, 0, len(found))
		for i := range found {
			f := &found[i]
			from := len(rows)
			rows = s.TraceRows(f.number, in.Rows, rows)
			sets[i] = eval.Spanset{Trace: f.number, Rows: rows[from:len(rows):len(rows)], Attrs: in.Attrs[f.number]}
			f.sets = sets[i : i+1 : i+1]
		}
		return found, sum, nil
	}
	at := 0
	for i := range found {
		f := &found[i]
		for at < len(in.Sets) && in.Sets[at].Trace < f.number {
			at++
		}
		for at < len(in.Sets) && in.Sets[at].Trace == f.number {
			f.sets = append(f.sets, in.Sets[at])
			at++
		}
	}
	return found, sum, nil
}

// Merge adds the result of another unit.
func (p *Plan) Merge(into, from *Result) {
	into.Merge(from, p.req.Limit, p.req.SpansPerSet)
}
