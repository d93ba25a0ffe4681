package dedup

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// RareShare is the usual value of [Options.RareShare].
const RareShare = 0.002

// Candidates is a necessary condition for a trace to be in the result. It can be tested without joining its parts.
type Candidates struct {
	filter planner.Filter
	screen *planner.Screen // may be nil
}

// NewCandidates derives the condition from a pipeline.
func NewCandidates(p *traceql.Pipeline) (*Candidates, error) {
	filter, err := planner.NewFilter(p)
	if err != nil {
		return nil, err
	}
	screen, err := planner.NewScreen(p)
	return &Candidates{*filter, screen}, err
}

// RequireMatchWithin adds the condition that a matching span overlaps a window.
func (c *Candidates) RequireMatchWithin(w eval.Window) { c.filter.Window = w }

// TimedTrace is a matching trace with its first start and its last end, in Unix ns.
type TimedTrace struct {
	ID         trace.ID
	Start, End int64
}

// Ranker selects the best traces. Offer must be safe for concurrent use.
type Ranker interface {
	Offer([]TimedTrace)
	Best() []trace.ID
}

// Runner calls f with 0 to n-1, possibly concurrently, and returns an error of one of the calls.
type Runner func(n int, f func(i int) error) error

// Sequential is a [Runner] without goroutines.
func Sequential(n int, f func(i int) error) error {
	for i := range n {
		if err := f(i); err != nil {
			return err
		}
	}
	return nil
}

// namedTraces returns the ids if each of the request's ranges is a single trace, else nil. Bloom filters find such
// traces without reading the ids of every segment.
func (c *divider) namedTraces(sources []columnar.Source) planner.IDs {
	if len(c.IDs) == 0 || slices.ContainsFunc(c.IDs, func(r IDRange) bool { return r.First != r.Last }) ||
		slices.ContainsFunc(sources, func(s columnar.Source) bool { return useOf(s) != UseAll }) {
		return nil
	}
	ids := make(planner.IDs, len(c.IDs))
	for _, r := range c.IDs {
		ids[r.First] = struct{}{}
	}
	return ids
}

// choose restricts a division to a few traces if it can, and numbers the shared traces. It takes the cheapest way that
// works: the named traces, a sample of the newest, all candidates if they are rare, or comparing all ids.
func (c *divider) choose(ctx context.Context, d *division, named planner.IDs, limit int) (err error) {
	if named != nil {
		return d.keepOnly(ctx, named)
	}
	sample, err := c.chooseNewest(ctx, d, limit)
	if err != nil || d.sampled {
		return err
	}
	byID := sortedByID(d.segments)
	compared := byID
	if !c.JoinTraces && c.onlyDropsCopies(d.segments) {
		compared = unsettled(byID)
	}
	if c.Candidates != nil && mayHaveCopies(compared) {
		if err := c.chooseRare(ctx, d, sample); err != nil || d.chosen != nil {
			return err
		}
	}
	d.unnumbered = c.onlyDropsCopies(d.segments)
	if !d.unnumbered {
		d.shared, err = c.findShared(ctx, d.segments, byID, allTraces)
	}
	return err
}

// chooseNewest restricts a division to a sample of the newest candidates, if there are enough.
func (c *divider) chooseNewest(ctx context.Context, d *division, limit int) (sample planner.Sample, err error) {
	if limit == 0 || limit > planner.MaxNewest || c.Candidates == nil || c.NewestFirst ||
		slices.ContainsFunc(d.segments, (*segment).dependsOnPlace) {
		return sample, nil
	}
	inRange := views(d.segments)
	if at := slices.IndexFunc(d.segments, func(p *segment) bool { return p.inMargin }); at >= 0 {
		inRange = inRange[:at]
	}
	err = c.Run(1, func(int) (err error) { // a runner turns panics into errors
		sample, err = c.Candidates.filter.Newest(ctx, inRange, limit, eval.Window{Start: c.Start, End: c.End})
		sample.RuledOut = append(sample.RuledOut, make([]bool, len(d.segments)-len(inRange))...)
		if err != nil || sample.IDs == nil {
			return err
		}
		err = d.keepOnly(ctx, sample.IDs)
		d.sampled = err == nil
		return err
	})
	return sample, fatal(ctx, err)
}

