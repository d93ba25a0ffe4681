package replica

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/trace"
)

// slowPush is a span that replica b has stored but not yet counted in its digests. Replica a never got it.
type slowPush struct {
	t        *testing.T
	a, b     *Replica
	clock    atomic.Int64
	arrivals []recent.Arrival
}

var slowTrace = trace.ID{1}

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
	p := &slowPush{t: t}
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
		placement := NewPlacement(func() *ring.Ring { return current }, nil)
		cfg := Config{ID: id, Placement: placement, BlocksAfter: time.Hour, Now: p.now}
		peers[id] = New(cfg, store, nil, peers, log, nil)
	}
	p.a, p.b = peers["a"], peers["b"]
	p.compare()
	var err error
	p.arrivals, err = p.b.store.PushArrivals(t.Context(), "t", export(slowTrace, 1), nil)
	p.must(err)
	return p
}

func (p *slowPush) compare()     { p.t.Helper(); p.must(p.a.Confirm(p.t.Context(), "t", nil)) }
func (p *slowPush) cut()         { p.t.Helper(); p.must(p.b.store.CutAll(p.t.Context())) }
func (p *slowPush) acknowledge() { p.b.digests.add("t", p.now(), p.arrivals) }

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
			p.must(p.b.Push(p.t.Context(), "t", export(trace.ID{2}, 1), p.now()))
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
			p.b.digests = newDigests("b", p.b.cfg.Placement, p.now)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newSlowPush(t)
			events(p)
			p.compare()
			held, err := p.a.store.Holds(t.Context(), "t", []trace.ID{slowTrace})
			if err != nil || len(held) != 1 {
				t.Errorf("after a confirmation, replica a holds %v (%v), want the acknowledged trace", held, err)
			}
		})
	}
}
