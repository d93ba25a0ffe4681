package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/peer/peerpb"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/metrics"
	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/trace"
)

// crowd is a cluster with many tenants in virtual time. Only the tenant "t" has spans.
type crowd struct {
	t          *testing.T
	dir        string
	began      time.Time
	ring       atomic.Pointer[ring.Ring]
	shards     atomic.Uint64
	viewTime   atomic.Int64
	oldRelease atomic.Bool
	replicas   sync.Map // *Replica by id
	uploaded   sync.Map // time.Duration since began, by id
	stops      map[string]func()
}

// newCrowd starts the replicas a and b, and gives both a span once their start has ceased to count as a change.
func newCrowd(t *testing.T) *crowd {
	c := &crowd{t: t, dir: t.TempDir(), began: time.Now().Add(2 * time.Minute), stops: map[string]func(){}}
	c.setRing("a", "b")
	c.start("a")
	c.start("b")
	c.runUntil(0)
	for _, id := range []string{"a", "b"} {
		if err := c.replica(id).Push(t.Context(), "t", export(trace.ID{1}, 1), time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func (c *crowd) setRing(ids ...string) {
	d := ring.NewDesc()
	for n, id := range ids {
		d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Tokens: []uint32{uint32(n) << 28}}
	}
	c.ring.Store(ring.New(d, ring.Config{ReplicationFactor: 3}))
}

func (c *crowd) start(id string) {
	log := slog.New(slog.DiscardHandler)
	store, err := recent.Open(recent.Config{
		Dir: filepath.Join(c.dir, id), MaxSmallAge: 30 * time.Minute, Tick: 10 * time.Second,
		Upload: func(context.Context, string, string, *block.Meta) error {
			c.uploaded.LoadOrStore(id, time.Since(c.began))
			return nil
		},
	}, log, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	r := New(Config{
		ID: id, Placement: NewPlacement(c.ring.Load, nil), Shards: func() uint64 { return c.shards.Load() + 1 },
		BlocksAfter: 11 * time.Minute, Threads: 1, Now: time.Now, ViewTime: c.viewTime.Load,
	}, store, nil, c, log, nil)
	c.replicas.Store(id, r)
	ctx, cancel := context.WithCancel(c.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { _ = r.Run(ctx) })
	c.stops[id] = func() { c.replicas.Delete(id); cancel(); wg.Wait() }
	c.t.Cleanup(c.stops[id])
}

func (c *crowd) replica(id string) *Replica {
	v, _ := c.replicas.Load(id)
	r, _ := v.(*Replica)
	return r
}

// runUntil lets time pass. Empty exports keep the other tenants known, without the cost of their blocks.
func (c *crowd) runUntil(age time.Duration) {
	for time.Since(c.began) < age {
		for _, v := range c.replicas.Range {
			for i := range 100 {
				_ = v.(*Replica).store.Push(c.t.Context(), fmt.Sprint("other", i), nil)
			}
		}
		time.Sleep(10 * time.Second)
		synctest.Wait()
	}
}

// reportsWait reports whether a replica marks its count with [gap.Waited].
func (c *crowd) reportsWait(id string, waits query.Waits) bool {
	req := metrics.Request{Query: "{ } | count_over_time()", Start: 1, End: time.Now().UnixNano(), Instant: true}
	response, err := c.replica(id).Query(c.t.Context(), &query.Request{Tenant: "t", Metrics: &req, Waits: waits})
	if err != nil {
		c.t.Fatal(err)
	}
	return len(response.Lacks) == 1 && response.Lacks[0].Code == gap.Waited
}

func (c *crowd) Digest(ctx context.Context, id string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	if c.replica(id) == nil {
		return nil, errors.New("connection refused")
	}
	reply, err := c.replica(id).Digest(ctx, r)
	reply.KnowsWaits = reply.KnowsWaits && !c.oldRelease.Load()
	return reply, err
}

func (c *crowd) Keys(ctx context.Context, id string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	return c.replica(id).Keys(ctx, r)
}

func (c *crowd) Spans(ctx context.Context, id string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	return c.replica(id).Spans(ctx, r)
}

// Each event happens when the span has waited for 12 minutes, so its block is due at the check after 15.
func TestSpansWaitOnlyInACalmCluster(t *testing.T) {
	for name, event := range map[string]func(c *crowd){
		"nothing":               nil,
		"a replica is down":     func(c *crowd) { c.stops["b"]() },
		"a replica has left":    func(c *crowd) { c.stops["b"](); c.setRing("a") },
		"a replica has joined":  func(c *crowd) { c.setRing("a", "b", "c"); c.start("c") },
		"a disk is lost":        func(c *crowd) { c.stops["b"](); c.dir = c.t.TempDir(); c.start("b") },
		"a partition changes":   func(c *crowd) { c.viewTime.Store(time.Now().Unix()) },
		"the shard changes":     func(c *crowd) { c.shards.Add(1) },
		"an old replica":        func(c *crowd) { c.oldRelease.Store(true) },
		"an old query-frontend": func(c *crowd) { c.reportsWait("a", query.WaitsUnknown) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, want := newCrowd(t), 30*time.Minute
				c.runUntil(12 * time.Minute)
				if event != nil {
					event(c)
					want = 15 * time.Minute
				}
				c.runUntil(want)
				if got, _ := c.uploaded.Load("a"); got != want {
					t.Errorf("got a block after %v, want one after %v", got, want)
				}
			})
		})
	}
}

func TestSpansThatHaveWaitedAreReported(t *testing.T) {
	restart := func(c *crowd, meanwhile func()) {
		c.stops["a"]()
		c.stops["b"]()
		meanwhile()
		c.start("a")
	}
	for name, event := range map[string]func(c *crowd){
		"where they arrived": func(*crowd) {},
		"after a restart":    func(c *crowd) { restart(c, func() {}) },
		"with a damaged file": func(c *crowd) {
			restart(c, func() { _ = os.Truncate(filepath.Join(c.dir, "a", "waited"), 9) })
		},
		"as copies": func(c *crowd) { c.stops["a"](); c.dir = c.t.TempDir(); c.start("a") },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCrowd(t)
				c.runUntil(4 * time.Minute)
				if c.reportsWait("a", query.WaitsUncovered) {
					t.Error("got a gap before the spans have waited, want none")
				}
				c.runUntil(21 * time.Minute)
				event(c)
				c.runUntil(22 * time.Minute)
				for waits, want := range map[query.Waits]bool{query.WaitsUncovered: true, query.WaitsCovered: false} {
					if got := c.reportsWait("a", waits); got != want {
						t.Errorf("a request with Waits %d: got a gap: %t, want %t", waits, got, want)
					}
				}
			})
		})
	}
}
