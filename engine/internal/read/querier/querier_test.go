package querier

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// spans is a source with one trace of n spans named "a".
func spans(t *testing.T, n int) *querytest.Memory {
	t.Helper()
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range n {
		b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1, byte(i)}, Name: []byte("a"), Start: 5e9, End: 6e9})
	}
	var m querytest.MemoryBuilder
	if err := trace.Walk(b.Append(nil), &m); err != nil {
		t.Fatal(err)
	}
	src, err := m.Build()
	if err != nil {
		t.Fatal(err)
	}
	return src
}

// cluster has replicas that answer from sources, fail, or cannot confirm.
type cluster struct {
	plan       func(Excluded) Plan
	sources    map[string]columnar.Source // by address
	errs       map[string]error
	incomplete map[string]string
	own        map[string]string // the block on the disk of a replica
	hang       chan struct{}
	open       func() // called before a block is opened
	reply      func() // called before a replica answers

	mu    sync.Mutex
	asked []string
}

func (c *cluster) Plan(_ *query.Request, excluded Excluded) Plan { return c.plan(excluded) }

func (c *cluster) Open(_ context.Context, _, id string) (columnar.Source, error) {
	if c.open != nil {
		c.open()
	}
	if src := c.sources[id]; src != nil {
		return src, nil
	}
	return nil, errors.New("no such block")
}

func (c *cluster) Query(ctx context.Context, addr string, _ peer.Role, q *query.Request) (*query.Response, error) {
	c.mu.Lock()
	tokens := ""
	if q.Metrics != nil && q.Metrics.Tokens != nil {
		tokens = fmt.Sprint(" ", q.Metrics.Tokens)
	}
	c.asked = append(c.asked, addr+tokens)
	c.mu.Unlock()
	if c.hang != nil {
		<-ctx.Done()
		return nil, status.FromContextError(ctx.Err()).Err()
	}
	if c.reply != nil {
		c.reply()
	}
	if err := c.errs[addr]; err != nil {
		return nil, err
	}
	if why := c.incomplete[addr]; why != "" && q.Confirm {
		return &query.Response{Incomplete: gap.Gap{Text: why}}, nil
	}
	held, own := []columnar.Source{c.sources[addr]}, c.own[addr]
	if !slices.Contains(q.OwnBlocks, own) {
		return executor.NewQuery(q, nil, held).Run(ctx, 1)
	}
	response, err := executor.NewQuery(q, nil, append(held, c.sources[own])).Run(ctx, 1)
	if err == nil {
		response.OwnBlocks = []string{own}
	}
	return response, err
}

func (c *cluster) querier() *Querier {
	return New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: time.Minute}, c, querytest.Blocks(c.Open), c)
}

func searchRequest() query.Request {
	return query.Request{Search: &search.Request{Query: `{ name = "a" }`, Limit: 10, SpanKeys: true}}
}

func matched(t *testing.T, a *query.Response) int {
	t.Helper()
	if len(a.Search.Traces) != 1 || len(a.Search.Traces[0].Sets) != 1 {
		t.Fatalf("traces = %+v", a.Search.Traces)
	}
	return a.Search.Traces[0].Sets[0].Matched
}

func replicaOf(id string) Replica {
	return Replica{ID: id, Addr: id}
}

func always(p Plan) func(Excluded) Plan { return func(Excluded) Plan { return p } }

var (
	errDown       = status.Error(codes.Unavailable, "connection refused")
	errOldRelease = status.Error(codes.FailedPrecondition, "the request needs protocol version 2, this node supports 1")
)

func TestCopiesCountOnce(t *testing.T) {
	c := &cluster{sources: map[string]columnar.Source{"k1": spans(t, 5), "k2": spans(t, 4), "k3": spans(t, 5)},
		plan: always(Plan{Replicas: []Replica{replicaOf("k1"), replicaOf("k2"), replicaOf("k3")}})}
	a, err := c.querier().RunJob(t.Context(), &query.Job{Request: searchRequest(), Recent: true})
	if err != nil || matched(t, a) != 5 || len(a.Missing) != 0 {
		t.Errorf("%v %+v", err, a)
	}
}

