package peer

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// It takes seconds to be sure that a node is silent. A caller that has an alternative need not be sure, so it can ask
// to be told of a first suspicion.

const (
	// closeProbes is the time between two probes for such a caller, and the time before the first.
	closeProbes = 50 * time.Millisecond
	// A node is suspect if a probe takes longer than suspectAfter, and suspectFactor times as long as the probes of all
	// other nodes. The factor keeps an overload from making every node suspect.
	suspectAfter  = 150 * time.Millisecond
	suspectFactor = 4
	// probeMemory is how long the duration of a probe counts for that.
	probeMemory = 5 * time.Second
)

type suspicionKey struct{}

// OnSuspicion returns a context for one call of [Client.Query] or [Client.RunJob]. The client calls notify, from
// another goroutine, when the node begins to seem to hang, and again when it has responded after all. The call goes on,
// because the node may only be slow.
func OnSuspicion(ctx context.Context, notify func(suspect bool)) context.Context {
	return context.WithValue(ctx, suspicionKey{}, notify)
}

// SuspicionOf returns the function of [OnSuspicion], or nil.
func SuspicionOf(ctx context.Context) func(suspect bool) {
	notify, _ := ctx.Value(suspicionKey{}).(func(bool))
	return notify
}

// probes holds the state of the probes that all calls to a node share.
type probes struct {
	mu       sync.Mutex
	sent     time.Time // zero if no probe is on its way
	answered time.Time
	took     time.Duration // the last answered one
}

// watchClosely calls notify whenever a node becomes suspect or stops being so, until ctx ends.
func (c *Client) watchClosely(ctx context.Context, cc *conn, notify func(suspect bool)) (stop func() bool) {
	began, first := time.Now(), closeProbes
	if cc.probes.unansweredFor() > suspectAfter {
		first = 0
	}
	return time.AfterFunc(first, func() {
		for suspect := false; ; {
			cc.probeSoon(ctx)
			silence := cc.probes.unansweredFor()
			// A suspect stays one until it responds, even if the probes of other nodes become slow meanwhile.
			hangs := silence >= suspectAfter && (suspect || seemsToHang(silence, time.Since(began), c.slowestProbe(cc)))
			if hangs != suspect {
				suspect = hangs
				notify(suspect)
			}
			if clock.Sleep(ctx, closeProbes) != nil {
				return
			}
		}
	}).Stop
}

// seemsToHang judges a probe that has been unanswered for some time, during a call of some age.
//
// Leaving a node wastes the work that it has done for the call, and a node that works hard is often late with one of
// its many probes. So the silence must last for a third of the call.
func seemsToHang(silence, age, othersTake time.Duration) bool {
	return silence > suspectFactor*othersTake && 3*silence >= age
}

func (p *probes) unansweredFor() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sent.IsZero() {
		return 0
	}
	return time.Since(p.sent)
}

// probeSoon starts a probe, unless one is on its way or has just been answered.
func (c *conn) probeSoon(ctx context.Context) {
	p := &c.probes
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.sent.IsZero() || time.Since(p.answered) < closeProbes {
		return
	}
	p.sent = time.Now()
	go func() {
		code := c.probe(context.WithoutCancel(ctx))
		if code == codes.DeadlineExceeded { // the calls may have left, so that no watch would find it silent
			c.awaitResponse(ctx, func() {})
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if code != codes.DeadlineExceeded {
			p.answered, p.took = time.Now(), time.Since(p.sent)
		}
		p.sent = time.Time{}
	}()
}

// slowestProbe returns the longest duration among the latest probes of all nodes but one, or 0.
func (c *Client) slowestProbe(except *conn) (slowest time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, cc := range c.conns {
		cc.probes.mu.Lock()
		if cc != except && time.Since(cc.probes.answered) < probeMemory {
			slowest = max(slowest, cc.probes.took)
		}
		cc.probes.mu.Unlock()
	}
	return slowest
}
