package frontend

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"math/rand"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const (
	replicas       = 3
	oldBlocks      = 12
	boundaryBlocks = 5
	recentBlocks   = 4
	recentAge      = time.Hour
)

// scattered is a cluster whose traces are partly in the recent data of replicas and partly in blocks. Each replica also has
// copies of the recent data of its neighbour.
type scattered struct {
	heads  [replicas]*querytest.Memory
	blocks map[string]*querytest.Memory
	list   []Block
	local  bool // the querier runs in the process of the only replica
	down   string
	empty  string         // a replica that lost its spans, so it cannot confirm that it has all
	rings  *querier.Rings // plans queries; nil: Plan does

	queriers int
	cached   bool // jobs are divided for a cache of results

	// stored and held replace blocks and heads; see [timeline].
	stored    map[string]columnar.Source
	held      [replicas]atomic.Pointer[columnar.Source]
	summaries []string         // are offered, but cannot be opened
	metas     []*block.Meta    // replace list
	beforeJob func(*query.Job) // may change a job on its way
}

func (s *scattered) Overlapping(_ string, start, end int64) (list []Block, missing []string) {
	if s.metas == nil {
		return s.list, nil
	}
	for _, whole := range s.metas {
		if m := whole.Within(start, end); m != nil {
			list = append(list, Block{
				ID: m.ID, Start: m.Start.UnixNano(), End: m.End.UnixNano(), Received: m.Received.UnixNano(), Bytes: m.DataBytes,
			})
		}
	}
	slices.SortFunc(list, func(a, b Block) int { return cmp.Compare(b.End, a.End) })
	return list, nil
}

func (s *scattered) Healthy() []string { return []string{"q1", "q2", "q3"}[:s.queriers] }

func (s *scattered) Open(_ context.Context, _, id string) (columnar.Source, error) {
	if b := s.blocks[id]; b != nil {
		return b, nil
	}
	if b := s.stored[id]; b != nil {
		return b, nil
	}
	return nil, errors.New("no such block")
}

func (s *scattered) head(replica int) columnar.Source {
	if held := s.held[replica].Load(); held != nil {
		return *held
	}
	return s.heads[replica]
}

func tokensOf(replica int) ring.TokenRange {
	const each = math.MaxUint32/replicas + 1
	return ring.TokenRange{First: uint32(replica * each), Last: uint32(min((replica+1)*each-1, math.MaxUint32))}
}

func (s *scattered) Plan(q *query.Request, excluded querier.Excluded) querier.Plan {
	if s.local {
		return querier.Plan{Local: []columnar.Source{s.head(0), s.head(1), s.head(2)}}
	}
	if s.rings != nil {
		return s.rings.Plan(q, excluded)
	}
	var p querier.Plan
	for k := range replicas {
		one := querier.Replica{ID: fmt.Sprint(k), Addr: fmt.Sprint(k), ReadsRecentBlocks: true}
		if excluded[querier.ReplicaKey{ID: one.ID}].Failed {
			p.AddGaps(gap.Gap{Text: "recent spans of " + one.ID})
			continue
		}
		if q.CountOnce() {
			one.Tokens = []ring.TokenRange{tokensOf(k)}
		}
		p.Replicas = append(p.Replicas, one)
	}
	return p
}

func (s *scattered) Query(ctx context.Context, addr string, _ peer.Role, q *query.Request) (*query.Response, error) {
	if addr == s.down {
		return nil, status.Error(codes.Unavailable, "connection refused")
	}
	if addr == s.empty && q.Confirm {
		response := q.EmptyResponse()
		response.Incomplete = gap.Gap{Text: "it is still copying spans"}
		return response, nil
	}
	held := []columnar.Source{s.head(int(addr[0] - '0'))}
	response, err := executor.RunRecent(ctx, q, held, querytest.Blocks(s.Open), 2)
	if err == nil {
		response.Late = executor.LateInRecentData(ctx, q, held)
	}
	return response, err
}

