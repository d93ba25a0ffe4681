package executor

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// evaluation has the options of evaluate.
type evaluation struct {
	counted     summary.Hours // by summaries
	threads     int
	allowShares bool // see [dedup.Options]
}

// evaluate runs a request. Metrics leave out the hours that are counted already.
func evaluate(
	ctx context.Context, req *query.Request, sources []columnar.Source, o evaluation,
) (_ *query.Response, err error) {
	r := &query.Response{}
	switch {
	case req.TraceID != nil:
		var gaps []gap.Gap
		r.Trace, gaps, err = search.LookUpTo(ctx, sources, req.TraceIDs(), req.TraceShare, req.MaxTraceBytes)
		r.AddGaps(gaps...)
	case req.Search != nil:
		r.Search, err = runSearch(ctx, *req.Search, sources, o)
	case req.Metrics != nil:
		r.Metrics, err = runMetrics(ctx, *req.Metrics, sources, o)
	case req.Tags != nil:
		r.Tags, err = tags.Keys(ctx, sources, *req.Tags)
	case req.TagValues != nil:
		r.TagValues, err = tags.Values(ctx, sources, *req.TagValues)
	default:
		err = &eval.UnsupportedError{What: "a request without a query"}
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func runSearch(
	ctx context.Context, req search.Request, sources []columnar.Source, o evaluation,
) (*search.Result, error) {
	plan, err := search.Prepare(req)
	if err != nil {
		return nil, err
	}
	plan.AllowShares(o.allowShares)
	return plan.Search(ctx, sources, parallel(o.threads), func(units []*dedup.Unit) (*search.Result, error) {
		ctx, end := plan.ReadAhead(ctx, units)
		defer end()
		res := plan.Collect()
		err := runUnits(ctx, units, o.threads, steps[search.Result]{
			run:    plan.Run,
			merge:  func(part *search.Result) error { res.Add(part); return nil },
			size:   res.Size,
			done:   func(u *dedup.Unit) bool { return res.Done(u.Info().End) },
			failed: res.AddGaps,
		})
		return res.Result(), err
	})
}

func runMetrics(
	ctx context.Context, req metrics.Request, sources []columnar.Source, o evaluation,
) (*metrics.Result, error) {
	plan, err := metrics.Prepare(req)
	if err != nil {
		return nil, err
	}
	plan.LeaveOut(o.counted)
	plan.AllowShares(o.allowShares)
	ctx, endEarly := plan.ReadEarly(ctx, sources)
	defer endEarly()
	units, err := plan.Units(ctx, sources, parallel(o.threads))
	if err != nil {
		return nil, err
	}
	ctx, end := plan.ReadAhead(ctx, units)
	defer end()
	res := plan.NewSum(ctx)
	err = runUnits(ctx, units, o.threads, steps[metrics.Result]{
		run:    res.Run,
		merge:  func(part *metrics.Result) error { return res.Add(ctx, part) },
		size:   res.Size,
		done:   func(*dedup.Unit) bool { return res.Done() },
		failed: res.AddGaps,
	})
	if err != nil {
		return nil, err
	}
	return res.Result(), nil
}

// parallel returns a [query.Runner] with up to threads goroutines.
func parallel(threads int) dedup.Runner {
	return func(n int, f func(i int) error) error {
		var next atomic.Int64
		errs := make([]error, max(min(threads, n), 1))
		call := func(i int) (err error) {
			defer panics.Recover(&err)
			return f(i)
		}
		work := func(g int) {
			for i := int(next.Add(1)) - 1; i < n && errs[g] == nil; i = int(next.Add(1)) - 1 {
				errs[g] = call(i)
			}
			next.Store(int64(n)) // after an error the others stop too
		}
		var wg sync.WaitGroup
		for g := 1; g < len(errs); g++ {
			wg.Go(func() { work(g) })
		}
		work(0)
		wg.Wait()
		return cmp.Or(errs...)
	}
}

// steps tells runUnits how to evaluate units and merge their results. Only run is called concurrently.
type steps[R any] struct {
	run    func(context.Context, *dedup.Unit) (*R, error)
	merge  func(*R) error
	size   func() int64           // bytes of the merged result
	done   func(*dedup.Unit) bool // neither this unit nor a later one can change the result
	failed func(...gap.Gap)
}

// runUnits evaluates the units in order on up to threads goroutines, until all are evaluated or the result is certain.
func runUnits[R any](ctx context.Context, units []*dedup.Unit, threads int, s steps[R]) error {
	ctx, fail := context.WithCancel(ctx) // a refused query returns its memory at once, for those that compete for it
	defer fail()
	var mu sync.Mutex // guards all variables below, and the merged result
	var fatal error
	next := 0
	merged := budget.FromContext(ctx).Part()
	gate, progress := &threadGate{memory: merged}, sync.NewCond(&mu)
	take := func(thread int) *dedup.Unit {
		mu.Lock()
		defer mu.Unlock()
		progress.Broadcast() // the last unit of this thread has returned its memory
		for fatal == nil && next < len(units) && !s.done(units[next]) {
			if gate.isOpen(thread) {
				next++
				return units[next-1]
			}
			progress.Wait()
		}
		return nil
	}
	add := func(u *dedup.Unit, part *R, err error, memory int64) {
		mu.Lock()
		defer mu.Unlock()
		if u.IsTooLarge(err) {
			s.failed(u.TooLarge())
			return
		}
		gate.largest = max(gate.largest, memory)
		if err == nil && fatal == nil {
			err = cmp.Or(s.merge(part), merged.Set(s.size()))
		}
		switch {
		case err == nil || fatal != nil:
		case ctx.Err() != nil:
			fatal = ctx.Err()
		case budget.IsExceeded(err):
			fatal = err
			fail()
		default:
			s.failed(u.Gap(err))
		}
	}
	run := func(ctx context.Context, u *dedup.Unit) (part *R, err error) {
		defer panics.Recover(&err)
		return s.run(ctx, u)
	}
	work := func(thread int) {
		ctx := readplan.WithThread(ctx)
		for u := take(thread); u != nil; u = take(thread) {
			step, end := budget.Step(ctx)
			part, err := run(step, u)
			add(u, part, err, budget.FromContext(step).Peak())
			end()
		}
	}
	var wg sync.WaitGroup
	threads = min(threads, len(units))
	for thread := 1; thread < threads; thread++ {
		wg.Go(func() { work(thread) })
	}
	work(0)
	wg.Wait()
	return blameThreads(fatal, budget.FromContext(ctx), threads)
}