// TestCopiesInBlocksCountOnce reads the block first, then the replicas first.
func TestCopiesInBlocksCountOnce(t *testing.T) {
	later := func() { <-time.After(time.Second) }
	for name, c := range map[string]*cluster{"replicas first": {open: later}, "blocks first": {reply: later}} {
		synctest.Test(t, func(t *testing.T) {
			c.sources = map[string]columnar.Source{"b1": spans(t, 3), "k1": spans(t, 5), "k2": spans(t, 4)}
			c.plan = always(withCopies(1, "k1", "k2"))
			a, err := c.querier().RunJob(t.Context(), &query.Job{Request: searchRequest(), Recent: true, Blocks: []string{"b1"}})
			if err != nil || matched(t, a) != 5 {
				t.Errorf("%s: %v %+v", name, err, a)
			}
		})
	}
}

// The querier fetches a new block only if no replica has evaluated it.
func TestOwnBlocksOfReplicas(t *testing.T) {
	for name, tt := range map[string]struct {
		own     map[string]string
		errs    map[string]error
		fetched int
	}{
		"both are on disks":        {map[string]string{"k1": "b1", "k2": "b2"}, nil, 0},
		"one is dropped":           {map[string]string{"k1": "b1"}, nil, 1},
		"a replica is down":        {map[string]string{"k1": "b1", "k2": "b2"}, map[string]error{"k1": errDown}, 1},
		"replicas do not know yet": {nil, nil, 2},
	} {
		var fetched atomic.Int32
		plan := withCopies(2, "k1", "k2")
		c := &cluster{own: tt.own, errs: tt.errs, plan: always(plan), open: func() { fetched.Add(1) }}
		c.sources = map[string]columnar.Source{"k1": spans(t, 1), "k2": spans(t, 2), "b1": spans(t, 3), "b2": spans(t, 7)}
		job := &query.Job{Request: searchRequest(), Recent: true, Blocks: []string{"b1", "b2"}}
		job.OwnBlocks = job.Blocks
		a, err := c.querier().RunJob(t.Context(), job)
		if err != nil || matched(t, a) != 7 || len(a.Missing) > 0 || int(fetched.Load()) != tt.fetched {
			t.Errorf("%s: got %+v, %v after %d blocks, want 7 spans after %d", name, a, err, fetched.Load(), tt.fetched)
		}
	}
}

func TestLocalSpansAndBlocksAreOneEvaluation(t *testing.T) {
	c := &cluster{sources: map[string]columnar.Source{"b1": spans(t, 3)}, plan: always(Plan{Local: []columnar.Source{spans(t, 5)}})}
	a, err := c.querier().RunJob(t.Context(), &query.Job{Request: searchRequest(), Recent: true, Blocks: []string{"b1"}})
	if err != nil || matched(t, a) != 5 { // the same spans, once
		t.Errorf("%v %+v", err, a)
	}
}

