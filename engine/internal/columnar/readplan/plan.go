// Package readplan lets a query announce which columns of which segments it is going to read.
//
// A loop over segments calls [Begin] and reads with the returned context. The plan costs nothing
// until one of its columns is missing in the caches. Storage with slow requests then fetches the
// columns of the following segments in parallel. A plan never changes a result: a read that it
// lacks only waits for a request of its own.
package readplan

import (
	"context"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// Pace is the certainty of the reads of a plan.
type Pace uint8

// The paces.
const (
	// All reads every segment.
	All Pace = iota
	// UntilDone reads the segments in order, and may stop after any of them.
	UntilDone
	// OnMatch reads only the segments in which a filter finds something.
	OnMatch
	// AtOnce probably reads a few segments, in several loops. Up to a few megabytes of them are requested with the first
	// missing column, and held until the plan ends.
	AtOnce
)

// Step is a segment that a loop reads.
type Step struct {
	Segment columnar.Segment
	Rows    columnar.Bitmap // nil: all
}

// Plan describes the reads of one loop. It is safe for concurrent use.
type Plan struct {
	Needs
	Pace  Pace
	Outer *Plan // of the enclosing loop; may be nil

	steps   func() []Step
	mu      sync.Mutex
	fetcher Fetcher // nil until Start
}

// Fetcher is the state of the storage that carries out a plan.
type Fetcher interface{ Close() }

type planKey struct{}

// Begin returns a context with a plan. steps lists the segments in the order of the loop; it is
// called at most once, during a read on any goroutine. Call end after the last read.
func Begin(ctx context.Context, pace Pace, needs Needs, steps func() []Step) (_ context.Context, end func()) {
	p := &Plan{Needs: needs, Pace: pace, Outer: From(ctx), steps: steps}
	p.Wide = p.Wide || IsWide(ctx)
	return context.WithValue(ctx, planKey{}, p), func() {
		if f := p.Started(); f != nil {
			f.Close()
		}
	}
}

// From returns the innermost plan of ctx, or nil.
func From(ctx context.Context) *Plan {
	p, _ := ctx.Value(planKey{}).(*Plan)
	return p
}

// IsWide reports whether a plan of ctx has [Needs.Wide].
func IsWide(ctx context.Context) bool {
	p := From(ctx)
	return p != nil && p.Wide
}

// Without returns a context without plans.
func Without(ctx context.Context) context.Context { return context.WithValue(ctx, planKey{}, nil) }

// Thread identifies one of the goroutines that share the steps of a loop.
type Thread *byte

type threadKey struct{}

// WithThread returns a context for the reads of one goroutine. Storage keeps the bytes of the step that it is at,
// however far the others are ahead.
func WithThread(ctx context.Context) context.Context {
	return context.WithValue(ctx, threadKey{}, Thread(new(byte)))
}

// ThreadFrom returns the thread of ctx. All contexts without one share nil.
func ThreadFrom(ctx context.Context) Thread {
	t, _ := ctx.Value(threadKey{}).(Thread)
	return t
}

// Start returns the fetcher of the plan, creating it on first use.
func (p *Plan) Start(create func([]Step) Fetcher) Fetcher {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.fetcher == nil {
		p.fetcher = create(p.steps())
	}
	return p.fetcher
}

// Started returns the fetcher of the plan, or nil.
func (p *Plan) Started() Fetcher {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.fetcher
}

// EverySegment returns the steps of a loop over whole sources.
func EverySegment(sources ...columnar.Source) func() []Step {
	return func() (steps []Step) {
		for _, source := range sources {
			for _, s := range source.Segments() {
				steps = append(steps, Step{Segment: s})
			}
		}
		return steps
	}
}
