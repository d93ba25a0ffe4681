package replica_test

import (
	"context"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// splitPlaces are the live-stores of three partitions, and a recent block.
var splitPlaces = []string{"live-0", "live-1", "live-2", "block"}

// splitCluster has the spans of each trace in any of the places, some of them twice.
type splitCluster struct {
	rng      *rand.Rand
	builders [4]querytest.MemoryBuilder
	ofTrace  []int // the places of the trace that is being scattered
	sources  map[string]columnar.Source
	rings    querier.Rings
}

func (c *splitCluster) Resource(g *trace.Group) (err error) {
	for i := 0; i < len(c.builders) && err == nil; i++ {
		err = c.builders[i].Resource(g)
	}
	return err
}

func (c *splitCluster) Scope(g *trace.Group) (err error) {
	for i := 0; i < len(c.builders) && err == nil; i++ {
		err = c.builders[i].Scope(g)
	}
	return err
}

func (c *splitCluster) Span(raw []byte) error {
	places := c.rng.Perm(len(c.ofTrace))[:min(len(c.ofTrace), 1+c.rng.Intn(6)/5)]
	for _, n := range places {
		if err := c.builders[c.ofTrace[n]].Span(raw); err != nil {
			return err
		}
	}
	return nil
}

func (c *splitCluster) Open(_ context.Context, _, id string) (columnar.Source, error) {
	return c.sources[id], nil
}

func (c *splitCluster) Query(ctx context.Context, addr string, _ peer.Role, q *query.Request) (*query.Response, error) {
	return replica.Evaluate(ctx, q, []columnar.Source{c.sources[addr]}, q.RecentBlocks, querytest.Blocks(c.Open), 1)
}

func newSplitCluster(t *testing.T, seed int64) *splitCluster {
	c := &splitCluster{rng: rand.New(rand.NewSource(seed)), sources: map[string]columnar.Source{}}
	for _, otlp := range querytest.Random(seed, 40) {
		c.ofTrace = c.rng.Perm(len(splitPlaces))[:1+c.rng.Intn(3)]
		if err := trace.Walk(otlp, c); err != nil {
			t.Fatal(err)
		}
	}
	for i, name := range splitPlaces {
		source, err := c.builders[i].Build()
		if err != nil {
			t.Fatal(err)
		}
		c.sources[name] = source
	}
	now, instances, partitions := time.Now(), ring.NewDesc(), partition.NewDesc()
	for id, state := range []partition.State{partition.Inactive, partition.Active, partition.Active} {
		name, since := splitPlaces[id], now.Add(-time.Duration(id)*time.Minute)
		if seed%3 == 1 { // the ring shows no move, as after a change of the tenant's shard
			state, since = partition.Active, now.Add(-24*time.Hour)
		}
		instances.Instances[name] = ring.Instance{ID: name, Addr: name, State: ring.Active, Timestamp: now.Unix()}
		if _, err := partition.AddPartition(partitions, int32(id), state, since); err != nil {
			t.Fatal(err)
		}
		partition.AddOwner(partitions, name, int32(id), partition.OwnerActive, now)
	}
	liveStores := ring.New(instances, ring.Config{ReplicationFactor: 1, HeartbeatTimeout: time.Minute})
	none, owned := ring.New(ring.NewDesc(), ring.Config{}), partition.New(partitions)
	c.rings = querier.Rings{
		Place: func(string) querier.Placement {
			return querier.Placement{Ingesters: none, Shard: none, LiveStores: liveStores, Partitions: owned,
				InPartitions: true, ShardSize: int(seed % 2)}
		},
		Lookback: time.Hour, Now: func() time.Time { return now },
	}
	return c
}

// run returns the response of the cluster, and that of one evaluation over all places.
func (c *splitCluster) run(t *testing.T, req query.Request) (got, want *query.Response) {
	var all []columnar.Source
	for _, name := range splitPlaces {
		all = append(all, c.sources[name])
	}
	want, err := executor.NewQuery(&req, nil, all).Run(t.Context(), 1)
	if err != nil {
		return nil, nil // not supported
	}
	req.RecentBlocks = []string{"block"}
	q := querier.New(querier.Config{Threads: 1, Concurrent: 1, ReplicaTimeout: time.Minute}, &c.rings,
		querytest.Blocks(c.Open), c)
	got, err = q.RunJob(t.Context(), &query.Job{Request: req, Recent: true})
	if err != nil {
		t.Fatal(err)
	}
	return got, want
}

func wholeSearch(text string) query.Request {
	return query.Request{Tenant: simTenant, WholeTraces: true,
		Search: &search.Request{Query: text, Limit: 1000, SpansPerSet: 1000, Tenant: simTenant}}
}

func matches(r *search.Result) string {
	var lines []string
	for _, t := range r.Traces {
		for _, set := range t.Sets {
			lines = append(lines, fmt.Sprint(t.ID, set.Attrs, set.Matched, len(set.Spans)))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func TestSplitTracesAreEvaluatedWhole(t *testing.T) {
	hits := 0
	for seed := range int64(testsize.Pick(6, 30)) {
		c := newSplitCluster(t, seed)
		for range 25 {
			text := querytest.RandomQuery(c.rng)
			got, want := c.run(t, wholeSearch(text))
			if want == nil {
				continue
			}
			if len(got.Gaps()) > 0 || matches(got.Search) != matches(want.Search) {
				t.Fatalf("seed %d: %s: got the gaps %v and\n%s\nwant\n%s",
					seed, text, gap.Texts(got.Gaps()), matches(got.Search), matches(want.Search))
			}
			hits += len(want.Search.Traces)
		}
	}
	if hits < 200 {
		t.Errorf("the queries found %d traces, want at least 200", hits)
	}
}

func TestSplitTracesCountOnce(t *testing.T) {
	for seed := range int64(6) {
		c := newSplitCluster(t, seed)
		for _, filter := range []string{"{}", "{} > {}", "{} !> {}", "{ nestedSetParent < 0 }"} {
			m := metrics.Request{Query: filter + " | count_over_time()", Instant: true, Tenant: simTenant,
				Start: querytest.Epoch - int64(time.Hour), End: querytest.Epoch + int64(time.Hour)}
			plan, err := metrics.Prepare(m)
			if err != nil {
				t.Fatal(err)
			}
			got, want := c.run(t,
				query.Request{Tenant: simTenant, Metrics: &m, WholeTraces: query.NeedsWholeTraces(m.Query)})
			count := func(r *query.Response) float64 { return querytest.Series(t, plan, r.Metrics)[0].Values[0] }
			if len(got.Gaps()) > 0 || count(got) != count(want) || count(want) == 0 {
				t.Errorf("seed %d: %s: got %v and the gaps %v, want %v",
					seed, filter, count(got), gap.Texts(got.Gaps()), count(want))
			}
		}
	}
}
