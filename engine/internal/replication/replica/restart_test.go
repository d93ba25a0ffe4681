package replica

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// restarting is six replicas with real stores, a0 to c1, in the zones a to c. It runs in virtual time.
type restarting struct {
	t         *testing.T
	rng       *rand.Rand
	dir       string
	cfg       ring.Config
	shardSize int
	entries   map[string]ring.Instance // also of those that are not in the ring
	sent      []trace.ID

	mu        sync.Mutex
	desc      *ring.Desc
	ring      *ring.Ring
	processes map[string]*process
}

type process struct {
	*Replica
	metrics *prometheus.Registry
	stop    func()
}

const spansPerTrace = 10

func withRestarting(t *testing.T, zones bool, shardSize int, test func(c *restarting)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &restarting{
			t: t, rng: rand.New(rand.NewPCG(1, 1)), dir: t.TempDir(), shardSize: shardSize, desc: ring.NewDesc(),
			entries: map[string]ring.Instance{}, processes: map[string]*process{},
			cfg: ring.Config{
				ReplicationFactor: 3, ZoneAwareness: zones, HeartbeatTimeout: time.Minute, Strategy: ring.ZoneMajority,
			},
		}
		for _, id := range []string{"a0", "a1", "b0", "b1", "c0", "c1"} {
			c.entries[id] = ring.Instance{ID: id, Addr: id, Zone: id[:1], Tokens: ring.RandomTokens(8, nil, c.rng)}
			c.start(id)
		}
		defer func() {
			for id := range c.entries {
				c.stop(id)
			}
		}()
		c.pass(3 * time.Second)
		test(c)
	})
}

// publish edits the ring, in which all running replicas then have a new heartbeat.
func (c *restarting) publish(edit func(map[string]ring.Instance)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.desc = c.desc.Clone()
	edit(c.desc.Instances)
	for id, i := range c.desc.Instances {
		if c.processes[id] != nil {
			i.Timestamp = time.Now().Unix()
			c.desc.Instances[id] = i
		}
	}
	if c.ring == nil {
		c.ring = ring.New(c.desc, c.cfg)
	}
	c.ring = ring.WithHeartbeats(c.ring, c.desc)
}

func (c *restarting) current() *ring.Ring {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ring
}

func (c *restarting) process(id string) *process {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.processes[id]
}

func (c *restarting) start(id string) {
	log, p := slog.New(slog.DiscardHandler), &process{metrics: prometheus.NewRegistry()}
	store, err := recent.Open(recent.Config{Dir: filepath.Join(c.dir, id)}, log, p.metrics)
	if err != nil {
		c.t.Fatal(err)
	}
	sizes := func() Overrides { return Overrides{ShardSize: func(string) int { return c.shardSize }} }
	cfg := Config{ID: id, Placement: NewPlacement(c.current), Overrides: sizes, BlocksAfter: time.Hour, Now: time.Now}
	p.Replica = New(cfg, store, nil, c, log, nil)
	c.mu.Lock()
	c.processes[id] = p
	c.mu.Unlock()
	entry := c.entries[id]
	entry.RegisteredTimestamp = time.Now().Unix()
	c.publish(func(all map[string]ring.Instance) { all[id] = entry })
	ctx, cancel := context.WithCancel(c.t.Context())
	done := make(chan error)
	go func() { done <- p.Run(ctx) }()
	p.stop = func() {
		if cancel(); <-done != nil {
			c.t.Errorf("%s has stopped with an error", id)
		}
	}
}

func (c *restarting) stop(id string) {
	c.mu.Lock()
	p := c.processes[id]
	delete(c.processes, id)
	c.mu.Unlock()
	if p != nil {
		p.stop()
	}
}

// unregister stops a replica as unregister_on_shutdown does.
func (c *restarting) unregister(id string) {
	c.publish(func(all map[string]ring.Instance) { delete(all, id) })
	c.stop(id)
}

func (c *restarting) pass(d time.Duration) {
	for ; d > 0; d -= time.Second {
		time.Sleep(time.Second) // virtual
		synctest.Wait()
		c.publish(func(map[string]ring.Instance) {})
	}
}

func (c *restarting) shard() *ring.Ring { return c.current().ShuffleShard("t", c.shardSize) }

// push sends new traces to their running owners.
func (c *restarting) push(traces int) {
	shard, parts := c.shard(), map[string][]byte{}
	for range traces {
		var id trace.ID
		binary.BigEndian.PutUint64(id[:], c.rng.Uint64())
		c.sent = append(c.sent, id)
		for _, o := range shard.OwnerIndexes(trace.Token("t", id), ring.Write, nil) {
			parts[shard.Instances()[o].ID] = append(parts[shard.Instances()[o].ID], export(id, spansPerTrace)...)
		}
	}
	for id, otlp := range parts {
		if p := c.process(id); p != nil {
			if err := p.Push(c.t.Context(), "t", otlp, time.Now(), nil); err != nil {
				c.t.Fatal(err)
			}
		}
	}
}