func TestFailures(t *testing.T) {
	either, both := withCopies(2, "k1", "k2"), withCopies(1, "k1", "k2")
	two := []Replica{replicaOf("k1"), replicaOf("k2")}
	for _, tt := range []struct {
		name    string
		plan    Plan
		errs    map[string]error
		blocks  []string
		missing string // in the response
		code    codes.Code
	}{
		{"another replica has the spans", either, map[string]error{"k1": errDown}, nil, "", codes.OK},
		{"no other replica has them", both, map[string]error{"k2": errDown}, nil,
			"recent spans of k2: connection refused", codes.OK},
		{"older release", either, map[string]error{"k1": errOldRelease}, nil, "", codes.OK},
		{"older release, no other replica", both, map[string]error{"k2": errOldRelease}, nil,
			"recent spans of k2: the request needs protocol version 2", codes.OK},
		{"missing in the plan", Plan{Replicas: two, Missing: []gap.Gap{{Text: "partition 7"}}}, nil, nil, "partition 7",
			codes.OK},
		{"block gone", Plan{Replicas: two}, nil, []string{"b9"}, "block b9: no such block", codes.OK},
		{"all fail", either, map[string]error{"k1": errDown, "k2": errDown}, nil, "", codes.Unavailable},
		{"invalid request", either, map[string]error{"k1": status.Error(codes.InvalidArgument, "no")}, nil,
			"", codes.InvalidArgument},
		{"over a limit", Plan{Replicas: two}, map[string]error{"k2": status.Error(codes.ResourceExhausted, "too much")}, nil, "", codes.ResourceExhausted},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := &cluster{sources: map[string]columnar.Source{"k1": spans(t, 5), "k2": spans(t, 5)}, errs: tt.errs, plan: always(tt.plan)}
			a, err := c.querier().RunJob(t.Context(), &query.Job{Request: searchRequest(), Recent: true, Blocks: tt.blocks})
			if status.Code(err) != tt.code {
				t.Fatalf("err = %v", err)
			}
			if err != nil {
				return
			}
			if got := strings.Join(gap.Texts(a.Missing), "; "); (tt.missing == "") != (got == "") ||
				!strings.Contains(got, tt.missing) {
				t.Errorf("missing %q, want %q", got, tt.missing)
			}
			if matched(t, a) != 5 {
				t.Errorf("%d spans matched", matched(t, a))
			}
		})
	}
}

// TestCountsComeFromConfirmedReplicas plans again while replicas fail or cannot confirm.
func TestCountsComeFromConfirmedReplicas(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	d := ring.NewDesc()
	for n, id := range []string{"k1", "k2", "k3"} {
		d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Timestamp: now.Unix(), Tokens: []uint32{uint32(n+1) << 29}}
	}
	ingesters := ring.New(d, ring.Config{ReplicationFactor: 3, HeartbeatTimeout: time.Minute})
	none, noPartitions := ring.New(ring.NewDesc(), ring.Config{}), partition.New(&partition.Desc{})
	rings := &Rings{
		Place: func(string) Placement {
			return Placement{Ingesters: ingesters, Shard: ingesters, LiveStores: none, Partitions: noPartitions}
		},
		Sources: func(peer.Role, *query.Request) ([]columnar.Source, bool) { return nil, false }, Now: func() time.Time { return now },
	}
	behind := "still copying spans"
	for _, tt := range []struct {
		name       string
		errs       map[string]error
		incomplete map[string]string
		want       float64
		missing    string
	}{
		{"all are equal", nil, nil, 5, ""},
		{"one confirms", nil, map[string]string{"k1": behind, "k2": behind}, 5, ""},
		{"one is left", map[string]error{"k1": errDown, "k2": errDown}, nil, 5, ""},
		{"one fails, one confirms", map[string]error{"k2": errDown}, map[string]string{"k1": behind}, 5, ""},
		{"none confirms", map[string]error{"k3": errDown}, map[string]string{"k1": behind, "k2": behind}, 2, "may lack some: still copying spans"},
		{"none answers", map[string]error{"k1": errDown, "k2": errDown, "k3": errDown}, nil, 0, "error"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := &cluster{sources: map[string]columnar.Source{"k1": spans(t, 2), "k2": spans(t, 2), "k3": spans(t, 5)}, errs: tt.errs, incomplete: tt.incomplete}
			if tt.incomplete == nil {
				c.sources["k1"], c.sources["k2"] = c.sources["k3"], c.sources["k3"]
			}
			c.plan = func(x Excluded) Plan { return rings.Plan(&query.Request{Metrics: &metrics.Request{}}, x) }
			req := metrics.Request{Query: `{ } | count_over_time()`, Start: 1, End: 20e9, Instant: true}
			a, err := c.querier().RunJob(t.Context(), &query.Job{Request: query.Request{Metrics: &req}, Recent: true})
			if tt.missing == "error" {
				if status.Code(err) != codes.Unknown && err == nil {
					t.Errorf("%+v", a)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(gap.Texts(a.Missing), "; "); (tt.missing == "") != (got == "") ||
				!strings.Contains(got, tt.missing) {
				t.Errorf("missing %q, want %q", got, tt.missing)
			}
			plan, err := metrics.Prepare(req)
			if err != nil {
				t.Fatal(err)
			}
			if s := querytest.Series(t, plan, a.Metrics); len(s) != 1 || s[0].Values[0] != tt.want {
				t.Errorf("series = %+v, want %v spans; asked %v", s, tt.want, c.asked)
			}
		})
	}
}

