package frontend

import (
	"fmt"
	"maps"
	"math/rand"
	"slices"
	"testing"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
)

// visits returns traces of one span each with a random user, and the spans of each user.
func visits(t *testing.T, r *rand.Rand, users int) (otlp [][]byte, counts map[string]float64) {
	counts = map[string]float64{}
	for range 3000 {
		user, id, at := fmt.Sprint("u", r.Intn(users)), make([]byte, 16), uint64(querytest.Epoch+1+r.Int63n(60e9))
		r.Read(id)
		counts[user]++
		value := &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: user}}
		span := &tracepb.Span{TraceId: id, SpanId: id[:8], StartTimeUnixNano: at, EndTimeUnixNano: at, Attributes: []*commonpb.KeyValue{{Key: "user", Value: value}}}
		otlp = append(otlp, encodeSpans(t, span))
	}
	return otlp, counts
}

// No block or replica alone shows which users are the most frequent.
func TestCompareFindsTopValuesOfMany(t *testing.T) {
	for _, users := range []int{20, 70, 1000} {
		r := rand.New(rand.NewSource(int64(users)))
		otlp, counts := visits(t, r, users)
		s := &session{f: scatter(t, r, otlp).frontend(), ctx: t.Context(), tenants: []string{""}}
		req := metrics.Request{Query: "{ nestedSetParent < 0 } | compare({ status = error }, 5)", Step: 10e9}
		m, err := s.queryMetrics(req, timeRange{querytest.Epoch, querytest.Epoch + 60e9}, nil)
		if err != nil || len(m.missing) > 0 {
			t.Fatalf("%d users: %+v, %v; want a complete result", users, m, err)
		}
		var got []float64
		for _, series := range m.Series {
			if series.Labels[1].Key != "span.user" {
				continue
			}
			sum, user := 0.0, string(series.Labels[1].Value.Bytes)
			for _, v := range series.Values {
				sum += v
			}
			if got = append(got, sum); user != "nil" && sum != counts[user] {
				t.Errorf("%d users: %s has %v spans, want %v", users, user, sum, counts[user])
			}
		}
		slices.Sort(got)
		top := slices.Sorted(maps.Values(counts))[len(counts)-5:]
		if want := slices.Concat([]float64{0}, top, []float64{3000}); !slices.Equal(got, want) {
			t.Errorf("%d users: the mark, the top values and the total count %v, want %v", users, got, want)
		}
	}
}
