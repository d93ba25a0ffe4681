package replica

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// uploading is a cluster of replicas with real stores, which upload to one bucket.
type uploading struct {
	t      *testing.T
	bucket *local.Bucket
	peers  directPeers

	mu     sync.Mutex
	ring   *ring.Ring
	metas  []*block.Meta
	opened map[block.ID]bool // in the bucket
}

func newUploading(t *testing.T, rng *rand.Rand, ids ...string) *uploading {
	t.Helper()
	b, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c := &uploading{t: t, bucket: b, peers: directPeers{}, opened: map[block.ID]bool{}}
	c.deal(rng, ids)
	for _, id := range ids {
		store, err := recent.Open(recent.Config{
			Dir: t.TempDir(), MaxAge: time.Duration(3+rng.IntN(4)) * time.Second,
			HoldBack: time.Second, KeepLocal: 12 * time.Second,
			Upload: func(ctx context.Context, _, dir string, m *block.Meta) error {
				return c.add(m, block.Upload(ctx, b, dir, m))
			},
		}, slog.New(slog.DiscardHandler), nil)
		if err != nil {
			t.Fatal(err)
		}
		cfg := Config{ID: id, Placement: NewPlacement(c.current), BlocksAfter: time.Minute, Threads: 1, Now: time.Now}
		c.peers[id] = New(cfg, store, querytest.Blocks(ownFirst{c, id}.Open), c.peers, slog.New(slog.DiscardHandler), nil)
	}
	c.peers.run(t)
	return c
}

// deal gives the replicas new tokens.
func (c *uploading) deal(rng *rand.Rand, ids []string) {
	d := ring.NewDesc()
	for _, id := range ids {
		d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Tokens: ring.RandomTokens(2, nil, rng)}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ring = ring.New(d, ring.Config{ReplicationFactor: 3})
}

func (c *uploading) current() *ring.Ring {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ring
}

// add lists a block unless its upload has failed.
func (c *uploading) add(m *block.Meta, err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		c.metas = append(c.metas, m)
	}
	return err
}

func (c *uploading) visible() []*block.Meta {
	c.mu.Lock()
	defer c.mu.Unlock()
	return catalog.Visible(c.metas)
}

// ownFirst opens blocks as the process of a replica does.
type ownFirst struct {
	c  *uploading
	id string
}

func (o ownFirst) Open(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	if own := o.c.peers[o.id].OwnBlock(tenantID, id); own != nil {
		return own, nil
	}
	o.c.mu.Lock()
	o.c.opened[id] = true
	o.c.mu.Unlock()
	return block.Open(ctx, o.c.bucket, tenantID, id, block.OpenOptions{})
}

// push sends a trace to its owners, except the one with an index.
func (c *uploading) push(id trace.ID, otlp []byte, except int) {
	token := trace.Token("t", id)
	for keys, owners := range c.current().Ranges(ring.Write) {
		for n, to := range owners {
			if n != except && keys.First <= token && token <= keys.Last {
				if err := c.peers[to.ID].Push(c.t.Context(), "t", otlp, time.Now(), nil); err != nil {
					c.t.Fatal(err)
				}
			}
		}
	}
}

