package query_test

import (
	"context"
	"fmt"
	"math"
	"math/rand"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func seriesText(s *metrics.Series) string {
	var parts []string
	for _, a := range s.Labels {
		parts = append(parts, a.Key+"="+querytest.ShowValue(a.Value))
	}
	return strings.Join(parts, " ")
}

// answer runs a metrics query unit by unit.
func answer(t testing.TB, sources []columnar.Source, req metrics.Request) (*metrics.SeriesSet, error) {
	t.Helper()
	p, err := metrics.Prepare(req)
	if err != nil {
		return nil, err
	}
	units, err := p.Units(context.Background(), sources, nil)
	if err != nil {
		return nil, err
	}
	res := p.Empty()
	for _, u := range units {
		part, err := p.Run(context.Background(), u)
		if err != nil {
			return nil, err
		}
		if err := res.Merge(t.Context(), part); err != nil {
			return nil, err
		}
	}
	return p.Series(t.Context(), res)
}

// onEvents makes the aggregates and metrics of a random query use fields of events and links.
var onEvents = strings.NewReplacer(
	"(duration", "(event:timeSinceStart", "(.a)", "(event.a)", "(.c)", "(event.a)", "(span.b)", "(link.a)",
	"(.a * 2)", "(event.a * 2)", "(span.b + 1)", "(event:timeSinceStart - event.a)",
)

// TestMetricsAgainstReference compares random metrics queries with the slow evaluator.
func TestMetricsAgainstReference(t *testing.T) {
	points := 0
	for seed := range testsize.Of(int64(30)) {
		r := rand.New(rand.NewSource(seed))
		otlp := querytest.Traces(seed, 30)
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		sources := spread(t, r, otlp)
		for i := range 50 {
			text := querytest.RandomMetrics(r)
			if i >= 40 {
				text = onEvents.Replace(text)
			}
			q, err := traceql.Parse(text)
			if err != nil {
				continue
			}
			req := metrics.Request{Query: text, Start: querytest.Epoch + 7e9, End: querytest.Epoch + 3400e9, Step: int64(1+r.Intn(20)) * int64(time.Minute)}
			got, err := answer(t, sources, req)
			if err != nil {
				t.Fatalf("seed %d: %s: %v", seed, text, err)
			}
			m := q.Metric.(*traceql.MetricPipe)
			steps := int((req.End+req.Step-1)/req.Step-req.Start/req.Step) + 1
			want, err := reference.Metrics(m, got.Start, got.Step, steps)
			if err != nil {
				t.Fatal(err)
			}
			points += compareSeries(t, fmt.Sprintf("seed %d, %d sources: %s", seed, len(sources), text), m.Func, want, got)
		}
	}
	if points < testsize.Of(5000) {
		t.Errorf("only %d points compared", points)
	}
}

func compareSeries(t *testing.T, what string, fn traceql.MetricFunc, want map[string][]float64, got *metrics.SeriesSet) int {
	t.Helper()
	points := 0
	have := map[string][]float64{}
	twice := map[string]bool{} // labels of two types with the same text
	for i := range got.Series {
		key := seriesText(&got.Series[i])
		twice[key] = have[key] != nil || strings.Contains(key, "?")
		have[key] = got.Series[i].Values
	}
	for key, values := range want {
		g := have[key]
		if twice[key] || strings.Contains(key, "?") {
			continue
		}
		for i, v := range values {
			x := math.NaN()
			if i < len(g) {
				x = g[i]
			}
			tolerance := math.Abs(v) * 1e-9
			if fn == traceql.QuantileOverTime {
				tolerance = math.Abs(v) / 15
			}
			if (fn == traceql.SumOverTime || fn == traceql.AvgOverTime) && !strings.Contains(what, "(duration)") {
				tolerance += 1e5 // sums of attributes up to 1e19 depend on the order
			}
			if math.IsNaN(v) != math.IsNaN(x) || math.Abs(x-v) > tolerance {
				t.Fatalf("%s\n[%s] step %d: want %v, got %v", what, key, i, v, x)
			}
			points++
		}
	}
	for key := range have {
		if _, ok := want[key]; !ok && !twice[key] && !strings.Contains(key, "[") {
			t.Fatalf("%s\nunexpected series %s", what, key)
		}
	}
	return points
}
