package replica

import (
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// slowPush is a span that replica b has stored but not yet counted in its digests. Replica a never got it.
type slowPush struct {
	t        *testing.T
	a, b     *Replica
	clock    atomic.Int64
	arrivals []recent.Arrival
	traces   []trace.ID // of this push and of later ones
}

// now never returns the same time twice, like a real clock.
func (p *slowPush) now() time.Time { return time.Unix(0, p.clock.Add(1)) }

func (p *slowPush) pass(d time.Duration) { p.clock.Add(int64(d)) }

func (p *slowPush) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func newSlowPush(t *testing.T) *slowPush {
	p := &slowPush{t: t, traces: []trace.ID{{1}}}
	p.clock.Store(time.Now().UnixNano())
	desc, peers, log := ring.NewDesc(), directPeers{}, slog.New(slog.DiscardHandler)
	for n, id := range []string{"a", "b"} {
		desc.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Tokens: []uint32{uint32(n) << 28}}
	}
	current := ring.New(desc, ring.Config{ReplicationFactor: 2})
	for id := range desc.Instances {
		store, err := recent.Open(recent.Config{Dir: t.TempDir(), Now: p.now}, log, nil)
		p.must(err)
		t.Cleanup(func() { p.must(store.Close()) })
		placement := NewPlacement(func() *ring.Ring { return current })
		cfg := Config{ID: id, Placement: placement, BlocksAfter: time.Hour, Now: p.now}
		peers[id] = New(cfg, store, nil, peers, log, nil)
	}
	p.a, p.b = peers["a"], peers["b"]
	p.pass(10 * time.Minute)
	p.compare()
	p.arrivals = p.store(p.traces[0])
	return p
}

// store is the first step of a push.
func (p *slowPush) store(id trace.ID) []recent.Arrival {
	p.t.Helper()
	arrivals, err := p.b.store.PushArrivals(p.t.Context(), "t", export(id, 1), nil)
	p.must(err)
	return arrivals
}

func (p *slowPush) compare() {
	p.t.Helper()
	p.must(p.a.confirmPatiently(p.t.Context(), &confirmation{tenant: "t", wanted: tokenset.Of(nil), needsAll: true}))
}

func (p *slowPush) cut()         { p.t.Helper(); p.must(p.b.store.CutAll(p.t.Context())) }
func (p *slowPush) acknowledge() { p.b.received("t", p.now(), p.arrivals) }

func (p *slowPush) push(id trace.ID) {
	p.t.Helper()
	p.must(p.b.Push(p.t.Context(), "t", export(id, 1), p.now(), nil))
	p.traces = append(p.traces, id)
}

func (p *slowPush) wantCopied() {
	p.t.Helper()
	p.compare()
	held, err := p.a.store.Holds(p.t.Context(), "t", p.traces)
	if err != nil || !slices.Equal(held, p.traces) {
		p.t.Errorf("after a confirmation, replica a holds %v (%v), want %v", held, err, p.traces)
	}
}

// A push stores its spans and then counts them, so the store dates them earlier than the digests do. Other replicas
// ask for keys by the times of the digests.
func TestASpanIsCopiedHoweverLateItsDigestIs(t *testing.T) {
	for name, events := range map[string]func(*slowPush){
		"it is the last span of a cut": func(p *slowPush) {
			p.acknowledge()
			p.cut()
		},
		"it is the last span of a block": func(p *slowPush) {
			p.acknowledge()
			p.must(p.b.store.Flush(p.t.Context()))
		},
		"a later push overtakes it": func(p *slowPush) {
			p.pass(time.Second)
			p.push(trace.ID{2})
			p.acknowledge()
		},
		"a comparison overtakes it, and its digest expires before the next": func(p *slowPush) {
			p.compare()
			p.acknowledge()
			p.cut()
			p.pass(3 * retention)
			p.b.digests.expire()
		},
		"a comparison overtakes it, and a restart loses its digest": func(p *slowPush) {
			p.compare()
			p.acknowledge()
			p.cut()
			p.b.digests = newDigests("b", p.now)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newSlowPush(t)
			events(p)
			p.wantCopied()
		})
	}
}

func TestASpanIsCopiedWhenTheClockGoesBack(t *testing.T) {
	testsize.OnlyLong(t)
	for name, events := range map[string]func(p *slowPush, stepBack func()){
		"before it is counted": func(p *slowPush, stepBack func()) {
			p.compare()
			stepBack()
			p.acknowledge()
		},
		"after it is counted": func(p *slowPush, stepBack func()) {
			p.acknowledge()
			stepBack()
		},
		"before the last span of its cut": func(p *slowPush, stepBack func()) {
			p.acknowledge()
			stepBack()
			p.store(trace.ID{2})
			p.cut()
		},
		"before the last span of its block": func(p *slowPush, stepBack func()) {
			p.acknowledge()
			stepBack()
			p.store(trace.ID{2})
			p.must(p.b.store.Flush(p.t.Context()))
		},
		"before another is stored": func(p *slowPush, stepBack func()) {
			p.acknowledge()
			p.compare()
			stepBack()
			p.push(trace.ID{2})
			p.cut()
		},
		"before another is stored, and is past the comparison again": func(p *slowPush, stepBack func()) {
			p.acknowledge()
			p.pass(time.Second)
			p.compare()
			before := p.now()
			stepBack()
			p.push(trace.ID{2})
			p.pass(before.Sub(p.now()))
		},
		"before another is stored, whose digest expires": func(p *slowPush, stepBack func()) {
			p.acknowledge()
			p.cut()
			p.compare()
			stepBack()
			p.push(trace.ID{2})
			p.cut()
			p.pass(10 * retention)
			p.b.digests.expire()
		},
		"during a restart": func(p *slowPush, stepBack func()) {
			p.compare()
			p.acknowledge()
			p.cut()
			stepBack()
			p.b.digests = newDigests("b", p.now)
			p.store(trace.ID{2})
			p.cut()
			p.traces = append(p.traces, trace.ID{2}) // as a replay dates the spans of the log
		},
		"during a restart, and is past the comparison again": func(p *slowPush, stepBack func()) {
			p.acknowledge()
			p.compare()
			before := p.now()
			stepBack()
			p.b.digests = newDigests("b", p.now)
			p.push(trace.ID{2})
			p.pass(before.Sub(p.now()))
		},
		"during a restart that loses a digest, and is past the comparison again": func(p *slowPush, stepBack func()) {
			p.compare()
			p.acknowledge()
			before := p.now()
			stepBack()
			p.b.digests = newDigests("b", p.now)
			p.pass(before.Sub(p.now()))
		},
	} {
		for _, step := range []time.Duration{100 * time.Millisecond, 10 * time.Second, 3 * time.Minute} {
			t.Run(name+" by "+step.String(), func(t *testing.T) {
				p := newSlowPush(t)
				events(p, func() { p.pass(-step) })
				p.pass(time.Millisecond)
				p.wantCopied()
			})
		}
	}
}

func TestForwardClockCatchesUp(t *testing.T) {
	var wall int64
	c := forwardClock{wall: func() time.Time { return time.Unix(0, wall) }}
	for _, step := range []struct{ wall, want int64 }{{100, 100}, {60, 100}, {80, 110}, {140, 140}, {150, 150}} {
		if wall = step.wall; c.now() != step.want {
			t.Errorf("at %d: got %d, want %d", wall, c.last, step.want)
		}
	}
}
