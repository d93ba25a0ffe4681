package replica

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// directPeers calls replicas of the same process by their id.
type directPeers map[string]*Replica

func (p directPeers) Digest(ctx context.Context, addr string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	return p[addr].Digest(ctx, r)
}

func (p directPeers) Keys(ctx context.Context, addr string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	return p[addr].Keys(ctx, r)
}

func (p directPeers) Spans(ctx context.Context, addr string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	return p[addr].Spans(ctx, r)
}

func (p directPeers) Survey(ctx context.Context, addr string, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	return p[addr].Survey(ctx, r)
}

func (p directPeers) Sums(ctx context.Context, addr string, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	return p[addr].Sums(ctx, r)
}

// export returns the OTLP bytes of a trace with some spans.
func export(id trace.ID, spans int) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	now := uint64(time.Now().UnixNano())
	for i := range spans {
		b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1, byte(i)}, Name: []byte("a"), Start: now, End: now + 5, Kind: trace.SpanKind(i % 3)})
	}
	return b.Append(nil)
}

// open creates replicas with stores on disk, of which rf own each token.
func open(t *testing.T, rf int, ids ...string) directPeers {
	t.Helper()
	d := ring.NewDesc()
	for n, id := range ids {
		d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Tokens: []uint32{uint32(n) << 28}}
	}
	r := ring.New(d, ring.Config{ReplicationFactor: rf})
	peers := directPeers{}
	for _, id := range ids {
		store, err := recent.Open(recent.Config{Dir: t.TempDir(), MaxRows: 40}, slog.New(slog.DiscardHandler), nil)
		if err != nil {
			t.Fatal(err)
		}
		cfg := Config{ID: id, Placement: NewPlacement(func() *ring.Ring { return r }), BlocksAfter: time.Minute, Threads: 1,
			Now: time.Now}
		peers[id] = New(cfg, store, nil, peers, slog.New(slog.DiscardHandler), nil)
	}
	return peers
}

// run starts the replicas until the test ends.
func (p directPeers) run(t *testing.T) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, len(p))
	for _, r := range p {
		go func() { done <- r.Run(ctx) }()
	}
	t.Cleanup(func() {
		stop()
		for range p {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	})
}

// count runs a metrics query for the tokens of the replica until it confirms that it has all their spans.
func count(t *testing.T, r *Replica) float64 {
	t.Helper()
	tokens := ownedBy(r.cfg.ID, r.cfg.Placement.Ring())
	now := time.Now().UnixNano()
	req := metrics.Request{Query: "{ } | count_over_time()", Start: now - int64(time.Hour), End: now + int64(time.Hour), Instant: true, Tenant: "t", Tokens: tokens}
	response := &query.Response{Incomplete: gap.Gap{Text: "not asked"}}
	for response.Incomplete.Text != "" { // a busy machine needs more time than a query has
		var err error
		if response, err = r.Query(t.Context(), &query.Request{Tenant: "t", Metrics: &req, Confirm: true}); err != nil {
			t.Fatal(err)
		}
	}
	plan, err := metrics.Prepare(req)
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for _, s := range querytest.Series(t, plan, response.Metrics) {
		sum += s.Values[0]
	}
	return sum
}

// TestReplicasCopyWhatTheyMissed stores each trace at some of three replicas, in the head or in a block, and some twice.
func TestReplicasCopyWhatTheyMissed(t *testing.T) {
	peers := open(t, 3, "a", "b", "c")
	spans := 0
	for n := range 60 {
		id, received := trace.ID{byte(n), 1}, time.Now()
		otlp := export(id, 1+n%4)
		spans += 1 + n%4
		for i, to := range []string{"a", "b", "c"} {
			if n%3 == i && n%2 == 0 {
				continue
			}
			if err := peers[to].Push(t.Context(), "t", otlp, received, nil); err != nil {
				t.Fatal(err)
			}
			if n%7 == 0 { // the sender has tried again
				if err := peers[to].Push(t.Context(), "t", otlp, received.Add(time.Second), nil); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	peers.run(t)
	for _, id := range []string{"a", "b", "c"} {
		if got := count(t, peers[id]); got != float64(spans) {
			t.Errorf("%s counts %v spans of %d", id, got, spans)
		}
	}
}

// TestSpansOfStaleSendersReachTheirOwner sends every trace to the wrong one of two replicas.
func TestSpansOfStaleSendersReachTheirOwner(t *testing.T) {
	peers := open(t, 1, "a", "b")
	want := map[string]float64{}
	for n := range 50 {
		id := trace.ID{byte(n), 7}
		owner, other := "a", "b"
		if !tokenset.Has(ownedBy("a", peers["a"].cfg.Placement.Ring()), trace.Token("t", id)) {
			owner, other = "b", "a"
		}
		if err := peers[other].Push(t.Context(), "t", export(id, 2), time.Now(), nil); err != nil {
			t.Fatal(err)
		}
		want[owner] += 2
	}
	peers.run(t)
	for id, spans := range want {
		if got := count(t, peers[id]); got != spans {
			t.Errorf("%s counts %v spans of %v", id, got, spans)
		}
	}
}
