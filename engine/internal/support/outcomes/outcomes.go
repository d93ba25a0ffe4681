// Package outcomes remembers which requests have failed in the last seconds, as evidence for ringctl.
package outcomes

import (
	"math/bits"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	// window is the number of outcomes that are kept of each kind of request: the bits of [history].failed.
	window = 8
	// FailureLife is the time for which a failure is reported if no request follows it.
	FailureLife = 5 * time.Second
)

// history has the latest outcomes of one kind of request, from its first recent failure on.
type history struct {
	failed  uint8 // a bit for each request, the latest lowest
	total   int
	lastErr error
	last    time.Time // of a failure
}

// Recorder keeps the latest outcomes of each kind of request. The zero value is ready, and safe for concurrent use.
type Recorder[Kind comparable] struct {
	any       atomic.Bool // histories is not empty; while all succeeds, no request takes the lock
	mu        sync.Mutex
	histories map[Kind]history
}

// Record adds the outcome of a request; err is nil if it has succeeded.
func (r *Recorder[Kind]) Record(kind Kind, err error, now func() time.Time) {
	if err == nil && !r.any.Load() {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.histories == nil {
		r.histories = map[Kind]history{}
	}
	r.expire(now())
	h := r.histories[kind]
	h.failed, h.total = h.failed<<1, min(h.total+1, window)
	if err != nil {
		h.failed, h.lastErr, h.last = h.failed|1, err, now()
	}
	if h.failed == 0 {
		delete(r.histories, kind)
	} else {
		r.histories[kind] = h
	}
	r.any.Store(len(r.histories) > 0)
}

func (r *Recorder[Kind]) expire(now time.Time) {
	for kind, h := range r.histories {
		if now.Sub(h.last).Abs() > FailureLife {
			delete(r.histories, kind)
		}
	}
}

// Failures returns the counts of the kinds with a recent failure. describe returns the public text of an error.
func (r *Recorder[Kind]) Failures(now time.Time, describe func(error) string) map[Kind]ringapi.Outcomes {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expire(now)
	out := make(map[Kind]ringapi.Outcomes, len(r.histories))
	for kind, h := range r.histories {
		out[kind] = ringapi.Outcomes{Total: h.total, Failed: bits.OnesCount8(h.failed), Error: describe(h.lastErr)}
	}
	return out
}
