package replica

import (
	"log/slog"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

type instance ring.State

func (i *instance) State() ring.State { return ring.State(*i) }

func (i *instance) Drained() bool { return false }

func exportOf(id trace.ID) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	now := uint64(time.Now().UnixNano())
	b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1}, Name: []byte("a"), Start: now, End: now + 5})
	return b.Append(nil)
}

// TestOnlyLeftIngestersRefuseSpans pushes in every state. What was stored is found at once, also after the ingester has left.
func TestOnlyLeftIngestersRefuseSpans(t *testing.T) {
	store, err := recent.Open(recent.Config{Dir: t.TempDir()}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	empty := ring.New(ring.NewDesc(), ring.Config{})
	cfg := Config{Placement: NewPlacement(func() *ring.Ring { return empty }), Threads: 1, Now: time.Now}
	var state instance
	i := NewIngester(New(cfg, store, nil, nil, slog.New(slog.DiscardHandler), nil), &state)
	for n, s := range []ring.State{ring.Pending, ring.Joining, ring.Active, ring.Leaving, ring.Left} {
		state = instance(s)
		id := trace.ID{byte(n), 1}
		want := codes.OK
		if s == ring.Left {
			want = codes.Unavailable
		}
		if err := i.Push(t.Context(), "x", exportOf(id), time.Now(), nil); status.Code(err) != want {
			t.Errorf("%s: %v", s, err)
		}
		response, err := i.Query(t.Context(), &query.Request{Tenant: "x", TraceID: &id})
		if err != nil || (len(response.Trace) > 0) != (want == codes.OK) {
			t.Errorf("%s: %v %+v", s, err, response)
		}
		first := trace.ID{0, 1}
		if response, err = i.Query(t.Context(), &query.Request{Tenant: "x", TraceID: &first}); err != nil || len(response.Trace) == 0 {
			t.Errorf("%s: the first trace is gone: %v", s, err)
		}
		if response, err = i.Query(t.Context(), &query.Request{Tenant: "other", TraceID: &first}); err != nil || len(response.Trace) != 0 {
			t.Errorf("%s: another tenant sees the trace: %v", s, err)
		}
	}
}
