package client_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/ringctl/ringctl/client/model"
)

// appends has the counters of a distributor of Tempo 2: for each address, how long ago it got its first write.
type appends map[string]time.Duration

func (a appends) Describe(chan<- *prometheus.Desc) {}

func (a appends) Collect(out chan<- prometheus.Metric) {
	desc := prometheus.NewDesc("tempo_distributor_ingester_appends_total", "", []string{"ingester"}, nil)
	for addr, age := range a {
		out <- prometheus.MustNewConstMetricWithCreatedTimestamp(desc, prometheus.CounterValue, 1,
			time.Now().Add(-age), addr)
	}
}

// TestDepartureOutlastsItsTombstone shows ringctl a ring without tombstones, and a distributor that remembers more
// addresses than the ring has.
func TestDepartureOutlastsItsTombstone(t *testing.T) {
	const (
		settings = "ingester: {lifecycler: {id: NAME, ring: " +
			"{replication_factor: 3, zone_awareness_enabled: false, heartbeat_timeout: 5h}}}"
		gone    = "192.0.2.1:9095"
		refusal = "or wait 40m after a scale-down; if that time has passed, add --assume-flushed " + gone
		day     = 24 * time.Hour
	)
	cluster := startTempo(t, settings, "distributor-0", "ingester-0", "ingester-1", "ingester-2", "ingester-3")
	cluster.register(t, ingester, "ingester", 4)
	first := cluster.addr("ingester-0").String()
	hasWritten := func(counters appends) {
		for n := 1; n < 4; n++ {
			counters[cluster.addr(fmt.Sprint("ingester-", n)).String()] = day
		}
		registry := prometheus.NewRegistry()
		registry.MustRegister(counters)
		cluster.pages.Store("distributor-0/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	}
	for _, tc := range []struct {
		name, want string
		counters   appends
		flushed    []string
	}{
		{"nothing has left", "yes", appends{first: day}, nil},
		{"a scale-down", refusal, appends{first: day, gone: day}, nil},
		{"a scale-down that the user has dated", "yes", appends{first: day, gone: day}, []string{gone}},
		{"a further scale-down", refusal, appends{first: day, gone: day, "old:1": day}, []string{"old:1"}},
		{"two restarts of a pod", "yes", appends{first: time.Hour, "old:1": 2 * time.Hour, gone: day}, nil},
		{"a restart, and a scale-down", refusal, appends{first: 2 * time.Hour, "old:1": day, gone: time.Hour}, nil},
	} {
		hasWritten(tc.counters)
		cfg := cluster.config()
		cfg.AssumeFlushed = tc.flushed
		if got := answer(t, viewsOf(t, dial(t, cfg)), "ingester-1"); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}

	// A client that keeps running has missed the address for long enough in the end.
	hasWritten(appends{first: day, gone: day})
	c := dial(t, cluster.config())
	missed := viewsOf(t, c)[0].Probes().Vanished[ingester]
	views := viewsOf(t, c)
	if again := views[0].Probes().Vanished[ingester]; len(missed) != 1 || again[0] != missed[0] {
		t.Fatalf("got the departures %v and then %v, want the same one", missed, again)
	}
	views[0].Probes().Vanished[ingester][0].At = time.Now().Add(-41 * time.Minute)
	if got := answer(t, views, "ingester-1"); got != "yes" {
		t.Errorf("after the wait: got %q, want yes", got)
	}
}

func TestStaleIndexCountsAgainstQueries(t *testing.T) {
	for _, tc := range []struct {
		fallback string
		age      int
		isStale  bool
		lag      time.Duration
	}{
		{"0s", 60, false, 2 * time.Minute},
		{"0s", 600, true, 11 * time.Minute},
		{"1s", 600, false, 0},
	} {
		settings := "storage:\n  trace:\n    blocklist_poll: 1m\n    blocklist_poll_stale_tenant_index: " + tc.fallback
		cluster := startTempo(t, settings, "query-frontend-0", "ingester-0")
		cluster.register(t, ingester, "ingester", 1)
		cluster.pages.Store("query-frontend-0/metrics",
			fmt.Sprintf("tempodb_blocklist_tenant_index_age_seconds{tenant=\"a\"} %d\n", tc.age))
		view := viewsOf(t, dial(t, cluster.config()))[0]
		isReported := strings.Contains(fmt.Sprint(view.Reasons), "tenant index is older than 3m")
		if isReported != tc.isStale || view.Probes().IndexLag() != tc.lag {
			t.Errorf("%+v: got the reasons %v and the lag %s", tc, view.Reasons, view.Probes().IndexLag())
		}
		if h := model.HeadlineOf(view); tc.isStale && (h.Queries != model.Failing || h.Verdict != model.Critical) {
			t.Errorf("%+v: got the headline %q, want failing queries", tc, h)
		}
	}
}