// TestRecentBlocksAreReadHere when no replica of another process reads them.
func TestRecentBlocksAreReadHere(t *testing.T) {
	req := metrics.Request{Query: `{ } | count_over_time()`, Start: 1, End: 20e9, Instant: true}
	q := query.Request{Metrics: &req, RecentBlocks: []string{"b1"}}
	for _, plan := range []Plan{{}, {Local: []columnar.Source{spans(t, 3)}}, {Replicas: []Replica{replicaOf("k1")}}} {
		c := &cluster{sources: map[string]columnar.Source{"b1": spans(t, 5), "k1": spans(t, 0)}, plan: always(plan)}
		a, err := c.querier().RunJob(t.Context(), &query.Job{Request: q, Recent: true})
		if err != nil || len(a.Missing) != 0 {
			t.Fatalf("%v %+v", err, a)
		}
		p, err := metrics.Prepare(req)
		if err != nil {
			t.Fatal(err)
		}
		if s := querytest.Series(t, p, a.Metrics); len(s) != 1 || s[0].Values[0] != 5 {
			t.Errorf("%+v: %+v", plan, s)
		}
	}
}

// The rings change while a job waits. The recent block has 5 spans, of which replicas may have copies.
func TestTheLastPlanDecidesWhatIsReadHere(t *testing.T) {
	req := metrics.Request{Query: `{ } | count_over_time()`, Start: 1, End: 20e9, Instant: true}
	prepared, err := metrics.Prepare(req)
	if err != nil {
		t.Fatal(err)
	}
	counts := replicaOf("with the block")
	counts.ReadsRecentBlocks = true
	kinds := map[string]Plan{
		"no replica": {}, "a remote replica": {Replicas: []Replica{counts}},
		"a local replica":                {Local: []columnar.Source{spans(t, 3)}},
		"a local replica with new spans": {Local: []columnar.Source{spans(t, 7)}},
	}
	for from, first := range kinds {
		for to, last := range kinds {
			synctest.Test(t, func(t *testing.T) {
				first.Missing = []gap.Gap{{Text: "a replica is starting"}}
				first.IsChanging = true
				plans := []Plan{first, last}
				c := &cluster{sources: map[string]columnar.Source{"b1": spans(t, 5), counts.Addr: spans(t, 5)}}
				c.plan = func(Excluded) (next Plan) {
					next, plans = plans[0], plans[1:]
					return next
				}
				job := &query.Job{Request: query.Request{Metrics: &req, RecentBlocks: []string{"b1"}}, Recent: true}
				a, err := c.querier().RunJob(t.Context(), job)
				if err != nil || len(a.Missing) != 0 {
					t.Fatalf("from %s to %s: got %+v and the error %v, want a complete result", from, to, a, err)
				}
				want := 5.0
				if strings.Contains(to, "new spans") {
					want = 7
				}
				if s := querytest.Series(t, prepared, a.Metrics); len(s) != 1 || s[0].Values[0] != want {
					t.Errorf("from %s to %s: got %+v, want %v spans", from, to, s, want)
				}
			})
		}
	}
}

func TestNoReplicasAndNoBlocks(t *testing.T) {
	id := trace.ID{1}
	for _, q := range []query.Request{searchRequest(), {TraceID: &id}, {Metrics: &metrics.Request{Query: "{} | rate()", Start: 1, End: 2}}, {Tags: &tags.Request{}}, {TagValues: &tags.ValuesRequest{}}} {
		c := &cluster{plan: always(Plan{})}
		a, err := c.querier().RunJob(t.Context(), &query.Job{Request: q, Recent: true})
		if err != nil || a == nil || len(a.Trace) != 0 || len(a.Missing) != 0 {
			t.Errorf("%v %+v", err, a)
		}
	}
}