// merge merges blocks in the process of a replica.
func (c *uploading) merge(on *Replica, inputs []*block.Meta) {
	job, dir := compactor.Job{Tenant: "t", Inputs: inputs}, c.t.TempDir()
	for _, m := range inputs {
		job.Replaces = append(append(job.Replaces, m.ID), m.Replaces...)
	}
	ownDirs := func(tenantID, id string) []string { return []string{on.store.BlockDir(tenantID, id)} }
	m, err := compactor.MergeWithOwn(c.t.Context(), c.bucket, job, dir, ownDirs)
	if err == nil {
		err = c.add(m, compactor.Publish(c.t.Context(), c.bucket, filepath.Join(dir, "t", m.ID), m, time.Now()))
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// count returns what a replica counts of the tokens that it owns, or false if it does not confirm.
func (c *uploading) count(r *Replica, text string) (int, bool) {
	now := time.Now().UnixNano()
	req := metrics.Request{Query: text, Start: now - int64(time.Hour), End: now + int64(time.Hour), Instant: true}
	req.Tenant, req.Tokens = "t", []ring.TokenRange{}
	req.Tokens = append(req.Tokens, ownedBy(r.cfg.ID, c.current())...)
	q := &query.Request{Tenant: "t", Metrics: &req, Confirm: true, Inputs: map[string][]string{}}
	for _, m := range c.visible() {
		q.RecentBlocks, q.Inputs[m.ID] = append(q.RecentBlocks, m.ID), m.Replaces
		q.ExcludedBlocks = append(append(q.ExcludedBlocks, m.ID), m.Replaces...)
		if m.Level == 0 {
			q.Inputs[m.ID] = []string{m.ID}
		}
	}
	response, err := r.Query(c.t.Context(), q)
	if err != nil || len(response.Missing) > 0 {
		c.t.Fatalf("%s: got %+v and the error %v, want a result", r.cfg.ID, response, err)
	}
	if response.Incomplete.Text != "" {
		return 0, false
	}
	plan, err := metrics.Prepare(req)
	if err != nil {
		c.t.Fatal(err)
	}
	sum := 0.0
	for _, s := range querytest.Series(c.t, plan, response.Metrics) {
		sum += s.Values[0]
	}
	return int(sum), true
}

// Counts are exact whichever blocks a replica leaves out: with missed and repeated exports, merges of any blocks, own
// blocks that expire, and tokens that move.
func TestOwnBlocksCountLikeTheListedOnes(t *testing.T) {
	testsize.OnlyLong(t)
	spared := 0.0
	for seed := range uint64(testsize.Pick(3, 30)) {
		synctest.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 3))
			ids := []string{"a", "b", "c", "d"}[:3+seed%2]
			c := newUploading(t, rng, ids...)
			var traces []trace.ID
			var exports [][]byte
			for step := range 60 {
				time.Sleep(700 * time.Millisecond) // virtual
				traces = append(traces, trace.ID{byte(step), byte(seed), 1})
				exports = append(exports, export(traces[step], 2))
				c.push(traces[step], exports[step], rng.IntN(6))
				r, listed := c.peers[ids[rng.IntN(len(ids))]], c.visible()
				switch again := rng.IntN(len(traces)); rng.IntN(16) {
				case 0, 1:
					c.push(traces[again], exports[again], rng.IntN(6))
				case 2, 3, 4:
					if listed = slices.DeleteFunc(listed, func(*block.Meta) bool { return rng.IntN(3) == 0 }); len(listed) > 1 {
						c.merge(r, listed[:min(len(listed), 2+rng.IntN(5))])
					}
				case 5:
					if step > 20 && seed%2 == 1 {
						c.deal(rng, ids)
					}
				}
				owned, want := ownedBy(r.cfg.ID, c.current()), 0
				for _, id := range traces {
					if tokenset.Has(owned, trace.Token("t", id)) {
						want += 2
					}
				}
				text := []string{"{ } | count_over_time()", "{ nestedSetParent < 0 } | count_over_time()"}[step%2]
				if got, confirmed := c.count(r, text); confirmed && got != want {
					t.Fatalf("seed %d, step %d: %s counts %d spans for %s, want %d", seed, step, r.cfg.ID, got, text, want)
				}
			}
			for _, r := range c.peers {
				spared += testutil.ToFloat64(r.m.spared)
			}
		})
	}
	if spared < 100 {
		t.Errorf("got %v blocks that were left out, want at least 100", spared)
	}
}

// While the replicas agree, a query reads nothing from the bucket, before and after merges.
func TestRefreshReadsOnlyOwnBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newUploading(t, rand.New(rand.NewPCG(1, 1)), "a", "b", "c")
		expect := func(when string, spans int) {
			t.Helper()
			got, confirmed := c.count(c.peers["a"], "{ } | count_over_time()")
			if !confirmed || got != spans || len(c.opened) > 0 {
				t.Fatalf("%s: got %d spans (confirmed: %v) and reads of %v, want %d and none",
					when, got, confirmed, c.opened, spans)
			}
		}
		for n := range byte(2) {
			c.push(trace.ID{n, 1}, export(trace.ID{n, 1}, 3), -1)
			time.Sleep(2 * time.Second) // virtual
			for _, r := range c.peers {
				if err := r.store.Flush(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			expect("after the uploads", 3+3*int(n))
			c.merge(c.peers["b"], c.visible())
			expect("after a merge", 3+3*int(n))
		}
	})
}

