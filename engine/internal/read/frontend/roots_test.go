package frontend

import (
	"bytes"
	"fmt"
	"math/rand"
	"testing"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
)

// Each trace has one root, although its server span may have no parent and lie in another block than its client.
func TestRootsOfSplitTraces(t *testing.T) {
	const traces = 100
	client, other := bytes.Repeat([]byte{1}, 8), bytes.Repeat([]byte{2}, 8)
	for name, server := range map[string]struct{ id, parent []byte }{"own ids": {other, client}, "shared ids": {client, nil}} {
		r, at := rand.New(rand.NewSource(1)), uint64(querytest.Epoch+1)
		var otlp [][]byte
		for range traces {
			id := fmt.Appendf(nil, "%016x", r.Uint64())
			otlp = append(otlp, encodeSpans(t,
				&tracepb.Span{TraceId: id, SpanId: client, Kind: tracepb.Span_SPAN_KIND_CLIENT, StartTimeUnixNano: at, EndTimeUnixNano: at},
				&tracepb.Span{TraceId: id, SpanId: server.id, ParentSpanId: server.parent, Kind: tracepb.Span_SPAN_KIND_SERVER, StartTimeUnixNano: at, EndTimeUnixNano: at}))
		}
		s := scatter(t, r, otlp)
		for _, filter := range []string{"nestedSetParent < 0 && true", "nestedSetParent >= 0", "nestedSetParent > 0"} {
			req := metrics.Request{Query: "{" + filter + "} | count_over_time()", Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true}
			found, err := s.run(t, query.Request{Metrics: &req}, false)
			if err != nil {
				t.Fatal(err)
			}
			if got := found.Metrics.Functions[0].Series[0].Counts[0]; got != traces {
				t.Errorf("%s: %s counts %v, want %d", name, filter, got, traces)
			}
		}
	}
}

func encodeSpans(t *testing.T, spans ...*tracepb.Span) []byte {
	raw, err := proto.Marshal(&tracepb.TracesData{ResourceSpans: []*tracepb.ResourceSpans{{ScopeSpans: []*tracepb.ScopeSpans{{Spans: spans}}}}})
	if err != nil {
		t.Fatal(err)
	}
	return raw
}