func TestCancellation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{plan: always(Plan{Replicas: []Replica{replicaOf("k1")}}), hang: make(chan struct{})}
		q := c.querier()
		ctx, cancel := context.WithCancel(t.Context())
		first, second := make(chan error, 1), make(chan error, 1)
		ask := func(into chan error) {
			_, err := q.RunJob(ctx, &query.Job{Request: searchRequest(), Recent: true})
			into <- err
		}
		go ask(first)
		synctest.Wait()
		go ask(second) // waits for its turn
		synctest.Wait()
		if len(c.asked) != 1 {
			t.Errorf("asked %v before its turn", c.asked)
		}
		cancel()
		for _, got := range []chan error{first, second} {
			if err := <-got; !errors.Is(err, context.Canceled) {
				t.Errorf("err = %v", err)
			}
		}
	})
}

func TestSlowReplicaIsLeftOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{plan: always(withCopies(1, "k1")), hang: make(chan struct{}),
			sources: map[string]columnar.Source{"b1": spans(t, 5)}}
		a, err := c.querier().RunJob(t.Context(), &query.Job{Request: searchRequest(), Recent: true, Blocks: []string{"b1"}})
		if err != nil || matched(t, a) != 5 ||
			!strings.Contains(strings.Join(gap.Texts(a.Missing), ""), "recent spans of k1") {
			t.Errorf("%v %+v", err, a)
		}
	})
}

// TestGapNamesUnhealthyReplicas fails one replica, which alone would be tolerated.
func TestGapNamesUnhealthyReplicas(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	d, parts := ring.NewDesc(), &partition.Desc{}
	if _, err := partition.AddPartition(parts, 0, partition.Active, now); err != nil {
		t.Fatal(err)
	}
	for id, age := range map[string]int64{"k1": 0, "k2": 3600, "k3": 0} {
		d.Instances[id] = ring.Instance{
			ID: id, Addr: id, Zone: id, State: ring.Active, Timestamp: now.Unix() - age, Tokens: []uint32{uint32(id[1])},
		}
		partition.AddOwner(parts, id, 0, partition.OwnerActive, now)
	}
	three := ring.New(d, ring.Config{ReplicationFactor: 3, HeartbeatTimeout: time.Minute})
	none := ring.New(ring.NewDesc(), ring.Config{})
	for _, inPartitions := range []bool{false, true} {
		ingesters, liveStores, partitions := three, none, partition.New(&partition.Desc{})
		if inPartitions {
			ingesters, liveStores, partitions = none, three, partition.New(parts)
		}
		rings := &Rings{
			Place: func(string) Placement {
				return Placement{Ingesters: ingesters, Shard: ingesters, LiveStores: liveStores, Partitions: partitions,
					InPartitions: inPartitions, Pushed: true}
			},
			Now:     func() time.Time { return now },
			Sources: func(peer.Role, *query.Request) ([]columnar.Source, bool) { return nil, false },
		}
		for want, errs := range map[string]map[string]error{
			"": nil,
			"recent spans of replicas that are unhealthy or do not respond: k2, k3; see: ringctl status; " +
				"recent spans of k3: connection refused": {
				"k3": errDown,
			},
		} {
			c := &cluster{sources: map[string]columnar.Source{"k1": spans(t, 5), "k3": spans(t, 5)}, errs: errs}
			req := query.Request{Tags: &tags.Request{}}
			c.plan = func(x Excluded) Plan { return rings.Plan(&req, x) }
			a, err := c.querier().RunJob(t.Context(), &query.Job{Request: req, Recent: true})
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(gap.Texts(a.Missing), "; "); got != want {
				t.Errorf("in partitions: %v: got the gaps %q, want %q", inPartitions, got, want)
			}
		}
	}
}
