// Package selfcheck keeps checking whether a process could serve a kind of request now.
//
// Real requests show a fault only while they arrive, and rings show only the faults that they know. A check takes the
// way of a request without storing anything, so an idle cluster is no blind spot.
//
// A process whose check fails also asks others that serve the same requests. If the check of one of them passes, the
// fault is this process's own, and it should leave the load balancer. That rule cannot take out all processes: it needs
// one whose check passes, and that process stays.
package selfcheck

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

// Checker runs one check. Safe for concurrent use.
type Checker struct {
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

// New returns a Checker whose state is unknown until it runs.
func New(cfg Config) *Checker {
	return &Checker{cfg: cfg, wake: make(chan struct{}, 1), next: make(chan struct{}),
		report: ringapi.Check{Requests: cfg.Requests, State: ringapi.CheckUnknown}}
}

// Run checks until ctx ends.
func (c *Checker) Run(ctx context.Context) error {
	var asking sync.WaitGroup
	defer asking.Wait()
	asking.Go(func() { c.askOthers(ctx) })
	for ctx.Err() == nil {
		pause := retry
		if c.check(ctx) {
			pause = Period
		}
		select {
		case <-ctx.Done():
		case <-c.wake:
		case <-time.After(pause):
		}
	}
	return nil
}

// check runs one check, and reports whether it has found nothing.
func (c *Checker) check(ctx context.Context) bool {
	c.mu.Lock()
	done := c.next
	c.began = time.Now()
	c.next = make(chan struct{})
	c.mu.Unlock()
	defer close(done)

	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer time.AfterFunc(Patience, func() { cancel(ErrTimeout) }).Stop()
	r := c.cfg.Check(limited)
	if r.Err != nil && errors.Is(context.Cause(limited), ErrTimeout) {
		r.Err, r.Public = ErrTimeout, ErrTimeout.Error()
	}
	return ctx.Err() == nil && c.record(r)
}

// record changes the state. A single failure, as in the moment of a restart, does not, unless it has taken long.
func (c *Checker) record(r Result) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.began = time.Time{}
	c.isClean = r.Err == nil && !r.Degraded
	if r.Err == nil {
		if c.isLogged {
			c.cfg.Log.Info("this process can serve again", "requests", c.cfg.Requests)
		}
		c.failures = 0
		c.isLogged = false
		c.report.State = ringapi.CheckPasses
		c.report.Error = ""
		return c.isClean
	}
	c.failures++
	c.isShared = r.Shared
	if c.failures == 1 {
		c.failing = time.Now()
	}
	if c.failures > 1 || errors.Is(r.Err, ErrTimeout) {
		c.report.Error = r.Public
		if !c.report.Fails() || r.Shared {
			c.report.State = ringapi.CheckFails
		}
	}
	if !c.isLogged && time.Since(c.failing) >= Period { // a cluster that starts needs a moment
		c.isLogged = true
		c.cfg.Log.Warn("this process cannot serve; run ringctl doctor", "requests", c.cfg.Requests, "err", r.Err)
	}
	return false
}

// askOthers decides whether this process fails alone.
//
// After a fault of the whole cluster, the last check of another process may be one that passed before the fault. So
// the others are asked only when each of them has had the time to notice.
func (c *Checker) askOthers(ctx context.Context) {
	tick := time.NewTicker(2 * retry)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		c.mu.Lock()
		since := c.failing
		isDue := c.report.Fails() && !c.isShared && time.Since(c.failing) > Period+Patience
		c.mu.Unlock()
		if !isDue {
			continue
		}
		state := ringapi.CheckFails
		if c.cfg.OtherPasses(ctx) {
			state = ringapi.CheckFailsAlone
		}
		c.mu.Lock()
		if c.report.Fails() && !c.isShared && c.failing.Equal(since) {
			c.report.State = state
		}
		c.mu.Unlock()
	}
}

// Last returns the state after the last check.
func (c *Checker) Last() ringapi.Check {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.report
}

// Refresh starts a check if the last one has found something, and waits a moment for its end. A command that follows
// a repair or the start of a cluster then does not see a failure that is over.
func (c *Checker) Refresh() {
	c.mu.Lock()
	next := c.next
	isSlow := !c.began.IsZero() && time.Since(c.began) > grace
	isPointless := c.isClean || isSlow
	c.mu.Unlock()
	if isPointless {
		return
	}
	select {
	case c.wake <- struct{}{}:
	default:
	}
	select {
	case <-next:
	case <-time.After(grace):
	}
}

// Ready returns an error if this process alone cannot serve.
func (c *Checker) Ready() error {
	if last := c.Last(); last.State == ringapi.CheckFailsAlone {
		return fmt.Errorf("they fail here, but not at another process: %s", last.Error)
	}
	return nil
}
