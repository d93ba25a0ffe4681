// Package witness keeps checking whether a process could serve a kind of request now.
//
// Real requests show a fault only while they arrive, and rings show only the faults that they know. A check takes the
// way of a request without storing anything, so an idle cluster is no blind spot.
//
// A process whose check fails also asks others that serve the same requests. If the check of one of them passes, the
// fault is this process's own, and it should leave the load balancer. That rule cannot take out all processes: it needs
// one whose check passes, and that process stays.
package witness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	// Period separates checks that pass. Together with Patience, it bounds the time until a fault is reported.
	Period = 5 * time.Second
	// Patience is the time after which a check has failed for taking too long.
	Patience = 8 * time.Second
	// retry separates checks while something fails, so that a repair shows soon.
	retry = time.Second
	// grace is the longest time for which a report waits for a check.
	grace = 200 * time.Millisecond
)

// ErrTimeout is the error of a check that has run for [Patience].
var ErrTimeout = fmt.Errorf("it takes more than %s", Patience)

// Result is the outcome of one check.
type Result struct {
	// Err is nil if a request would succeed. It is for the log; Public is its text for the users of all tenants.
	Err    error
	Public string
	// Degraded reports that a request would succeed, but not all of its calls.
	Degraded bool
	// Shared reports that the failure lies in something that all processes use. The process then stays ready.
	Shared bool
}

// Config describes a check.
type Config struct {
	// Requests is the kind of request that Check stands for.
	Requests ringapi.Requests
	// Check returns when its context ends. That context has no deadline, so that calls keep the deadline of a request.
	Check func(context.Context) Result
	// OtherPasses reports whether the check of another process is known to pass.
	OtherPasses func(context.Context) bool
	Log         *slog.Logger
}

// Witness runs one check. Safe for concurrent use.
type Witness struct {
	cfg  Config
	wake chan struct{}

	mu       sync.Mutex
	report   ringapi.Check
	isClean  bool          // the last check has found nothing
	failures int           // in a row
	failing  time.Time     // the end of the first of these
	isShared bool          // see [Result.Shared]
	isLogged bool          // the log has this failure
	began    time.Time     // of the running check; zero without one
	next     chan struct{} // closed at the end of the next check that begins
}

// New returns a Witness whose state is unknown until it runs.
func New(cfg Config) *Witness {
	return &Witness{cfg: cfg, wake: make(chan struct{}, 1), next: make(chan struct{}),
		report: ringapi.Check{Requests: cfg.Requests, State: ringapi.CheckUnknown}}
}

// Run checks until ctx ends.
func (w *Witness) Run(ctx context.Context) error {
	var asking sync.WaitGroup
	defer asking.Wait()
	asking.Go(func() { w.askOthers(ctx) })
	for ctx.Err() == nil {
		pause := retry
		if w.check(ctx) {
			pause = Period
		}
		select {
		case <-ctx.Done():
		case <-w.wake:
		case <-time.After(pause):
		}
	}
	return nil
}

// check runs one check, and reports whether it has found nothing.
func (w *Witness) check(ctx context.Context) bool {
	w.mu.Lock()
	done := w.next
	w.began, w.next = time.Now(), make(chan struct{})
	w.mu.Unlock()
	defer close(done)

	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer time.AfterFunc(Patience, func() { cancel(ErrTimeout) }).Stop()
	r := w.cfg.Check(limited)
	if r.Err != nil && errors.Is(context.Cause(limited), ErrTimeout) {
		r.Err, r.Public = ErrTimeout, ErrTimeout.Error()
	}
	return ctx.Err() == nil && w.record(r)
}

// record changes the state. A single failure, as in the moment of a restart, does not, unless it has taken long.
func (w *Witness) record(r Result) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.began, w.isClean = time.Time{}, r.Err == nil && !r.Degraded
	if r.Err == nil {
		if w.isLogged {
			w.cfg.Log.Info("this process can serve again", "requests", w.cfg.Requests)
		}
		w.failures, w.isLogged, w.report.State, w.report.Error = 0, false, ringapi.CheckPasses, ""
		return w.isClean
	}
	w.failures++
	w.isShared = r.Shared
	if w.failures == 1 {
		w.failing = time.Now()
	}
	if w.failures > 1 || errors.Is(r.Err, ErrTimeout) {
		w.report.Error = r.Public
		if !w.report.Fails() || r.Shared {
			w.report.State = ringapi.CheckFails
		}
	}
	if !w.isLogged && time.Since(w.failing) >= Period { // a cluster that starts needs a moment
		w.isLogged = true
		w.cfg.Log.Warn("this process cannot serve; run ringctl doctor", "requests", w.cfg.Requests, "err", r.Err)
	}
	return false
}

// askOthers decides whether this process fails alone.
//
// After a fault of the whole cluster, the last check of another process may be one that passed before the fault. So
// the others are asked only when each of them has had the time to notice.
func (w *Witness) askOthers(ctx context.Context) {
	tick := time.NewTicker(2 * retry)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		w.mu.Lock()
		since, isDue := w.failing, w.report.Fails() && !w.isShared && time.Since(w.failing) > Period+Patience
		w.mu.Unlock()
		if !isDue {
			continue
		}
		state := ringapi.CheckFails
		if w.cfg.OtherPasses(ctx) {
			state = ringapi.CheckFailsAlone
		}
		w.mu.Lock()
		if w.report.Fails() && !w.isShared && w.failing.Equal(since) {
			w.report.State = state
		}
		w.mu.Unlock()
	}
}

// Last returns the state after the last check.
func (w *Witness) Last() ringapi.Check {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.report
}

// Refresh starts a check if the last one has found something, and waits a moment for its end. A command that follows
// a repair or the start of a cluster then does not see a failure that is over.
func (w *Witness) Refresh() {
	w.mu.Lock()
	next, isPointless := w.next, w.isClean || (!w.began.IsZero() && time.Since(w.began) > grace)
	w.mu.Unlock()
	if isPointless {
		return
	}
	select {
	case w.wake <- struct{}{}:
	default:
	}
	select {
	case <-next:
	case <-time.After(grace):
	}
}

// Ready returns an error if this process alone cannot serve.
func (w *Witness) Ready() error {
	if last := w.Last(); last.State == ringapi.CheckFailsAlone {
		return fmt.Errorf("they fail here, but not at another process: %s", last.Error)
	}
	return nil
}
