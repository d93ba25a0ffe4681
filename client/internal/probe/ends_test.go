package probe

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// metricsOf parses a page whose lines are separated by semicolons.
func metricsOf(t *testing.T, format string, values ...any) transport.Metrics {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, strings.ReplaceAll(format, ";", "\n")+"\n", values...)
	}))
	defer server.Close()
	net := &transport.Network{HTTP: server.Client(), Timeout: time.Minute, Now: time.Now}
	all, err := net.Metrics(t.Context(), []string{server.URL})
	if len(all) != 1 {
		t.Fatalf("got no metrics: %v", err)
	}
	return all[0]
}

func TestSignsOfStalledWork(t *testing.T) {
	const (
		index       = "loki_tsdb_shipper_tables_upload_operation_total{component="
		head        = "cortex_ingester_tsdb_compactions_total %d;cortex_ingester_tsdb_compactions_failed_total %d"
		cleanup     = "cortex_compactor_block_cleanup_"
		lastCleanup = cleanup + "last_successful_run_timestamp_seconds"
		jobs        = "tempo_backend_scheduler_jobs_"
	)
	pages := map[string]string{
		"loki": "loki_ingester_chunks_flushed_total %d;loki_ingester_chunks_flush_failures_total %d;" +
			"loki_ingester_flush_queue_length %d",
		"tempo": "tempo_ingester_failed_flushes_total %d;tempo_ingester_flush_retries_total %d;" +
			"tempo_ingester_flush_duration_seconds %d;tempo_ingester_blocks_flushed_total %d",
		"mimir":     "cortex_ingester_oldest_unshipped_block_timestamp_seconds %d;process_start_time_seconds %d",
		"pyroscope": "up %d",

		"loki index": index + `"new",status="success"} %d;` + index + `"new",status="failure"} %d;` +
			index + `"old",status="success"} %d`,
		"mimir head": head, "cortex head": head,
		"cortex cleanup": cleanup + `completed_total{user_status="active"} %d;` +
			cleanup + `failed_total{user_status="active"} %d;` + cleanup + `completed_total{user_status="deleted"} %d`,
		"cortex cleanups": lastCleanup + `{user_status="active"} %d;` + lastCleanup + `{user_status="deleted"} %d`,
		"tempo scheduler": jobs + `completed_total{job_type="JOB_TYPE_COMPACTION"} %d;` +
			jobs + `failed_total{job_type="JOB_TYPE_COMPACTION"} %d;` +
			jobs + `completed_total{job_type="JOB_TYPE_RETENTION"} %d`,
		"tempo worker": "tempodb_compaction_errors_total %d",
	}
	roles := map[string]string{"cleanup": "compactor", "cleanups": "compactor", "scheduler": "all",
		"worker": "backend-worker"}
	const now = 100_000
	for _, c := range []struct {
		product, name string
		readings      [][]any
		want          string
	}{
		{"loki", "busy", [][]any{{5, 0, 9}, {5, 0, 9}}, "ok ok"},
		{"loki", "never a success", [][]any{{0, 2, 0}, {1, 2, 0}}, "stalled ok"},
		{"loki", "old failures", [][]any{{5, 9, 3}, {8, 9, 3}, {8, 9, 0}}, "unknown ok ok"},
		{"loki", "the queue stands still", [][]any{{5, 9, 3}, {5, 9, 3}, {5, 11, 3}}, "unknown unknown stalled"},
		{"loki index", "an idle period", [][]any{{5, 0, 5}, {5, 2, 7}, {6, 2, 8}}, "ok stalled ok"},
		{"loki index", "only the run at the start", [][]any{{1, 2, 3}, {2, 2, 4}}, "stalled ok"},
		{"loki index", "a later success", [][]any{{2, 2, 4}}, "unknown"},
		{"mimir head", "failures count as done", [][]any{{9, 2}, {11, 4}, {12, 4}}, "unknown stalled ok"},
		{"cortex head", "failures do not count as done", [][]any{{9, 20}, {9, 22}, {10, 22}}, "unknown stalled ok"},
		{"cortex cleanup", "deleted tenants", [][]any{{5, 0, 5}, {5, 2, 7}, {6, 2, 8}}, "ok stalled ok"},
		{"cortex cleanups", "deleted tenants", [][]any{{now - 60, now}, {now - 86400, now}}, "ok stalled"},
		{"tempo scheduler", "only retention jobs end", [][]any{{0, 2, 7}, {1, 2, 8}}, "stalled ok"},
		{"tempo worker", "counts no failures", [][]any{{0}}, "unknown"},
		{"loki", "failures, then a restart", [][]any{{5, 0, 0}, {5, 1, 0}, {5, 2, 0}, {0, 0, 0}}, "ok ok stalled ok"},
		{"tempo", "two failures, then a success", [][]any{{1, 0, 6, 5}, {2, 1, 7, 5}, {2, 2, 8, 6}}, "ok stalled ok"},
		{"mimir", "no block, a new one, an old one", [][]any{{0, 1}, {now - 60, 1}, {now - 3600, 1}}, "ok ok stalled"},
		{"mimir", "an old block after a restart", [][]any{{now - 3600, now - 60}}, "ok"},
		{"pyroscope", "no sign", [][]any{{1}}, "unknown"},
	} {
		name, part, _ := strings.Cut(c.product, " ")
		p := &model.Process{Product: name, URL: "/", Roles: []string{cmp.Or(roles[part], "ingester")}}
		var s workSample
		var got []string
		for _, values := range c.readings {
			switch s = workOf(metricsOf(t, pages[c.product], values...), p, s, time.Unix(now, 0)); {
			case len(s.progress) == 0:
				got = append(got, "unknown")
			case s.progress[0].Stalled == "":
				got = append(got, "ok")
			default:
				got = append(got, "stalled")
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s, %s: got %v, want %s", c.product, c.name, got, c.want)
		}
	}
}

func TestRefusalsAtTheEntrance(t *testing.T) {
	const push = `loki_request_duration_seconds{route="loki_api_v1_push",status_code=`
	const received = `;loki_distributor_bytes_received_total{tenant="a"} %[1]d`
	steady, once := []int{0, 10, 20, 30}, []int{0, 0, 0, 30}
	for _, c := range []struct {
		product, name, page string
		counts              []int
		refused, blocked    int
	}{
		{"loki", "no tenant", push + `"401"} %d`, steady, 30, 0},
		{"loki", "a stranger", push + `"401"} %d`, once, 0, 0},
		{"loki", "unreadable bodies", push + `"400"} %d`, steady, 30, 0},
		{"loki", "a bad line in each request", push + `"400"} %d` + received, steady, 0, 0},
		{"loki", "an unknown reason", `loki_discarded_bytes_total{tenant="a",reason="new"} %d` + received, steady, 0, 1},
		{"tempo", "no tenant", "tempo_receiver_refused_spans %d", steady, 30, 0},
		{"tempo", "a stranger", "tempo_receiver_refused_spans %d", once, 0, 0},
		{"mimir", "request_rate", `cortex_discarded_requests_total{user="a",reason="rate_limited"} %d`, steady, 0, 1},
	} {
		p := &model.Process{Product: c.product, Roles: []string{"distributor"}}
		var before, now sample
		for i, n := range c.counts {
			before, now = now, sampleOf(metricsOf(t, c.page, n), p, time.Unix(int64(i), 0))
			now.follow(&before)
		}
		arrivals, _ := now.arrivals()
		blocked, failed := now.tenants.since(before.tenants).Blocked, now.writes[""].since(before.writes[""]).Failed
		if arrivals.Refused != c.refused || blocked != c.blocked || failed != 0 {
			t.Errorf("%s, %s: got %d refused writes, %d blocked tenants and %d failures, want %d, %d and 0",
				c.product, c.name, arrivals.Refused, blocked, failed, c.refused, c.blocked)
		}
	}
}

func TestFailuresAreRememberedUntilASuccess(t *testing.T) {
	const push = `loki_request_duration_seconds{route="loki_api_v1_push",status_code=`
	var succeeded, failed atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, push+`"204"} %d`+"\n"+push+`"500"} %d`+"\n", succeeded.Load(), failed.Load())
	}))
	defer server.Close()
	r := &round{timeout: time.Minute,
		prober: &Prober{Net: &transport.Network{HTTP: server.Client(), Timeout: time.Minute, Now: time.Now}}}
	p := &model.Process{Product: "loki", URL: server.URL, Roles: []string{"distributor"}}
	var last sample
	for _, step := range []struct {
		name              string
		succeeded, failed int64
		cluster           string
		want              int
	}{
		{"the start", 5, 0, "a", 0},
		{"one failure", 5, 1, "a", 1},
		{"another one", 5, 2, "a", 2},
		{"no requests", 5, 2, "a", 2},
		{"a success", 6, 2, "a", 0},
		{"new failures", 6, 5, "a", 3},
		{"an ingester has returned", 6, 5, "b", 0},
		{"more failures", 6, 7, "b", 2},
		{"a restart", 0, 0, "b", 0},
	} {
		succeeded.Store(step.succeeded)
		failed.Store(step.failed)
		if !last.at.IsZero() {
			last.at = time.Now().Add(-shortestWindow)
		}
		now := r.measure(t.Context(), p, last, false)
		now.remember(&last, step.cluster)
		last = now
		if got := cmp.Or(now.traffic, new(ringapi.Traffic)).Writes.Failed; got != step.want {
			t.Errorf("%s: got %d failed writes, want %d", step.name, got, step.want)
		}
	}
}
