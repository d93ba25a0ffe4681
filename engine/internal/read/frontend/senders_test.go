package frontend

import (
	"math/rand"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// withAttributes returns a cluster with a span in recent data and one in a block. texts has keys and their values,
// which the spans have in every scope.
func withAttributes(t *testing.T, texts ...string) *arrivals {
	a := newArrivals(t, rand.New(rand.NewSource(1)))
	a.allOnTime = true
	var b trace.Builder
	for i, age := range []time.Duration{time.Second, 3 * time.Hour} {
		at := uint64(querytest.Epoch - int64(age))
		s := trace.Span{TraceID: trace.ID{1, byte(i)}, SpanID: trace.SpanID{1}, Start: at, End: at}
		for pair := range slices.Chunk(texts, 2) {
			s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(pair[0]), Value: trace.StringValue([]byte(pair[1]))})
		}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: s.Attrs})})
		b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &trace.Scope{Attrs: s.Attrs})})
		s.Events = trace.AppendEvent(nil, &trace.Event{Attrs: s.Attrs})
		s.Links = trace.AppendLink(nil, &trace.Link{TraceID: s.TraceID, SpanID: s.SpanID, Attrs: s.Attrs})
		b.AddSpan(&s)
	}
	a.send([][]byte{b.Append(nil)})
	return a
}

func (a *arrivals) expectTraces(want map[string]int) {
	a.t.Helper()
	for text, traces := range want {
		got := a.query(query.Request{Search: &search.Request{Query: text, Limit: 20}}, timeRange{}).Search.Traces
		if len(got) != traces {
			a.t.Errorf("%s: got %d traces, want %d", text, len(got), traces)
		}
	}
}

func TestRepeatedKeyMatchesAnyValueAndGroupsByTheLast(t *testing.T) {
	a := withAttributes(t, "outcome", "pending", "outcome", "retried", "outcome", "failed")
	for _, key := range []string{
		".outcome", "span.outcome", "resource.outcome", "instrumentation.outcome", "event.outcome", "link.outcome",
	} {
		a.expectTraces(map[string]int{
			"{ " + key + ` = "pending" }`: 2, "{ " + key + ` = "retried" }`: 2, "{ " + key + ` =~ "fail.*" }`: 2,
			"{ " + key + ` = "done" }`: 0, "{ !(" + key + ` = "pending") }`: 0, "{ " + key + ` != "pending" }`: 2,
		})
		req := &metrics.Request{Query: "{ } | count_over_time() by (" + key + ")", Start: 1, End: querytest.Epoch}
		req.Instant = true
		got := a.query(query.Request{Metrics: req}, timeRange{}).Metrics.Functions[0].Series
		if len(got) != 1 || string(got[0].Labels[0].Value.Bytes) != "failed" || got[0].Counts[0] != 2 {
			t.Errorf("%s: got %+v, want 2 spans that have failed", key, got)
		}
	}
	s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}}
	w := timeRange{querytest.Epoch - int64(4*time.Hour), querytest.Epoch}
	got, err := s.queryMetrics(metrics.Request{Query: "{ } | compare({ status = error })", Step: w.end - w.start}, w, nil)
	if err != nil {
		t.Fatal(err)
	}
	var values []string
	for _, series := range got.Series {
		if string(series.Labels[0].Value.Bytes) == "baseline" && series.Labels[1].Key == "resource.outcome" {
			values = append(values, string(series.Labels[1].Value.Bytes))
		}
	}
	if !slices.Equal(values, []string{"failed"}) {
		t.Errorf("compare() got %q for the resources, want only the last value", values)
	}
}

func TestZipkinEndpointsAreFoundByBothNames(t *testing.T) {
	withAttributes(t, "peer.service", "bank", "network.peer.address", "192.0.2.2").expectTraces(map[string]int{
		`{ span.service.peer.name = "bank" }`: 2, `{ .peer.service = "bank" }`: 2, `{ .net.peer.ip = "192.0.2.2" }`: 2,
		`{ span.service.peer.name = nil }`: 0, `{ span.net.host.ip != nil }`: 0, `{ resource.service.peer.name != nil }`: 0,
	})
}

func TestComparisonKeepsToItsRange(t *testing.T) {
	a := withAttributes(t)
	a.f.cfg.CachedJobs = true
	s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}}
	w := timeRange{querytest.Epoch - int64(2*time.Hour), querytest.Epoch}
	got, err := s.queryMetrics(metrics.Request{Query: "{ } | compare({ status = error })", Step: w.end - w.start}, w, nil)
	if err != nil {
		t.Fatal(err)
	}
	spans := 0.0
	for _, series := range got.Series {
		if string(series.Labels[0].Value.Bytes) == "baseline_total" && series.Labels[1].Key == "name" {
			for _, n := range series.Values {
				spans += n
			}
		}
	}
	if spans != 1 {
		t.Errorf("got %v spans in the baseline, want the one of the range", spans)
	}
}