// load sends ten traces in each of some seconds.
func (c *restarting) load(seconds int) {
	for range seconds {
		c.push(10)
		c.pass(time.Second)
	}
}

// fill gives the replicas a block of earlier spans.
func (c *restarting) fill(traces int) {
	c.push(traces)
	c.pass(2 * time.Second)
	for id := range c.entries {
		if err := c.process(id).store.Flush(c.t.Context()); err != nil {
			c.t.Fatal(err)
		}
	}
	c.pass(2 * retention)
}

// work returns how many spans a process has read for comparisons, and how many it has copied.
func (c *restarting) work(id string) (compared, copied int) {
	p := c.process(id)
	families, err := p.metrics.Gather()
	if err != nil {
		c.t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "tempod_recent_compared_spans_total" {
			compared = int(f.GetMetric()[0].GetCounter().GetValue())
		}
	}
	return compared, int(testutil.ToFloat64(p.m.repaired))
}

func (c *restarting) allWork() (compared, copied int) {
	for id := range c.entries {
		if c.process(id) != nil {
			a, b := c.work(id)
			compared, copied = compared+a, copied+b
		}
	}
	return compared, copied
}

func (c *restarting) tokensOf(id string) []ring.TokenRange {
	return ownedBy(id, c.shard())
}

// wantAll checks that a replica holds every span of its tokens.
func (c *restarting) wantAll(id string) {
	c.t.Helper()
	owned, want := ownedBy(id, c.shard()), 0
	wanted := func(x trace.ID) bool { return tokenset.Has(owned, trace.Token("t", x)) }
	for _, x := range c.sent {
		if wanted(x) {
			want += spansPerTrace
		}
	}
	keys, err := c.process(id).store.SpanKeys(c.t.Context(), "t", time.Unix(0, 0), wanted, 0, 1)
	if got := len(setOf(keys)); got != want || err != nil {
		c.t.Errorf("%s: got %d spans of its tokens and the error %v, want %d", id, got, err, want)
	}
}

func serve[Request, Response any](
	ctx context.Context, c *restarting, id string, f func(*Reconciler, context.Context, Request) (Response, error),
	req Request,
) (none Response, _ error) {
	if p := c.process(id); p != nil {
		return f(p.Reconciler, ctx, req)
	}
	return none, errors.New("connection refused")
}

func (c *restarting) Digest(ctx context.Context, id string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	return serve(ctx, c, id, (*Reconciler).Digest, r)
}

func (c *restarting) Keys(ctx context.Context, id string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	return serve(ctx, c, id, (*Reconciler).Keys, r)
}

func (c *restarting) Spans(ctx context.Context, id string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	return serve(ctx, c, id, (*Reconciler).Spans, r)
}

func (c *restarting) Survey(ctx context.Context, id string, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	return serve(ctx, c, id, (*Reconciler).Survey, r)
}

func (c *restarting) Sums(ctx context.Context, id string, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	return serve(ctx, c, id, (*Reconciler).Sums, r)
}

// Each restart takes three seconds. The cluster has 40 times as many earlier spans in the second run as in the first.
func TestTheWorkOfARestartDoesNotGrowWithTheRecentData(t *testing.T) {
	testsize.OnlyLong(t)
	const seconds = 3
	leave := func(c *restarting, id string) {
		c.publish(func(all map[string]ring.Instance) {
			i := all[id]
			i.State = ring.Leaving
			all[id] = i
		})
		c.stop(id)
	}
	for name, x := range map[string]struct {
		stop      func(c *restarting, id string)
		replicas  int
		zones     bool
		shardSize int
	}{
		"unregistered":  {(*restarting).unregister, 1, true, 0},
		"LEAVING":       {leave, 1, true, 0},
		"still ACTIVE":  {(*restarting).stop, 1, true, 0},
		"a whole zone":  {(*restarting).unregister, 2, true, 0},
		"without zones": {(*restarting).unregister, 1, false, 0},
		"with a shard":  {(*restarting).unregister, 1, true, 3},
	} {
		measure := func(traces int) (compared, copied int) {
			withRestarting(t, x.zones, x.shardSize, func(c *restarting) {
				first := c.shard().Instances()[0].ID
				ids := []string{first, "a1"}[:x.replicas]
				c.fill(traces)
				c.load(2)
				for _, id := range ids {
					x.stop(c, id)
				}
				comparedBefore, copiedBefore := c.allWork()
				for _, id := range ids {
					c.load(seconds / len(ids))
					c.start(id)
				}
				c.load(seconds)
				compared, copied = c.allWork()
				compared, copied = compared-comparedBefore, copied-copiedBefore
				for _, id := range ids {
					if err := c.process(id).CaughtUp(); err != nil {
						t.Errorf("%s: %s is not ready: %v", name, id, err)
					}
					c.wantAll(id)
				}
			})
			return compared, copied
		}
		// Spans are sent during the absence and for as long after it. The replica and its stand-in may each copy them,
		// depending on the order of their exchanges. Copying the replica's share would be several times as many.
		const few, many, sent = 50, 2000, 2 * seconds * 10 * spansPerTrace
		small, _ := measure(few)
		compared, copied := measure(many)
		if copied == 0 || copied > 2*sent || compared > 2*small {
			t.Errorf("%s: got %d spans copied and %d compared, want up to twice the %d that were sent meanwhile, and "+
				"twice the %d that are compared with little data", name, copied, compared, sent, small)
		}
	}
}

