package bucketio

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/querycost"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/panics"
)

const (
	// The pause before a retry triples from firstPause to maxPause.
	firstPause = 4 * time.Millisecond
	maxPause   = 2 * time.Second
	// throttledPause is the least pause while the store throttles.
	throttledPause = 200 * time.Millisecond
	// maxSilence ends a request that receives nothing.
	maxSilence = 20 * time.Second
	// minStall is the least silence within a response that is hedged: the bytes so far are lost.
	minStall = 250 * time.Millisecond
)

var errSilent = fmt.Errorf("no response within %s", maxSilence)

// request reads something from the store, into memory of its own.
type request func(context.Context) ([]byte, error)

// read sends a request until the store responds to it.
func (s *Scheduler) read(ctx context.Context, name string, send request) ([]byte, error) {
	ctx, end := s.outages.begin(ctx)
	defer end()
	if err := s.slots.acquire(ctx, querycost.From(ctx)); err != nil {
		return nil, fmt.Errorf("read %q: %w", name, err)
	}
	defer s.slots.release()
	r := race{s: s, name: name, send: send, ended: make(chan *attempt, s.cfg.HedgeUpTo)}
	return r.run(ctx)
}

// race holds the attempts of one read. The first final result wins.
type race struct {
	s    *Scheduler
	name string
	send request

	running  []*attempt    // at most HedgeUpTo
	ended    chan *attempt // has room for all of running, so that losers end unattended
	failures int

	retries, throttledRetries int // so far; the latter while the store throttled

}

// run returns the winning result. The caller then cancels ctx, which ends the other attempts.
func (r *race) run(ctx context.Context) ([]byte, error) {
	r.start(ctx)
	timer := time.NewTimer(r.nextCheck())
	defer timer.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-timer.C:
			r.check(ctx)
			timer.Reset(r.nextCheck())
		case a := <-r.ended:
			r.running = slices.DeleteFunc(r.running, func(b *attempt) bool { return a == b })
			if a.final(a.err) {
				r.s.outages.responded()
				r.s.broken.remove(r.name)
				return a.data, a.err
			}
			if r.failures++; r.exhausted() && len(r.running) == 0 && ctx.Err() == nil {
				r.s.broken.add(r.name)
				return nil, fmt.Errorf("read %q after %d attempts: %w", r.name, r.failures, a.err)
			}
			timer.Reset(r.nextPause())
		}
	}
	return nil, fmt.Errorf("read %q: %w", r.name, context.Cause(ctx))
}

func (r *race) start(ctx context.Context) {
	ctx, a := r.s.newAttempt(ctx)
	r.running = append(r.running, a)
	go func() {
		defer func() { r.ended <- a }()
		defer panics.Recover(&a.err)
		if a.data, a.err = r.send(ctx); errors.Is(a.err, context.Canceled) && ctx.Err() != nil {
			a.err = context.Cause(ctx)
		}
	}()
}

// check ends silent attempts, and starts a retry or a hedge if one is due.
func (r *race) check(ctx context.Context) {
	for _, a := range r.running {
		if a.silence() >= maxSilence {
			a.cancel(errSilent)
		}
	}
	switch {
	case len(r.running) == 0:
		r.s.metrics.retries.Inc()
		r.start(ctx)
	case len(r.running) >= r.s.cfg.HedgeUpTo || r.exhausted() || r.untilHedge() > 0:
	case !r.s.slots.throttled() && r.s.hedges.take():
		r.s.metrics.hedges.Inc()
		r.start(ctx)
	}
}

// untilHedge returns the time until all attempts have been silent for long enough.
func (r *race) untilHedge() (wait time.Duration) {
	delay := r.s.hedges.delay()
	for _, a := range r.running {
		patience := delay
		if a.status.Load() != 0 {
			patience = max(delay, minStall)
		}
		wait = max(wait, patience-a.silence())
	}
	return wait
}

func (r *race) nextCheck() time.Duration {
	wait := r.untilHedge()
	if wait == 0 { // a hedge was due, but not allowed
		wait = max(r.s.hedges.delay(), minHedgeDelay)
	}
	return min(wait, time.Second)
}

// nextPause returns the time to wait before the next attempt.
func (r *race) nextPause() time.Duration {
	pauses := backoff.Policy{First: firstPause, Max: maxPause, Factor: 3, Jitter: 0.25}
	pause := pauses.Delay(r.retries)
	r.retries++
	if r.s.slots.throttled() {
		pauses.First = throttledPause
		pause = max(pause, pauses.Delay(r.throttledRetries))
		r.throttledRetries++
	}
	return pause
}

func (r *race) exhausted() bool {
	return r.failures >= r.s.cfg.Attempts || r.failures > 1 && r.s.broken.has(r.name)
}

// After a read has failed, reads of the same object retry only once for brokenFor.
// A query would otherwise wait for all retries of each of its row groups.
const brokenFor = 10 * time.Second

// brokenObjects holds the objects whose last read failed.
type brokenObjects struct {
	mu    sync.Mutex
	since map[string]time.Time
}

func (b *brokenObjects) add(name string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.since == nil {
		b.since = map[string]time.Time{}
	}
	maps.DeleteFunc(b.since, func(_ string, t time.Time) bool { return time.Since(t) >= brokenFor })
	b.since[name] = time.Now()
}

func (b *brokenObjects) remove(name string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.since, name)
}

func (b *brokenObjects) has(name string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return time.Since(b.since[name]) < brokenFor
}