// The bucket loses the block of a replica, which drops its own copy later. The blocks of the others have the spans too.
func TestCoveredBlocksMakeUpForALostOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newUploading(t, rand.New(rand.NewPCG(1, 1)), "a", "b", "c")
		a := c.peers["a"]
		expect := func(when string, wantReads bool) {
			t.Helper()
			got, confirmed := c.count(a, "{ } | count_over_time()")
			if !confirmed || got != 3 || (len(c.opened) > 1) != wantReads {
				t.Fatalf("%s: got %d spans (confirmed: %v) and reads of %v, want 3 (with the blocks of the others: %v)",
					when, got, confirmed, c.opened, wantReads)
			}
		}
		c.push(trace.ID{1, 1}, export(trace.ID{1, 1}, 3), -1)
		time.Sleep(2 * time.Second) // virtual
		for _, r := range c.peers {
			if err := r.store.Flush(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		expect("after the uploads", false)
		own := a.store.UploadedBlocks()[0].ID
		time.Sleep(30 * time.Second) // virtual
		expect("without the copy on the disk", false)

		c.mu.Lock()
		c.metas = slices.DeleteFunc(c.metas, func(m *block.Meta) bool { return m.ID == own })
		c.mu.Unlock()
		expect("without the block in the bucket", true)

		next := newReconciler(a.cfg, a.store, c.peers, slog.New(slog.DiscardHandler), nil)
		defer next.end()
		if got := next.core.uploads.sorted(); len(got) != 1 || got[0].ID != own {
			t.Errorf("got the uploads %v for the next process, want %s", got, own)
		}
	})
}

// A replica stands in for another one that has just left. It has had no count before, and must still know that it need
// not read the blocks of the absent replica.
func TestAReplicaWithoutCountsCoversTheBlocksOfLargeTenants(t *testing.T) {
	testsize.NotShort(t)
	synctest.Test(t, func(t *testing.T) {
		c := newUploading(t, rand.New(rand.NewPCG(1, 1)), "a", "b", "c")
		time.Sleep(coverPeriod - 5*time.Second) // virtual
		for n := range byte(coverFrom / 256) {
			c.push(trace.ID{n, 1}, export(trace.ID{n, 1}, 256), -1)
		}
		time.Sleep(2 * time.Second)
		for _, r := range c.peers {
			if err := r.store.Flush(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(4 * time.Second)
		var ids []block.ID
		for _, m := range c.visible() {
			ids = append(ids, m.ID)
		}
		a := c.peers["a"]
		got := decide(a.Reconciler, func(c *core, _ time.Time) []block.ID {
			return c.uncovered("t", ids, newScopes(c.share.tokens))
		})
		if len(ids) != 3 || len(got) != 1 || a.store.Block("t", got[0]) == nil {
			t.Errorf("got %v as the blocks to read of %v, want only the replica's own one of three", got, ids)
		}
	})
}

// cleaned knows a deleted trace that the blocks in the bucket no longer have.
type cleaned struct {
	ownFirst
	id trace.ID
}

func (c cleaned) Deleted(context.Context, string, string) (func(source string) []trace.ID, error) {
	return func(source string) []trace.ID {
		if slices.ContainsFunc(c.c.visible(), func(m *block.Meta) bool { return m.ID == source }) {
			return nil
		}
		return []trace.ID{c.id}
	}, nil
}

// A trace that was deleted before the upload of its block is still in the replica's copy.
func TestOwnBlocksShowNoDeletedTrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, id := newUploading(t, rand.New(rand.NewPCG(1, 1)), "a"), trace.ID{1}
		r := c.peers["a"]
		blocks := cleaned{ownFirst{c, "a"}, id}
		r.blocks = querytest.DeletingBlocks{Blocks: blocks.Open, List: blocks.Deleted}
		if err := r.Push(t.Context(), "t", export(id, 1), time.Now(), nil); err != nil {
			t.Fatal(err)
		}
		if err := r.store.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, listed := range [][]string{nil, {c.visible()[0].ID}} {
			for deletions, want := range map[string]bool{"": true, "1": false} {
				q := &query.Request{Tenant: "t", TraceID: &id, Deletions: deletions, ExcludedBlocks: listed, OwnBlocks: listed}
				response, err := r.Query(t.Context(), q)
				if err != nil || (len(response.Trace) > 0) != want || !slices.Equal(response.OwnBlocks, listed) {
					t.Errorf("deletions %q, listed %v: got %+v, %v; want the trace: %v", deletions, listed, response, err, want)
				}
			}
		}
	})
}
