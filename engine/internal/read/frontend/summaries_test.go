package frontend

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

const lastSummarized summary.Hour = 472_200

// hourlyBlocks has a block for each hour of a week. All tenants but "new" and "small" have summaries of them.
type hourlyBlocks struct{}

func (hourlyBlocks) Overlapping(tenantID string, _, _ int64) (blocks []Block, _ []string) {
	size := map[bool]int64{true: 1e6, false: 1e9}[tenantID == "small"]
	for h := lastSummarized; h > lastSummarized-168; h-- {
		blocks = append(blocks, Block{ID: fmt.Sprint(h), Start: h.Start() - 1e9, End: h.End(), Bytes: size})
	}
	return blocks, nil
}

func (hourlyBlocks) summaries(tenantID string) (names []string) {
	for h := lastSummarized; h > lastSummarized-168 && tenantID != "new" && tenantID != "small"; h-- {
		names = append(names, fmt.Sprintf("%d/summary-1-%x-0-307ff-1-1", h, h))
	}
	return names
}

func TestRangeOfAWeek(t *testing.T) {
	limits := byTenant(map[string]tenant.Read{"limited": {MaxMetricsDuration: tenant.Duration(48 * time.Hour)}})
	for _, tt := range []struct {
		tenants, query, step string
		written              bool
		want                 string
	}{
		{"t", "{ status = error } | rate() by (name)", "84m", false, `"totalJobs":2`},
		{"t", "{nestedSetParent<0 && true} | histogram_over_time(duration)", "12096s", false, `"totalJobs":1`},
		{"t", "{nestedSetParent<0 && true && status=error} | rate()  with(sample=true)", "9450s", false, `"totalJobs":1`},
		{"t", "{nestedSetParent<0 && true && name != nil} | rate() by(name)", "9450s", false, `"totalJobs":1`},
		{"small", "{ } | rate()", "1h", false, `"series"`},
		{"t", "{ } | rate()", "12096s", false, "use a step of whole hours"},
		{"t|new", "{ } | rate()", "1h", false, "it would scan 168.0 GB"},
		{"t", "{ span.a = 1 } | rate()", "1h", false, "24h0m0s (query_frontend.metrics_max_duration): it is 168h0m0s; a"},
		{"t", "{ } | rate()", "1h", true, "24h0m0s (query_frontend.metrics_max_duration)"},
		{"limited", "{ } | rate()", "1h", false, "48h0m0s (read.max_metrics_duration)"},
		{"t|limited", "{ } | rate()", "1h", false, "48h0m0s (read.max_metrics_duration)"},
	} {
		s := respond(nil, nil)
		s.addrs, s.run = []string{"q1", "q2"}, func(context.Context, string, *query.Job) (*query.Response, error) {
			return &query.Response{Metrics: new(metrics.Result)}, nil
		}
		f, m := frontendOf(s, Config{
			MultiTenant: true, Limits: limits, Summaries: hourlyBlocks{}.summaries, MaxMetricsIsDefault: !tt.written,
		}), http.NewServeMux()
		f.blocks = hourlyBlocks{}
		f.Routes(m)
		end := lastSummarized.End() / 1e9
		w := call(m, http.MethodGet, fmt.Sprintf("/api/metrics/query_range?q=%s&step=%s&start=%d&end=%d",
			url.QueryEscape(tt.query), tt.step, end-168*3600, end), "X-Scope-OrgID", tt.tenants)
		if !strings.Contains(w.Body.String(), tt.want) || (w.Code == http.StatusBadRequest) != (len(s.started) == 0) {
			t.Errorf("%+v: got %d after %d jobs: %s", tt, w.Code, len(s.started), w.Body)
		}
	}
}
