package search

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// An ordered search has two passes. The first one reads only the filter and the times of traces, and ranks them. The
// second one builds the results of the winners. With a filter on single spans, the units have only the winners already.

// searchInOrder is [Plan.Search] with an order.
func (p *Plan) searchInOrder(ctx context.Context, sources []columnar.Source, run dedup.Runner, evaluate func([]*dedup.Unit) (*Result, error)) (*Result, error) {
	options := p.options(run)
	options.Ranker = &ranking{p: p}
	units, err := dedup.Units(ctx, sources, options)
	if err != nil {
		return nil, err
	}
	r := &ranking{p: p}
	if err := r.rankAll(ctx, units, run); err != nil {
		return nil, err
	}
	winners, err := r.units(ctx)
	if err != nil {
		return nil, err
	}
	res, err := evaluate(winners)
	if err != nil {
		return nil, err
	}
	p.req.Order.Sort(res)
	r.stats.Bytes, r.stats.Reads = r.stats.Bytes+res.Stats.Bytes, r.stats.Reads+res.Stats.Reads
	res.Stats = r.stats
	res.AddGaps(r.gaps...)
	return res, nil
}

// ranking holds the first traces of the units that were ranked so far.
type ranking struct {
	p *Plan

	mu    sync.Mutex
	best  []ranked // ascending, at most the limit
	stats eval.Stats
	gaps  []gap.Gap
}

type ranked struct {
	Position
	unit *dedup.Unit
}

// keyRange returns bounds for the keys of the traces of a unit.
func (p *Plan) keyRange(u *dedup.Unit) (first, last int64) {
	info, o := u.Info(), p.req.Order
	switch {
	case o == Newest:
		return o.key(info.End, 0), o.key(info.Start, 0)
	case o == Oldest:
		return o.key(info.Start, 0), o.key(info.End, 0)
	case info.Start <= 0:
		return math.MinInt64, 0
	}
	return o.key(info.Start, info.End), 0
}

// rankAll ranks the units that may have a trace of the result, the most promising one first.
func (r *ranking) rankAll(ctx context.Context, units []*dedup.Unit, run dedup.Runner) error {
	p := r.p
	units = slices.DeleteFunc(units, func(u *dedup.Unit) bool {
		_, last := p.keyRange(u)
		return !p.window().Overlaps(u.Info().Start, u.Info().End) || p.req.After != nil && last < p.req.After.Key
	})
	pace := readplan.All
	if p.req.Order != Slowest { // which needs nearly all units; their stored order joins the most reads
		pace = readplan.UntilDone
		slices.SortStableFunc(units, func(a, b *dedup.Unit) int {
			first, _ := p.keyRange(a)
			second, _ := p.keyRange(b)
			return cmp.Compare(first, second)
		})
	}
	var times readplan.Needs
	times.Traces = true
	times.Add(columnar.ScopeTrace, columnar.KeyTraceStart, columnar.KeyTraceEnd)
	steps := func() []readplan.Step { return dedup.Steps(units) }
	ctx, endTimes := readplan.Begin(ctx, pace, times, steps)
	defer endTimes()
	ctx, endFilter := readplan.Begin(ctx, pace, p.filterNeeds, steps)
	defer endFilter()
	if run == nil {
		run = dedup.Sequential
	}
	return run(len(units), func(i int) error {
		u := units[i]
		if first, _ := p.keyRange(u); first > r.worst() {
			return nil
		}
		step, end := budget.Step(ctx)
		defer end()
		res, err := r.rankUnit(step, u)
		r.mu.Lock()
		defer r.mu.Unlock()
		switch {
		case err == nil:
			r.stats.Add(res.Stats)
		case u.IsTooLarge(err):
			r.gaps = append(r.gaps, u.TooLarge())
		case ctx.Err() != nil || budget.IsExceeded(err):
			return cmp.Or(ctx.Err(), err)
		default:
			r.gaps = append(r.gaps, u.Gap(err))
		}
		return nil
	})
}

// rankUnit adds the matching traces of a unit.
func (r *ranking) rankUnit(ctx context.Context, u *dedup.Unit) (*Result, error) {
	if !r.p.runsInPieces(ctx, u) {
		return r.p.scan(ctx, u, func(s *eval.Scan, matches eval.Spansets, _ *Result) error {
			return r.rank(s, matches.Rows, u)
		})
	}
	res, err := r.p.runPieces(ctx, u.Pieces())
	if err != nil {
		return nil, err
	}
	for _, t := range res.Traces {
		r.add([]dedup.TimedTrace{{ID: t.ID, Start: t.Start, End: t.End}}, u)
	}
	return res, nil
}

// worst returns the largest key that can still be in the result.
func (r *ranking) worst() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.best) < r.p.req.Limit {
		return math.MaxInt64
	}
	return r.best[len(r.best)-1].Key
}

// rank adds the traces of the matching rows of a unit.
func (r *ranking) rank(s *eval.Scan, rows columnar.Bitmap, u *dedup.Unit) error {
	traces, err := r.p.tracesInRange(s, rows)
	if err != nil {
		return err
	}
	times, err := s.TraceTimes(traces)
	if err != nil {
		return err
	}
	list := make([]dedup.TimedTrace, 0, traces.Count())
	for t := range traces.All {
		list = append(list, dedup.TimedTrace{ID: s.TraceID(t), Start: times.Start(t), End: times.End(t)})
	}
	r.add(list, u)
	return nil
}

// Offer implements dedup.Ranker.
func (r *ranking) Offer(traces []dedup.TimedTrace) { r.add(traces, nil) }

// order is that of the search, or Newest for the hint most_recent.
func (r *ranking) order() Order { return cmp.Or(r.p.req.Order, Newest) }

// EarliestStart lets the planner skip old segments.
func (r *ranking) EarliestStart() (int64, bool) { return -r.worst(), r.order() == Newest }

// LeastDuration lets the planner skip segments without a long trace.
func (r *ranking) LeastDuration() (int64, bool) { return -r.worst(), r.order() == Slowest }

// Best implements dedup.Ranker.
func (r *ranking) Best() (ids []trace.ID) {
	for _, t := range r.best {
		ids = append(ids, t.ID)
	}
	return ids
}

func (r *ranking) add(traces []dedup.TimedTrace, u *dedup.Unit) {
	req, worst := &r.p.req, r.worst()
	var found []ranked
	for _, t := range traces {
		at := Position{r.order().key(t.Start, t.End), t.ID}
		if at.Key <= worst && (req.After == nil || at.compare(*req.After) > 0) {
			found = append(found, ranked{at, u})
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(found) > 0 {
		r.best = append(r.best, found...)
		slices.SortFunc(r.best, func(a, b ranked) int { return a.compare(b.Position) })
		r.best = r.best[:min(len(r.best), req.Limit)]
	}
}

// units returns units with only the best traces.
func (r *ranking) units(ctx context.Context) (out []*dedup.Unit, err error) {
	ids := map[*dedup.Unit][]trace.ID{}
	for _, t := range r.best {
		if ids[t.unit] == nil {
			out = append(out, t.unit)
		}
		ids[t.unit] = append(ids[t.unit], t.ID)
	}
	for i, u := range out {
		if out[i], err = u.Only(ctx, ids[u]); err != nil {
			return nil, err
		}
	}
	return out, nil
}
