// Package readahead carries out the plans of package readplan: it turns the coming steps of a query into byte
// ranges and requests them through a [rangecache.Reader]. Storage calls [Follow] before each read.
package readahead

import (
	"cmp"
	"context"
	"iter"
	"runtime"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A plan is turned into byte ranges in stages of some segments each.
const (
	// maxStage bounds the segments of a stage, and so the memory of its ranges. The last stage may have 50 % more.
	maxStage = 1024
	// A loop that may end early begins with one segment. Each stage is this many times the last.
	untilDoneGrowth = 24
	// It requests the filters of this many segments with the first. Only columns with many distinct values have
	// filters, and a search for one of those seldom ends early.
	firstFilters = 64
	// Stages of a loop that reads only on a match grow while the next match is at most
	// denseMatches segments behind the last stage, and shrink otherwise.
	onMatchGrowth = 4
	denseMatches  = 4
)

// fewSteps is the most segments of a loop with [readplan.Needs.FewSteps].
const fewSteps = 24

// Segment is a columnar.Segment in a bucket.
type Segment interface {
	// Ranges returns the reader of the bucket, or nil if it cannot read ahead.
	Ranges() *rangecache.Reader
	// MayHaveAny reports whether the segment may have one of the traces, which ascend; nil means any.
	MayHaveAny(ids []trace.ID) bool
	// PlannedFilters returns the ranges that PlannedRanges reads to rule out others, such as bloom filters.
	PlannedFilters(needs *readplan.Needs) []rangecache.Range
	// PlannedRanges returns the bytes that reading the needs of some rows (nil: all) takes, apart from cached values.
	PlannedRanges(ctx context.Context, needs *readplan.Needs, rows columnar.Bitmap) []rangecache.Range
}

// Follow tells the plans of ctx that a range is about to be read. If the range is missing, a plan
// whose needs include it requests it together with the following ones. Follow returns false if the
// read needs a request of its own.
func Follow(ctx context.Context, s Segment, r rangecache.Range, includes func(*readplan.Needs) bool) bool {
	ranges := s.Ranges()
	if ranges == nil {
		return true
	}
	plans := make([]*readplan.Plan, 0, 4) // innermost first
	hasMissed := false                    // in an earlier loop, whose early reads would now delay the first miss of this one
	for p := readplan.From(ctx); p != nil; p = p.Outer {
		switch {
		case p.Pace != readplan.AtOnce:
			plans = append(plans, p)
		case p.Started() != nil:
			hasMissed = true
		case !ranges.Has(r):
			defer requestAtOnce(ctx, ranges, p) // after the certain reads
		}
	}
	start := func(p *readplan.Plan) readplan.Fetcher {
		return p.Start(func(steps []readplan.Step) readplan.Fetcher { return newReadAhead(ranges, p, steps) })
	}
	// Of the plans with certain reads, the outermost joins the most ranges.
	for _, p := range slices.Backward(plans) {
		fetcher := p.Started()
		if fetcher == nil && p.Pace == readplan.All && (hasMissed || !ranges.Has(r)) && includes(&p.Needs) {
			fetcher = start(p)
		}
		if a, ok := fetcher.(*readAhead); ok {
			a.at(ctx, s, func(step int) { a.advance(ctx, step) })
		}
	}
	// For a range that is still missing, the innermost plan risks the fewest bytes.
	for _, p := range plans {
		if ranges.Has(r) {
			return true
		}
		if !includes(&p.Needs) {
			continue
		}
		if a, ok := start(p).(*readAhead); ok {
			a.at(ctx, s, func(step int) { a.miss(ctx, s, step) })
		}
	}
	return ranges.Has(r)
}

// What [readplan.AtOnce] requests may never be read, so it must not delay what is: it leaves out long text.
const (
	maxAtOnce      = 12 << 20
	maxRangeAtOnce = 1 << 20
)

// requestAtOnce carries out a plan with [readplan.AtOnce].
func requestAtOnce(ctx context.Context, ranges *rangecache.Reader, p *readplan.Plan) {
	p.Start(func(steps []readplan.Step) readplan.Fetcher {
		a, ctx := newReadAhead(ranges, p, steps), readplan.Without(ctx)
		room := min(maxAtOnce, ranges.AheadBytes()/4)
		a.requests.Add(a.collect(0, len(a.steps), func(_ int, s Segment) []rangecache.Range {
			if len(s.PlannedFilters(&p.Needs)) > 0 { // a search for a rare value, which most segments lack
				return nil
			}
			taken := map[rangecache.Range]bool{} // small columns share a range
			return slices.DeleteFunc(s.PlannedRanges(ctx, &a.needs, nil), func(r rangecache.Range) bool {
				size := r.End - r.Start
				isLong := size > maxRangeAtOnce && r.Role == rangecache.Page
				if size <= room && !isLong && !taken[r] && !ranges.Has(r) {
					room, taken[r] = room-size, true
					return false
				}
				return true
			})
		}))
		a.requests.Reach(ctx, -1) // no step is so urgent that it may exceed the memory
		return a
	})
}

// readAhead carries out a plan on the blocks of one bucket.
type readAhead struct {
	plan   *readplan.Plan
	needs  readplan.Needs // of plan
	ranges *rangecache.Reader
	steps  []readplan.Step   // each has a Segment
	stepOf map[Segment][]int // ascending

	lock     chan struct{} // guards the fields below; held while filters are read
	requests *rangecache.Plan
	current  int // the step of the last read
	planned  int // steps that were added to requests, or passed
	stage    int // size of the last stage
}

func newReadAhead(ranges *rangecache.Reader, plan *readplan.Plan, steps []readplan.Step) *readAhead {
	a := &readAhead{plan: plan, ranges: ranges, stepOf: map[Segment][]int{}}
	a.lock, a.requests = make(chan struct{}, 1), ranges.NewPlan()
	for _, step := range steps {
		if s, ok := step.Segment.(Segment); ok && s.Ranges() == ranges && s.MayHaveAny(plan.IDs) {
			a.stepOf[s] = append(a.stepOf[s], len(a.steps))
			a.steps = append(a.steps, step)
		}
	}
	a.needs = plan.Needs
	a.needs.FewSteps = len(a.steps) <= fewSteps
	return a
}

// Close implements readplan.Fetcher.
func (a *readAhead) Close() { a.requests.Close() }

// at calls f under the lock with the step of a segment, if it has one.
func (a *readAhead) at(ctx context.Context, s Segment, f func(step int)) {
	steps := a.stepOf[s]
	if len(steps) == 0 {
		return
	}
	a.lock <- struct{}{}
	defer func() { <-a.lock }()
	// A segment occurs again if it has parts of joined traces.
	distance := func(step int) int { return max(step-a.current, a.current-step) }
	a.current = slices.MinFunc(steps, func(x, y int) int { return distance(x) - distance(y) })
	a.requests.Move(readplan.ThreadFrom(ctx), a.current)
	f(a.current)
}

// advance keeps the requests ahead of a step.
func (a *readAhead) advance(ctx context.Context, step int) {
	if a.plan.Pace == readplan.All && step+maxStage/2 >= a.planned {
		a.addStage(ctx, step)
	}
	a.requests.Reach(ctx, step)
}

// miss handles a missing range of a step.
func (a *readAhead) miss(ctx context.Context, s Segment, step int) {
	missing := func(r rangecache.Range) bool { return r.Start < r.End && !a.ranges.Has(r) }
	switch {
	case step >= a.planned:
		a.addStage(ctx, step)
	case slices.ContainsFunc(s.PlannedRanges(readplan.Without(ctx), &a.needs, a.steps[step].Rows), missing):
		// A cache has evicted what the plan relied on, probably for later steps too.
		a.requests.DropWaiting()
		a.add(ctx, step, a.planned)
	}
	a.requests.Reach(ctx, step)
}

func (a *readAhead) addStage(ctx context.Context, step int) {
	from := a.planned
	if a.stage = a.nextStage(step); step >= from+runtime.GOMAXPROCS(0) || a.plan.Pace != readplan.All {
		from = max(step, from) // the steps before are done, and not with another thread
	}
	a.planned = from + a.stage
	if len(a.steps)-a.planned <= a.stage/2 { // the remaining segments are too few for a round trip of their own
		a.planned = len(a.steps)
	}
	a.add(ctx, from, a.planned)
}

func (a *readAhead) nextStage(step int) int {
	size := a.stage / 2
	switch {
	case a.plan.Pace == readplan.All:
		size = maxStage
	case a.plan.Pace == readplan.UntilDone:
		size = a.stage * untilDoneGrowth
	case step-a.planned < denseMatches:
		size = a.stage * onMatchGrowth
	}
	return min(max(size, 1), maxStage)
}

// add plans the steps [from, to). It reads their filters first, which rule out columns.
func (a *readAhead) add(ctx context.Context, from, to int) {
	if from == to {
		return
	}
	ctx = readplan.Without(ctx)
	filters := a.ranges.NewPlan()
	defer filters.Close()
	filtered := to
	if a.plan.Pace == readplan.UntilDone {
		filtered = min(max(to, firstFilters), len(a.steps))
	}
	filters.Add(a.collect(from, filtered, func(_ int, s Segment) []rangecache.Range {
		return s.PlannedFilters(&a.needs)
	}))
	a.requests.Add(a.collect(from, to, func(i int, s Segment) []rangecache.Range {
		filters.Reach(ctx, i)
		return s.PlannedRanges(ctx, &a.needs, a.steps[i].Rows)
	}))
}

func (a *readAhead) collect(from, to int, of func(int, Segment) []rangecache.Range) iter.Seq[rangecache.Planned] {
	return func(yield func(rangecache.Planned) bool) {
		for i := from; i < to; i++ {
			ranges := of(i, a.steps[i].Segment.(Segment))
			slices.SortFunc(ranges, func(x, y rangecache.Range) int { return cmp.Compare(x.Start, y.Start) })
			for _, r := range ranges {
				if !yield(rangecache.Planned{Range: r, Step: i}) {
					return
				}
			}
		}
	}
}
