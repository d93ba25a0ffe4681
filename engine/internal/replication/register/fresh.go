package register

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// freshFor is the time for which queries rely on one read of the bucket. A disk that others may not know waits for so
	// long between writing its record and acknowledging a span.
	freshFor = time.Second
	// Each query is followed by readsAhead reads, each when the last one has the age renewAfter. So only the first query
	// after a pause waits for the bucket, and an idle process sends no requests.
	readsAhead = 2
	renewAfter = freshFor * 3 / 4
)

// refresh reads the bucket unless that has just been done. Queries of recent spans work without the bucket, so it waits
// only for a moment, and not at all after a failure.
func (r *Register) refresh(ctx context.Context) {
	defer r.requestReadsAhead()
	since := time.Now().Add(-freshFor)
	if readAt, works := r.lastRead(); !works || readAt.After(since) {
		return
	}
	done := make(chan error, 1)
	go func() { done <- r.readSince(context.WithoutCancel(ctx), since) }() // it serves later queries too
	select {
	case <-done:
	case <-ctx.Done():
	case <-time.After(patience):
	}
}

// lastRead returns when the last successful read began, and whether none has failed since.
func (r *Register) lastRead() (began time.Time, works bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.readAt, r.failure == nil
}

func (r *Register) requestReadsAhead() {
	select {
	case r.queried <- struct{}{}:
	default:
	}
}

// readAhead keeps the last read fresh for a while after each query, until ctx ends.
func (r *Register) readAhead(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.queried:
		}
		for range readsAhead {
			readAt, works := r.lastRead()
			if !works || clock.Sleep(ctx, time.Until(readAt.Add(renewAfter))) != nil {
				break
			}
			_ = r.readSince(ctx, readAt) // Run repeats a read that has failed
		}
	}
}
