package usage_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/write/usage"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// export returns a resource with a service and one span for each team; "" has no such attribute.
func export(service string, teams ...string) []byte {
	attr := func(key, value string) trace.Attr {
		return trace.Attr{Key: []byte(key), Value: trace.StringValue([]byte(value))}
	}
	var b trace.Builder
	b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{attr("service.name", service), attr("team", "all")}})})
	b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &trace.Scope{Name: []byte("lib")})})
	for i, team := range teams {
		s := trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{byte(1 + i)}}
		if team != "" {
			s.Attrs = []trace.Attr{attr("team", team)}
		}
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

type fixture struct {
	*usage.Tracker
	now time.Time
	reg *prometheus.Registry
}

func newFixture() *fixture {
	f := &fixture{now: time.Unix(1e9, 0), reg: prometheus.NewRegistry()}
	f.Tracker = usage.New(usage.DefaultConfig().CostAttribution, func() time.Time { return f.now }, slog.New(slog.DiscardHandler), f.reg)
	return f
}

// scrape returns the labels of the series, and the sum of their values.
func (f *fixture) scrape(t *testing.T) (labels string, sum int) {
	w := httptest.NewRecorder()
	f.Handler().ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", http.NoBody))
	if w.Code != http.StatusOK {
		t.Fatalf("status %d: %s", w.Code, w.Body)
	}
	for line := range strings.Lines(w.Body.String()) {
		if rest, ok := strings.CutPrefix(line, "tempo_usage_tracker_bytes_received_total{"); ok {
			names, value, _ := strings.Cut(rest, `,tenant="t",tracker="cost-attribution"} `)
			var n int
			if _, err := fmt.Sscan(value, &n); err != nil {
				t.Fatal(line, err)
			}
			labels, sum = labels+"{"+names+"}", sum+n
		}
	}
	return labels, sum
}

func TestBytesAreDividedByAttributes(t *testing.T) {
	otlp := export("shop", "a", "", "b\xff", "b\xfe", "a")
	for want, limits := range map[string]tenant.CostAttribution{
		`{service_name="shop"}`:                     {Dimensions: tenant.Dimensions{"service.name": ""}},
		`{a_b="all",gone="__missing__"}`:            {Dimensions: tenant.Dimensions{"resource.team": "a.b", "gone": ""}},
		`{team="a"}{team="all"}{team="b�"}`:         {Dimensions: tenant.Dimensions{"team": ""}},
		`{team="__missing__"}{team="a"}{team="b�"}`: {Dimensions: tenant.Dimensions{"span.team": ""}},
		`{team="__overflow__"}{team="a"}`:           {Dimensions: tenant.Dimensions{"team": ""}, MaxCardinality: 1},
	} {
		f := newFixture()
		f.Observe("t", limits, otlp)
		f.Observe("t", limits, otlp)
		// The framing of the resource and one byte of that of the scope are not counted.
		if got, sum := f.scrape(t); got != want || sum != 2*(len(otlp)-4) {
			t.Errorf("%v: got %s with %d bytes, want %s with %d", limits, got, sum, want, 2*(len(otlp)-4))
		}
	}
}

func TestSeriesOutliveTheirDimensionsUntilTheyAreStale(t *testing.T) {
	f := newFixture()
	f.Observe("t", tenant.CostAttribution{Dimensions: tenant.Dimensions{"service.name": "s"}}, export("shop", "a"))
	f.now = f.now.Add(10 * time.Minute)
	f.Observe("t", tenant.CostAttribution{Dimensions: tenant.Dimensions{"team": ""}}, export("shop", "a"))
	for _, want := range []string{`{team="a"}{s="shop"}`, `{team="a"}`, ""} {
		if got, _ := f.scrape(t); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		f.now = f.now.Add(10 * time.Minute)
	}
}

func TestReservedLabelIsCountedAsError(t *testing.T) {
	f := newFixture()
	f.Observe("other", tenant.CostAttribution{Dimensions: tenant.Dimensions{"team": "tenant"}}, export("shop", "a"))
	f.Observe("t", tenant.CostAttribution{Dimensions: tenant.Dimensions{"team": ""}}, export("shop", "a"))
	if got, _ := f.scrape(t); got != `{team="a"}` {
		t.Errorf("got %s, want only the series of tenant t", got)
	}
	if n, err := testutil.GatherAndCount(f.reg, "tempo_distributor_usage_tracker_errors_total"); n != 1 {
		t.Errorf("got %d series of errors and %v, want 1", n, err)
	}
}