func (s *scattered) RunJob(ctx context.Context, _ string, p *query.Job) (*query.Response, error) {
	if s.beforeJob != nil {
		p = new(*p)
		s.beforeJob(p)
	}
	cfg := querier.Config{Threads: 2, Concurrent: 4, ReplicaTimeout: time.Minute}
	return querier.New(cfg, s, querytest.Blocks(s.Open), s).RunJob(ctx, p)
}

func (s *scattered) frontend() *Frontend {
	now := time.Unix(0, querytest.Epoch)
	cfg := Config{Timeout: time.Minute, Replicated: true, RecentAge: recentAge, DefaultLimit: 20, MaxLimit: 100, CachedJobs: s.cached}
	cfg.OwnAge, cfg.Summaries = recentAge/2, func(string) []string { return s.summaries }
	return New(cfg, s, s, s, func() time.Time { return now }, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
}

// scatter distributes the spans of each trace over adjacent places.
func scatter(t *testing.T, r *rand.Rand, otlp [][]byte) *scattered {
	t.Helper()
	return scatterTraces(t, r, otlp, false)
}

// scatterTraces is scatter. With continued, traces also begin in any old block and continue in any recent place.
func scatterTraces(t *testing.T, r *rand.Rand, otlp [][]byte, continued bool) *scattered {
	t.Helper()
	var heads [replicas]querytest.MemoryBuilder
	var blocks [oldBlocks + boundaryBlocks + recentBlocks]querytest.MemoryBuilder
	for _, m := range otlp {
		d := &scatterer{r: r, heads: &heads, blocks: blocks[:]}
		one := func(first, n int) int { return first + r.Intn(n) }
		old, edge, late, head := one(0, oldBlocks), one(oldBlocks, boundaryBlocks), one(oldBlocks+boundaryBlocks, recentBlocks), len(blocks)
		all := [][]int{{old}, {old, one(0, oldBlocks)}, {old, edge}, {edge}, {edge, late}, {late}, {late, one(oldBlocks+boundaryBlocks, recentBlocks), head}, {edge, late, head}, {head}}
		if continued {
			all = append(all, []int{old, head}, []int{edge, head}, []int{old, late}, []int{old, edge, late, head})
		}
		d.places = all[r.Intn(len(all))]
		if err := trace.Walk(m, d); err != nil {
			t.Fatal(err)
		}
	}
	s := &scattered{blocks: map[string]*querytest.Memory{}, queriers: 1 + 2*r.Intn(2)}
	for k := range heads {
		s.heads[k] = built(t, &heads[k])
	}
	now := querytest.Epoch
	for i := len(blocks) - 1; i >= 0; i-- {
		end := now - int64(recentAge)*5
		switch {
		case i >= oldBlocks+boundaryBlocks:
			end = now - int64(recentAge)/2
		case i >= oldBlocks:
			end = now - int64(recentAge)*int64(3+r.Intn(4))/2 // next to a recent block that was merged, if older than twice the age
		}
		id := fmt.Sprint("b", i)
		s.blocks[id] = built(t, &blocks[i])
		b := Block{ID: id, Start: 1, End: end, Bytes: 1}
		if r.Intn(2) == 0 { // its spans arrived late
			b.End, b.Received = 2, end
		}
		s.list = append(s.list, b)
	}
	return s
}

func built(t *testing.T, b *querytest.MemoryBuilder) *querytest.Memory {
	t.Helper()
	m, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// scatterer distributes the spans of a trace over places: the index of a block, or len(blocks) for the recent data.
type scatterer struct {
	r      *rand.Rand
	heads  *[replicas]querytest.MemoryBuilder
	blocks []querytest.MemoryBuilder
	places []int
	spans  int
}

func (d *scatterer) Resource(g *trace.Group) error {
	return d.each(func(b *querytest.MemoryBuilder) error { return b.Resource(g) })
}

func (d *scatterer) Scope(g *trace.Group) error {
	return d.each(func(b *querytest.MemoryBuilder) error { return b.Scope(g) })
}

func (d *scatterer) each(f func(b *querytest.MemoryBuilder) error) error {
	for i := range d.heads {
		if err := f(&d.heads[i]); err != nil {
			return err
		}
	}
	for i := range d.blocks {
		if err := f(&d.blocks[i]); err != nil {
			return err
		}
	}
	return nil
}

func (d *scatterer) Span(raw []byte) error {
	at := d.places[min(d.spans, len(d.places)-1)]
	if d.spans >= len(d.places) {
		at = d.places[d.r.Intn(len(d.places))]
	}
	d.spans++
	var s trace.Span
	if err := trace.DecodeSpan(raw, &s); err != nil {
		return err
	}
	if at < len(d.blocks) {
		if other := d.places[d.r.Intn(len(d.places))]; other != at && other < len(d.blocks) { // a copy that no merge has removed
			if err := d.blocks[other].Span(raw); err != nil {
				return err
			}
		}
		return d.blocks[at].Span(raw)
	}
	token := trace.Token("", s.TraceID)
	for k := range replicas {
		share := tokensOf(k)
		if token < share.First || token > share.Last {
			continue
		}
		if err := d.heads[(k+1)%replicas].Span(raw); err != nil { // a copy
			return err
		}
		if d.r.Intn(3) == 0 { // also in a recent block
			if err := d.blocks[len(d.blocks)-1].Span(raw); err != nil {
				return err
			}
		}
		return d.heads[k].Span(raw)
	}
	return errors.New("no replica owns the token")
}

// sources returns all spans for a direct evaluation.
func (s *scattered) sources() []columnar.Source {
	out := slices.AppendSeq([]columnar.Source{s.head(0), s.head(1), s.head(2)}, maps.Values(s.stored))
	for _, b := range s.blocks {
		out = append(out, b)
	}
	return out
}

func foundText(r *search.Result) string {
	var lines []string
	for _, t := range r.Traces {
		for _, set := range t.Sets {
			var ids []uint64
			for _, sp := range set.Spans {
				ids = append(ids, binary.BigEndian.Uint64(sp.ID[:]))
			}
			slices.Sort(ids)
			lines = append(lines, fmt.Sprint(t.ID, set.Attrs, set.Matched, ids))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// session returns a session of the tenant "", after checking how it divides a request.
func (s *scattered) session(t *testing.T, req query.Request, streaming bool) *session {
	t.Helper()
	session := &session{f: s.frontend(), ctx: t.Context()}
	if streaming {
		session.onPartial = func(*result) error { return nil }
	}
	plan := session.plan(req, timeRange{}, s.Healthy(), lateness{})
	if err := checkPlan(&plan, s.list, session.f.now().Add(-recentAge)); err != nil {
		t.Fatalf("%s with %d queriers and the blocks %v: %v", textOf(&req), s.queriers, s.list, err)
	}
	return session
}

// run executes a request as the frontend does, with or without streaming.
func (s *scattered) run(t *testing.T, req query.Request, streaming bool) (*result, error) {
	return s.session(t, req, streaming).runTenant(req, timeRange{})
}

// The result of a search does not depend on where the spans are, on the number of queriers or on streaming.
func TestWholeTracesAcrossJobs(t *testing.T) {
	hits := 0
	for seed := range int64(12) {
		r := rand.New(rand.NewSource(seed))
		s := scatter(t, r, querytest.Traces(seed, 40))
		s.local, s.cached = seed%5 == 4, seed%3 == 1
		for range testsize.Of(25) {
			text := querytest.RandomQuery(r)
			req := search.Request{Query: text, Limit: 10000}
			want, err := querytest.RunSearch(t.Context(), s.sources(), req)
			if err != nil {
				continue // not supported
			}
			got, err := s.run(t, query.Request{Search: &req}, r.Intn(2) == 0)
			if err != nil || len(got.Missing) > 0 {
				t.Fatalf("seed %d: %s: %v %v", seed, text, err, got)
			}
			if foundText(got.Search) != foundText(want) {
				t.Fatalf("seed %d: %s\nwant\n%s\ngot\n%s", seed, text, foundText(want), foundText(got.Search))
			}
			hits += len(want.Traces)
		}
	}
	if hits < testsize.Of(1000) {
		t.Errorf("only %d traces found", hits)
	}
}

// ringsOfOwners returns the rings of a cluster in which each replica owns its tokens and those of the one before it.
func ringsOfOwners() *querier.Rings {
	now := time.Unix(0, querytest.Epoch)
	d := ring.NewDesc()
	for k := range replicas {
		id := fmt.Sprint(k)
		d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Timestamp: now.Unix(), Tokens: []uint32{tokensOf(k).Last + 1}}
	}
	ingesters := ring.New(d, ring.Config{ReplicationFactor: 2, HeartbeatTimeout: time.Minute})
	none, noPartitions := ring.New(ring.NewDesc(), ring.Config{}), partition.New(partition.NewDesc())
	return &querier.Rings{
		Place: func(string) querier.Placement {
			return querier.Placement{Ingesters: ingesters, Shard: ingesters, LiveStores: none, Partitions: noPartitions}
		},
		Sources: func(peer.Role, *query.Request) ([]columnar.Source, bool) { return nil, false }, Now: func() time.Time { return now },
	}
}

// The spans that a replica lost are found on the next owner of their tokens. If that one is down, the response says that spans
// may be missing.
func TestEmptyReplica(t *testing.T) {
	lost := 0
	for seed := range int64(6) {
		s := scatter(t, rand.New(rand.NewSource(seed)), querytest.Traces(seed, 40))
		req := search.Request{Query: "{ } > { }", Limit: 10000}
		want, err := querytest.RunSearch(t.Context(), s.sources(), req)
		if err != nil || len(want.Traces) == 0 {
			t.Fatal(err)
		}
		k := int(seed % replicas)
		s.rings, s.empty, s.heads[k] = ringsOfOwners(), fmt.Sprint(k), built(t, &querytest.MemoryBuilder{})
		got, err := s.run(t, query.Request{Search: &req}, false)
		if err != nil || len(got.Missing) > 0 {
			t.Fatalf("seed %d: %v %v", seed, err, got)
		}
		if foundText(got.Search) != foundText(want) {
			t.Errorf("seed %d: want\n%s\ngot\n%s", seed, foundText(want), foundText(got.Search))
		}
		s.down = fmt.Sprint((k + 1) % replicas)
		got, err = s.run(t, query.Request{Search: &req}, false)
		if err != nil || !strings.Contains(strings.Join(gap.Texts(got.Missing), "; "), s.empty+" may lack some") {
			t.Errorf("seed %d: no word of missing spans: %v %v", seed, err, got)
			continue
		}
		if foundText(got.Search) != foundText(want) {
			lost++
		}
	}
	if lost == 0 {
		t.Error("no replica had spans to lose")
	}
}

func seriesOf(t *testing.T, req metrics.Request, r *metrics.Result) string {
	t.Helper()
	p, err := metrics.Prepare(req)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, s := range querytest.Series(t, p, r) {
		lines = append(lines, fmt.Sprint(s.Labels, s.Values))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// Metrics do not depend on it either.
func TestSpansCountOnce(t *testing.T) {
	points := 0
	for seed := range int64(10) {
		r := rand.New(rand.NewSource(seed))
		s := scatter(t, r, querytest.Traces(seed, 40))
		s.local, s.cached = seed%5 == 4, seed%3 == 1
		for range testsize.Of(30) {
			text := querytest.RandomMetrics(r)
			if strings.Contains(text, "sum_") || strings.Contains(text, "avg_") {
				continue // sums of floats depend on the order
			}
			req := metrics.Request{Query: text, Start: querytest.Epoch + 7e9, End: querytest.Epoch + 3400e9, Step: 60e9}
			want, err := executor.NewQuery(&query.Request{Metrics: &req}, nil, s.sources()).Run(t.Context(), 1)
			if err != nil {
				t.Fatalf("seed %d: %s: %v", seed, text, err)
			}
			got, err := s.run(t, query.Request{Metrics: &req}, r.Intn(2) == 0)
			if err != nil || len(got.Missing) > 0 {
				t.Fatalf("seed %d: %s: %v %v", seed, text, err, got)
			}
			g, w := seriesOf(t, req, got.Metrics), seriesOf(t, req, want.Metrics)
			if g != w {
				t.Fatalf("seed %d: %s\nwant\n%s\ngot\n%s", seed, text, w, g)
			}
			points += strings.Count(w, "\n")
		}
	}
	if points < testsize.Of(500) {
		t.Errorf("only %d series compared", points)
	}
}

// Jobs that leave the parts of a trace apart show the same roots as one evaluation that joins them.
func TestRootsAcrossJobs(t *testing.T) {
	for seed := range testsize.Of(int64(10)) {
		r := rand.New(rand.NewSource(seed))
		s := scatter(t, r, querytest.Traces(seed, 40))
		s.local, s.cached = seed%5 == 4, seed%3 == 1
		for _, spans := range []string{"{ }", "{ status = error }", "{ nestedSetParent >= 0 }"} {
			const function = " | count_over_time() by (trace:rootName, trace:rootService)"
			req := metrics.Request{Query: spans + function, Start: querytest.Epoch, End: querytest.Epoch + 3600e9, Step: 600e9}
			joined := req
			joined.Query = spans + " | { span:childCount >= 0 }" + function
			want, err := executor.NewQuery(&query.Request{Metrics: &joined}, nil, s.sources()).Run(t.Context(), 1)
			if err != nil {
				t.Fatal(err)
			}
			got, err := s.run(t, query.Request{Metrics: &req}, r.Intn(2) == 0)
			if err != nil || len(got.Missing) > 0 {
				t.Fatalf("seed %d: %s: got %v, %v; want a complete result", seed, spans, got, err)
			}
			if g, w := seriesOf(t, req, got.Metrics), seriesOf(t, joined, want.Metrics); g != w || w == "" {
				t.Fatalf("seed %d: %s\ngot\n%s\nwant\n%s", seed, spans, g, w)
			}
		}
	}
}

// A job compares its blocks only with those of earlier jobs that overlap them in time.
func TestJobsNameOverlappingBlocks(t *testing.T) {
	var blocks []Block
	for i := range int64(7) {
		blocks = append(blocks, Block{ID: fmt.Sprint(i), Start: 90 - 10*i, End: 101 - 10*i, Bytes: 1})
	}
	var got []string
	jobs, _ := divideCounting(query.Request{Metrics: &metrics.Request{}}, blocks[:1], groupByTime(blocks[1:], 3))
	for _, job := range jobs {
		got = append(got, fmt.Sprint(job.Blocks, " without ", job.RecentBlocks))
	}
	if want := []string{"[1 2] without [0]", "[3 4] without [2]", "[5 6] without [4]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The first and last step of a range query reach beyond its range, and need the blocks there.
func TestBlocksOfWholeSteps(t *testing.T) {
	s := respond(nil, status.Error(codes.Internal, "no result is needed"))
	call(mux(s, Config{}), "GET", "/api/metrics/query_range?q={}|rate()&start=1699999050&end=1699999950&step=100s")
	if want := [2]int64{1699998900e9, 1700000000e9}; s.listed != want {
		t.Errorf("listed the blocks of %v, want %v", s.listed, want)
	}
}

// While the bucket is down, a trace is found in the copies of blocks that replicas keep.
func TestTraceWithoutBucket(t *testing.T) {
	s := &stub{addrs: []string{"q1"}, blocks: []Block{{ID: "b"}}, run: func(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
		if job.IsExcluded()("b") {
			return &query.Response{Missing: []gap.Gap{{Text: "block b: connection refused"}}}, nil
		}
		return &query.Response{Trace: querytest.Random(1, 1)[0]}, nil
	}}
	w := call(mux(s, Config{}), "GET", "/api/traces/01")
	if w.Code != http.StatusOK || !strings.Contains(w.Header().Get("Warning"), "block b") {
		t.Errorf("status %d, header %v: %s", w.Code, w.Header(), w.Body)
	}
}
