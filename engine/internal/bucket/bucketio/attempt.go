package bucketio

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

// attempt is one request of a read. [Transport] reports its course.
type attempt struct {
	s      *Scheduler
	began  time.Time
	cancel context.CancelCauseFunc

	status   atomic.Int32 // of the response; 0 before it
	progress atomic.Int64 // ns from began to the last bytes received

	// The result is set before the attempt is sent to its race.
	data []byte
	err  error
}

func (s *Scheduler) newAttempt(ctx context.Context) (context.Context, *attempt) {
	a := &attempt{s: s, began: time.Now()}
	ctx = context.WithValue(ctx, observerKey{}, &observer{metrics: s.metrics, attempt: a})
	ctx, a.cancel = context.WithCancelCause(ctx)
	return ctx, a
}

// responded records the header of a response, or the failure to get one. A temporary failure
// cancels the attempt, so that the scheduler retries it and the backend does not.
func (a *attempt) responded(status int, err error) {
	if err != nil {
		a.cancel(err)
		return
	}
	a.status.Store(int32(status))
	a.s.slots.observe(status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests)
	if isTemporary(status) {
		a.cancel(fmt.Errorf("status %d %s", status, http.StatusText(status)))
		return
	}
	a.s.hedges.observe(time.Since(a.began))
	a.progressed()
}

func isTemporary(status int) bool {
	return status == http.StatusRequestTimeout || status == http.StatusTooManyRequests ||
		status >= http.StatusInternalServerError && status != http.StatusNotImplemented
}

// progressed records that the store has sent something.
func (a *attempt) progressed() {
	a.progress.Store(int64(time.Since(a.began)))
	a.s.outages.responded()
}

// silence returns for how long the attempt has received nothing.
func (a *attempt) silence() time.Duration {
	return time.Since(a.began) - time.Duration(a.progress.Load())
}

// final reports whether another attempt would have the same result.
func (a *attempt) final(err error) bool {
	status := int(a.status.Load())
	return err == nil || isRefusal(err) || status >= http.StatusBadRequest && !isTemporary(status)
}
