package rangecache

import (
	"context"
	"sync"
)

// Expect requests a range that no plan can name in advance, and holds it until it is read or ctx ends. It counts like
// the ranges of a plan. Without room it does nothing, because other scans could displace the range from the cache
// before its use.
func (r *Reader) Expect(ctx context.Context, want Range) {
	if ctx.Done() == nil || r.ahead.Load()+want.size() > r.cfg.AheadBytes/2 || r.Has(want) {
		return
	}
	e := r.acquire(ctx, want)
	r.ahead.Add(want.size())
	release := sync.OnceFunc(func() {
		r.ahead.Add(-want.size())
		r.release(e)
	})
	stop := context.AfterFunc(ctx, release)
	r.mu.Lock()
	defer r.mu.Unlock()
	e.expected = append(e.expected, func() {
		stop()
		release()
	})
}

// fulfil ends the calls of Expect for an extent that the caller holds.
func (r *Reader) fulfil(e *extent) {
	r.mu.Lock()
	expected := e.expected
	e.expected = nil
	r.mu.Unlock()
	for _, end := range expected {
		end()
	}
}
