package load_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/judge/load/loadtest"
)

// A productCase has the metrics of one distributor and of each of three ingesters, for the tenant a. A line is a
// metric, a reason or "-", and a value. A value that ends in /s grows.
type productCase struct {
	product, distributor, ingester string
	owned                          bool // Mimir limits the owned series
	want                           string
}

const (
	samples     = "cortex_distributor_received_samples_total - 600/s\n"
	rateLimited = "cortex_discarded_samples_total rate_limited 200/s"
	headSeries  = "cortex_ingester_active_series - 100\ncortex_ingester_owned_series - 850\n" +
		"cortex_ingester_memory_series_created_total - 1400\ncortex_ingester_memory_series_removed_total - 500"
	spans      = "tempo_distributor_spans_received_total - 600/s\n"
	liveTraces = "tempo_discarded_spans_total live_traces_exceeded 60/s"
)

var productCases = map[string]productCase{
	"an HA pair":         {"mimir", samples + "cortex_distributor_samples_in_total - 1200/s", "", false, "600 0 60%."},
	"series in the head": {"mimir", samples, headSeries, false, "600 0 90%. 900 of"},
	"owned series":       {"mimir", samples, headSeries, true, "600 0 85%. 850 of"},
	"Mimir limits before it counts": {"mimir", samples + rateLimited, "", false,
		"600 200 80%. ingestion_rate: 1600 and ingestion_burst_factor: 5"},
	"Cortex counts before it limits": {"cortex", samples + rateLimited, "", false, "400 200 60%. ingestion_burst_size"},
	"an unknown reason on ingesters": {"mimir", samples, "cortex_discarded_samples_total new 60/s", false,
		"540 60 60%. 10% of what the tenant sends (new)"},
	"an unknown reason on distributors": {"mimir", samples + "cortex_discarded_samples_total new 200/s", "", false,
		"600 200 60%. 25% of what the tenant sends (new)"},
	"relabelling": {"cortex", samples + "cortex_discarded_samples_total relabel_configuration 90/s", "", false,
		"600 0 60%."},
	"refused requests": {"mimir", samples + "cortex_discarded_requests_total rate_limited 30/s\n" +
		"cortex_distributor_requests_in_total - 10/s", "", false, "600 0 60%. request_rate refuses 30 requests/s, 75%"},
	"the distributor counts": {"tempo", spans + liveTraces, "", false, "540 60 0%. max_traces_per_user"},
	"each replica counts":    {"tempo", spans, liveTraces, false, "540 60 0%. max_traces_per_user"},
	"Tempo before 2.9": {"tempo", spans + "tempo_distributor_bytes_received_total - 900/s\n" +
		"tempo_discarded_spans_total rate_limited 600/s", "", false, "600 600 180%. rate_limit_bytes: 3600"},
}

// TestProducts wants the accepted rate, the refused rate, the nearest limit, and a part of the problem if there is one.
func TestProducts(t *testing.T) {
	for name, c := range productCases {
		synctest.Test(t, func(t *testing.T) {
			r := c.measure(t)
			a, problems := r.Tenant("a"), fmt.Sprint(r.Problems)
			got := fmt.Sprintf("%.0f %.0f %.0f%%", *a.Rate, *a.Refused, 100*max(a.Limit.Share(), 0))
			figures, problem, _ := strings.Cut(c.want, ".")
			if got != figures || !strings.Contains(problems, strings.TrimSpace(problem)) ||
				(problem == "") != (len(r.Problems) == 0) {
				t.Errorf("%s: got %s. %s, want %s", name, got, problems, c.want)
			}
		})
	}
}

func (c productCase) measure(t *testing.T) *load.Report {
	cluster := loadtest.New(1)
	cluster.Add(3, 128, "")
	view := cluster.Snapshot()
	probes := view.Probes()
	for _, p := range probes.Processes {
		p.Product, p.Roles = c.product, []string{"ingester"}
		p.Config = model.ServerConfig{"ingester": map[string]any{"use_ingester_owned_series_for_limits": c.owned}}
	}
	probes.Processes = append(probes.Processes,
		&model.Process{Name: "d", URL: "/d", Product: c.product, Roles: []string{"distributor"}})
	probes.Overrides = &model.Overrides{Defaults: model.ServerConfig{"ingestion_rate": 1000, "ingestion_burst_factor": 2,
		"max_global_series_per_user": 1000, "ingestion": map[string]any{"rate_limit_bytes": 1000}}}
	meter := &load.Meter{Open: func(_ context.Context, url string) (io.ReadCloser, error) {
		lines, page := c.ingester, ""
		if url == "/d/metrics" {
			lines = c.distributor
		}
		for line := range strings.Lines(lines) {
			var metric, reason string
			var value float64
			if _, err := fmt.Sscan(line, &metric, &reason, &value); err != nil {
				return nil, err
			}
			if strings.Contains(line, "/s") {
				value *= time.Since(cluster.Started).Seconds()
			}
			page += fmt.Sprintf("%s{reason=%q,tenant=\"a\",user=\"a\"} %f\n", metric, reason, value)
		}
		return io.NopCloser(strings.NewReader(page)), nil
	}}
	r, err := meter.Measure(t.Context(), view, load.DefaultWindow)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
