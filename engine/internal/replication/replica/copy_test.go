package replica

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// growingRing is a ring in which every replica owns every token. It counts the spans that are copied.
type growingRing struct {
	directPeers
	t       *testing.T
	desc    *ring.Desc
	current *ring.Ring
	ahead   atomic.Int64 // of the real clock, ns
	copied  atomic.Int64

	fetching func() // called during each copy, if set
}

func (g *growingRing) Spans(ctx context.Context, addr string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	g.copied.Add(int64(len(r.GetKeys())))
	if g.fetching != nil {
		g.fetching()
	}
	return g.directPeers.Spans(ctx, addr, r)
}

func (g *growingRing) now() time.Time { return time.Now().Add(time.Duration(g.ahead.Load())) }

func (g *growingRing) join(id string) {
	g.desc.Instances[id] = ring.Instance{ID: id, Addr: id, Tokens: []uint32{uint32(id[0]) << 24}}
	g.current = ring.New(g.desc, ring.Config{ReplicationFactor: 3})
	log := slog.New(slog.DiscardHandler)
	store, err := recent.Open(recent.Config{Dir: g.t.TempDir(), Now: g.now}, log, nil)
	if err != nil {
		g.t.Fatal(err)
	}
	g.t.Cleanup(func() { _ = store.Close() })
	placement := NewPlacement(func() *ring.Ring { return g.current })
	cfg := Config{ID: id, Placement: placement, BlocksAfter: time.Hour, Now: g.now}
	g.directPeers[id] = New(cfg, store, nil, g, log, nil)
}

// exchange lets one replica after the other compare with all others at once.
func (g *growingRing) exchange(ids ...string) {
	for _, id := range ids {
		r := g.directPeers[id]
		var wg sync.WaitGroup
		for _, l := range r.reachable() {
			wg.Go(func() {
				if err := r.refresh(g.t.Context(), l, g.now(), 0, ""); err != nil {
					g.t.Errorf("%s compares with %s: %v", id, l.link.id, err)
				}
			})
		}
		wg.Wait()
	}
}

func TestNewReplicaCopiesEachSpanOnceAndNoneIsCopiedBack(t *testing.T) {
	t.Run("one fetch", func(t *testing.T) { testSpansAreCopiedOnce(t, 10) })
	t.Run("several fetches", func(t *testing.T) { testSpansAreCopiedOnce(t, 200) })
}

func testSpansAreCopiedOnce(t *testing.T, spans int) {
	const traces = 100
	g := &growingRing{directPeers: directPeers{}, t: t, desc: ring.NewDesc()}
	g.join("a")
	g.join("b")
	for n := range traces {
		otlp, at := export(trace.ID{1, byte(n)}, spans), g.now()
		for _, r := range g.directPeers {
			if err := r.Push(t.Context(), "t", otlp, at, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, r := range g.directPeers { // blocks know only when their last span arrived
		if err := r.store.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	g.ahead.Store(int64(3 * time.Minute))
	g.join("c")
	g.exchange("a", "b", "c", "a", "b", "c")
	if held, copied := g.directPeers["c"].store.SpansSince("t", time.Unix(0, 0)), g.copied.Load(); held != traces*spans ||
		int(copied) != traces*spans {
		t.Errorf("the new replica has %d spans after %d copies, want %d of each", held, copied, traces*spans)
	}
}

// The copies of a new replica are new to it, so the others find them in its digests. They will never arrive.
func TestAReplicaWaitsOnlyOnceForTheOldSpansOfANewOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &growingRing{directPeers: directPeers{}, t: t, desc: ring.NewDesc()}
		g.join("a")
		tenants := []string{"t1", "t2", "t3", "t4", "t5"}
		for _, id := range tenants {
			if err := g.directPeers["a"].Push(t.Context(), id, export(trace.ID{1}, 3), g.now(), nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := g.directPeers["a"].store.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(3 * time.Minute)
		g.join("b")
		g.exchange("a")
		time.Sleep(time.Millisecond)
		g.exchange("b")
		time.Sleep(time.Millisecond)
		began := time.Now()
		g.exchange("a")
		if took := time.Since(began); took < arrivalWait || took > 2*arrivalWait {
			t.Errorf("the exchange took %s, want one wait of about %s for all tenants", took, arrivalWait)
		}
		if got, want := int(g.copied.Load()), 3*len(tenants); got != want {
			t.Errorf("got %d copies, want %d", got, want)
		}
	})
}

// A copy of few spans can be slow too. A query that waited for it would lose a second and a half on this replica.
func TestAQueryDoesNotWaitForALongCopy(t *testing.T) {
	g := &growingRing{directPeers: directPeers{}, t: t, desc: ring.NewDesc()}
	g.join("a")
	if err := g.directPeers["a"].Push(t.Context(), "t", export(trace.ID{1}, 1), g.now(), nil); err != nil {
		t.Fatal(err)
	}
	g.join("b")
	b := g.directPeers["b"]
	var during error
	g.fetching = func() {
		g.ahead.Store(int64(2 * longCopy))
		during = b.Confirm(t.Context(), "t", nil)
	}
	g.exchange("b")
	if !errors.Is(during, errCopying) {
		t.Errorf("during the copy: got %v, want %v", during, errCopying)
	}
	if err := b.Confirm(t.Context(), "t", nil); err != nil {
		t.Errorf("after the copy: got %v, want a confirmation", err)
	}
}

func TestAnExchangeOfManyTenantsGivesWayToAQuery(t *testing.T) {
	g := &growingRing{directPeers: directPeers{}, t: t, desc: ring.NewDesc()}
	g.join("a")
	g.join("b")
	g.exchange("b")
	b, tenants := g.directPeers["b"], []string{"t1", "t2", "t3"}
	for _, id := range tenants {
		if err := g.directPeers["a"].Push(t.Context(), id, export(trace.ID{1}, 1), g.now(), nil); err != nil {
			t.Fatal(err)
		}
	}
	g.ahead.Store(int64(2 * flightTime))
	l := b.reachable()[0]
	g.fetching = func() { // a query arrives during the first copy, which is slow
		l.exchanging.waiting.Store(1)
		g.ahead.Add(int64(2 * longCopy))
	}
	err := b.refresh(t.Context(), l, g.now(), flightTime, "")
	if got := b.store.Tenants(); !errors.Is(err, errCopying) || !slices.Equal(got, tenants[:1]) {
		t.Fatalf("got the tenants %v and the error %v, want only the first and %v", got, err, errCopying)
	}
	g.fetching = nil
	l.exchanging.waiting.Store(0)
	err = b.Confirm(t.Context(), "t3", nil)
	if got := b.store.Tenants(); err != nil || !slices.Equal(got, []string{"t1", "t3"}) {
		t.Errorf("after a query of t3: got the tenants %v and the error %v, want t1 and t3", got, err)
	}
	if g.exchange("b"); !slices.Equal(b.store.Tenants(), tenants) {
		t.Errorf("after the next exchange: got the tenants %v, want all", b.store.Tenants())
	}
}