// chooseRare restricts a division to the segments with candidates, if these are few.
func (c *divider) chooseRare(ctx context.Context, d *division, sample planner.Sample) error {
	maxShare := c.RareShare
	if sample.Sparse && maxShare > 0 {
		maxShare = 1
	}
	ids, mayMatch, err := c.Candidates.filter.Rare(ctx, views(d.segments), sample.RuledOut, maxShare, c.Run)
	if err != nil {
		return err
	}
	for i, p := range d.segments {
		p.noMatch = !mayMatch[i]
	}
	switch {
	case ids == nil:
	case sample.Sparse: // the results then fetch a few pages instead of whole columns
		err = d.keepOnly(ctx, ids)
	default:
		_, err = d.lookUp(ctx, ids)
	}
	return err
}

// lookUp chooses traces: it removes the segments that have none of them, and numbers those that are shared. It returns
// their numbers in each remaining segment.
func (d *division) lookUp(ctx context.Context, ids planner.IDs) (map[*segment]columnar.Bitmap, error) {
	occurrences, err := findTraces(ctx, d.segments, ids)
	if err != nil {
		return nil, err
	}
	numbers := map[*segment]columnar.Bitmap{}
	for _, x := range occurrences {
		if numbers[x.seg] == nil {
			numbers[x.seg] = columnar.NewBitmap(len(x.seg.traces.IDs))
		}
		numbers[x.seg].Set(x.number)
	}
	d.segments = slices.DeleteFunc(d.segments, func(p *segment) bool { return numbers[p] == nil })
	d.chosen = ids
	d.shared, err = numberShared(ctx, occurrences, 0)
	return numbers, err
}

// keepOnly is lookUp that also masks all other traces, since these might match without being counted once.
func (d *division) keepOnly(ctx context.Context, ids planner.IDs) error {
	numbers, err := d.lookUp(ctx, ids)
	for p, kept := range numbers {
		p.keep(kept)
	}
	return err
}

// keepBest masks all traces except those that c.Ranker selects. Unless the candidates are exact, the choice is a
// sample, which only a limit above 0 allows.
func (c *divider) keepBest(ctx context.Context, d *division, limit int) error {
	if c.Ranker == nil || c.Candidates == nil {
		return nil
	}
	filter := &c.Candidates.filter
	if !filter.Exact() && (limit == 0 || !filter.MostlyExact()) {
		return nil
	}
	segments := slices.DeleteFunc(slices.Clone(d.segments), (*segment).isEmpty)
	best, read, err := planner.Best[TimedTrace](ctx, filter, views(segments), d.shared, c.Ranker, c.Run)
	if err != nil {
		return fatal(ctx, err)
	}
	d.sampled = d.sampled || (!filter.Exact() && len(best) >= limit)
	d.chosen = make(planner.IDs, len(best))
	for _, id := range best {
		d.chosen[id] = struct{}{}
	}
	d.segments = nil
	for i, p := range segments {
		if read[i] == nil { // it has none of the best traces
			continue
		}
		p.traces = read[i]
		if kept := numbersOf(p.traces, best); !kept.Empty() {
			p.keep(kept)
			d.segments = append(d.segments, p)
		}
	}
	return nil
}

func (c *divider) screens() bool {
	return c.JoinTraces && c.Candidates != nil && c.Candidates.screen != nil
}

// screenShared masks the shared traces that fail the screen. All parts go, because one may match without the others.
func (c *divider) screenShared(ctx context.Context, d *division) error {
	if !c.screens() || d.shared == 0 || d.sampled {
		return nil
	}
	passed, err := c.Candidates.screen.MatchShared(ctx, views(d.segments), d.shared, c.Run)
	if err != nil {
		return fatal(ctx, err)
	}
	for _, p := range d.segments {
		p.dropShared(func(index uint32) bool { return !passed.Has(index) })
	}
	return nil
}

// fatal returns an error of an optional step if it ends the request. Any other concerns one segment: the step is
// skipped, and the unit of that segment reports the error without failing the others.
func fatal(ctx context.Context, err error) error {
	if ctx.Err() != nil || budget.IsExceeded(err) {
		return err
	}
	return nil
}