func TestTheShareOfAnAbsentReplicaIsCopiedWhenItCannotWait(t *testing.T) {
	for name, event := range map[string]func(c *restarting){
		"it stays away": func(c *restarting) { c.pass(time.Minute) },
		"a query insists": func(c *restarting) {
			if err := c.process("a1").Confirm(c.t.Context(), "t", c.tokensOf("a1")); err != nil {
				t.Errorf("a query that insists: got %v, want a confirmation", err)
			}
		},
		"another zone loses a replica": func(c *restarting) { c.unregister("b0") },
		"a replica of another zone is asked to stop": func(c *restarting) {
			c.publish(func(all map[string]ring.Instance) {
				i := all["b0"]
				i.Versions = map[uint64]uint64{ring.MarkStopping: uint64(time.Now().Unix())}
				all["b0"] = i
			})
		},
	} {
		withRestarting(t, true, 0, func(c *restarting) {
			c.load(3)
			own, a1 := c.tokensOf("a1"), c.process("a1")
			c.unregister("a0")
			c.load(3)
			err := a1.confirmFor(c.t.Context(), "t", c.tokensOf("a1"), true)
			declined, _ := errors.AsType[declinedError](err)
			if want := tokenset.Subtract(tokenset.Of(nil), tokenset.Of(own)); fmt.Sprint(declined.tokens) != fmt.Sprint(want) {
				t.Errorf("%s: got %v with the tokens %v, want a decline of %v", name, err, declined.tokens, want)
			}
			if err := a1.confirmFor(c.t.Context(), "t", own, true); err != nil {
				t.Errorf("%s: got %v for its own tokens, want a confirmation", name, err)
			}
			if _, copied := c.work("a1"); copied > 0 || fmt.Sprint(a1.Recovery().Awaits) != "[a0]" {
				t.Errorf("%s: got %d copies and %+v, want none while it awaits a0", name, copied, a1.Recovery())
			}
			event(c)
			c.pass(3 * time.Second)
			c.wantAll("a1")
		})
	}
}

// The note of the progress must not hide that spans are gone.
func TestAReplicaThatHasLostFilesCopiesTheirSpans(t *testing.T) {
	for _, lost := range []string{"wal", "blocks"} {
		withRestarting(t, true, 0, func(c *restarting) {
			c.fill(20)
			c.load(3)
			c.unregister("a0")
			if err := os.RemoveAll(filepath.Join(c.dir, "a0", lost)); err != nil {
				t.Fatal(err)
			}
			c.start("a0")
			c.pass(2 * time.Second)
			c.wantAll("a0")
		})
	}
}

func TestCoveredBlocksOutlastARestart(t *testing.T) {
	withRestarting(t, true, 0, func(c *restarting) {
		c.fill(20)
		covered := func(id string, tokens []ring.TokenRange) (n int) {
			wanted := newScopes(tokenset.Of(tokens))
			return decide(c.process(id).Reconciler, func(core *core, _ time.Time) int {
				for _, x := range core.covered {
					if wanted.suffices(x.scope) {
						n++
					}
				}
				return n
			})
		}
		for _, id := range []string{"a0", "a1"} {
			if err := c.process(id).Confirm(c.t.Context(), "t", c.tokensOf(id)); err != nil {
				t.Fatal(err)
			}
		}
		c.unregister("a0")
		c.pass(time.Second)
		if got := covered("a1", c.tokensOf("a1")); got != 0 {
			t.Errorf("for the tokens that a1 has gained: got %d covered blocks, want none", got)
		}
		c.start("a0")
		c.pass(time.Second)
		for _, id := range []string{"a0", "a1"} {
			if got := covered(id, c.tokensOf(id)); got != 5 {
				t.Errorf("%s: got %d covered blocks, want one of each other replica", id, got)
			}
		}
	})
}
