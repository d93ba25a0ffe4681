package frontend

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// countingSegments notes how many segments the last job has evaluated.
type countingSegments struct {
	inMemory
	segments int
}

func (c *countingSegments) RunJob(ctx context.Context, querier string, job *query.Job) (*query.Response, error) {
	r, err := c.inMemory.RunJob(ctx, querier, job)
	if err == nil {
		c.segments = int(r.Metrics.Stats.Segments)
	}
	return r, err
}

// With so many steps, the limit of values allows about 1,700 series. Each segment has 500 of its own.
func TestTooManySeriesEndAQueryUnlessPartialResultsAreAccepted(t *testing.T) {
	const segments, steps = 6, 9900
	spans := new(countingSegments)
	for i := range byte(segments) {
		var b trace.Builder
		b.SetResource(querytest.Service("shop"))
		b.SetScope(&trace.Group{})
		for k := range 500 {
			at := uint64(querytest.Epoch + 5e9)
			id := trace.ID{1 + i, byte(k >> 8), byte(k)}
			b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1}, Name: fmt.Append(nil, i, k), Start: at, End: at})
		}
		var builder querytest.MemoryBuilder
		walked := trace.Walk(b.Append(nil), &builder)
		m, err := builder.Build()
		if err != nil || walked != nil {
			t.Fatal(err, walked)
		}
		spans.sources = append(spans.sources, m)
	}
	mux, cfg := http.NewServeMux(), Config{Timeout: time.Minute, RefusePartial: true}
	New(cfg, spans, spans, spans, time.Now, slog.New(slog.DiscardHandler), prometheus.NewRegistry()).Routes(mux)
	path := fmt.Sprintf("/api/metrics/query_range?maxSeries=1&step=1&start=%d&end=%d&q=%s",
		querytest.Epoch/1e9, querytest.Epoch/1e9+steps, url.QueryEscape("{ } | rate() by (name)"))
	for choice, want := range map[string][2]int{
		"": {http.StatusUnprocessableEntity, 4}, "&partial=true": {http.StatusOK, segments},
	} {
		if code, body := get(mux, path+choice); code != want[0] || spans.segments != want[1] {
			t.Errorf("%q: got %d after %d segments, want %d after %d: %.200s",
				choice, code, spans.segments, want[0], want[1], body)
		}
	}
}
