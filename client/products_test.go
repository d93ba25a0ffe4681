package client_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
)

// startProduct starts a distributor and ingesters with factor 3. mark is the section that identifies the product.
func startProduct(t *testing.T, mark, lifecycler string, ingesters int) *tempoCluster {
	t.Helper()
	const settings = "%s: {}\ningester: {lifecycler: {id: NAME, %s ring: {replication_factor: 3, " +
		"zone_awareness_enabled: false, heartbeat_timeout: 7m}}}"
	names := []string{"distributor-0"}
	for n := range ingesters {
		names = append(names, fmt.Sprint("ingester-", n))
	}
	c := startTempo(t, fmt.Sprintf(settings, mark, lifecycler), names...)
	c.register(t, ingester, "ingester", ingesters)
	return c
}

// countUp serves metrics in which each N is ten times the number of readings so far.
func (c *tempoCluster) countUp(lines ...string) {
	c.pages.Store("distributor-0/metrics", counting{new(atomic.Int64), strings.Join(lines, "\n") + "\n"})
}

type counting struct {
	readings *atomic.Int64
	page     string
}

func (c counting) String() string {
	return strings.ReplaceAll(c.page, " N\n", fmt.Sprintf(" %d\n", 10*c.readings.Add(1)))
}

func TestTrafficOutranksTheRing(t *testing.T) {
	const (
		calls    = "# TYPE cortex_distributor_ingester_appends_total counter\n"
		call     = "cortex_distributor_ingester_appends_total"
		failures = "# TYPE cortex_distributor_ingester_append_failures_total counter\n"
		failure  = "cortex_distributor_ingester_append_failures_total"
		writes   = "# TYPE cortex_request_duration_seconds histogram\ncortex_request_duration_seconds_count"
		pushes   = "# TYPE loki_ingester_client_request_duration_seconds histogram\n" +
			"loki_ingester_client_request_duration_seconds_count"
	)
	toLast := calls + call + `{ingester="ingester-2"} N`
	for name, c := range map[string]struct {
		mark, unready string
		metrics       []string
		verdict       model.Verdict
		stop          string
	}{
		"calls succeed": {"blocks_storage", "", []string{toLast}, model.OK, "yes"},
		"calls fail": {"blocks_storage", "", []string{toLast, failures + failure + `{ingester="ingester-2",status="5xx"} N`},
			model.Warning, "ingester-2 (10 of the last 10 calls of distributor-0"},
		"calls failed earlier": {"blocks_storage", "",
			[]string{toLast, failures + failure + `{ingester="ingester-2",status="5xx"} 900`}, model.OK, "yes"},
		"a limit refuses calls": {"blocks_storage", "",
			[]string{toLast, failures + failure + `{ingester="ingester-2",status="4xx"} N`}, model.OK, "yes"},
		"writes fail": {"blocks_storage", "", []string{writes + `{route="api_v1_push",status_code="500"} N`},
			model.Critical, "writes of distributor-0"},
		"a limit refuses writes": {"blocks_storage", "", []string{writes + `{route="api_v1_push",status_code="429"} N`},
			model.OK, "yes"},
		"calls to an unnamed instance fail": {"schema_config", "",
			[]string{pushes + `{operation="/logproto.Pusher/Push",status_code="5xx"} N`}, model.Warning, "its log names"},
		"unready for another instance": {"schema_config", "Ingester not ready: instance 10.0.0.9:9095 past heartbeat timeout",
			nil, model.OK, "yes"},
		"unready, and calls succeed": {"blocks_storage", "a new reason", []string{toLast}, model.OK, "yes"},
		"unready without traffic":    {"blocks_storage", "a new reason", nil, model.Warning, "not ready: a new reason"},
		"stopping, and calls succeed": {"blocks_storage", "Application is stopping", []string{toLast},
			model.Warning, "not ready: Application is stopping"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := startProduct(t, c.mark, "", 3)
			if cluster.countUp(c.metrics...); c.unready != "" {
				cluster.pages.Store("ingester-2/ready", c.unready)
			}
			cl := dial(t, cluster.config())
			if s := viewsOf(t, cl)[0]; s.Verdict != c.verdict {
				t.Errorf("got %s (%s), want %s", s.Verdict, s.Problem, c.verdict)
			}
			checkStop(t, cl, c.stop, "ingester-0")
		})
	}
}

func TestStrictRefusesAYesWithACost(t *testing.T) {
	for _, mark := range []string{"schema_config", "blocks_storage", "pyroscopedb", "storage"} {
		for _, unregister := range []bool{true, false} {
			t.Run(fmt.Sprint(mark, " ", unregister), func(t *testing.T) {
				t.Parallel()
				cluster := startProduct(t, mark, fmt.Sprintf("unregister_on_shutdown: %t,", unregister), 3)
				views := viewsOf(t, dial(t, cluster.config()))
				for _, strict := range []bool{false, true} {
					result, err := model.CanStop(views, model.StopRequest{IDs: []string{"ingester-0"}, Strict: strict})
					must(t, err)
					named := strings.Contains(fmt.Sprint(result.Limits), "set ingester.lifecycler.unregister_on_shutdown: false")
					if want := !strict || !unregister; result.OK != want || named != unregister {
						t.Errorf("strict %t: got %t for %v with the limits %q, want %t",
							strict, result.OK, result.Reasons, result.Limits, want)
					}
				}
			})
		}
	}
}

func TestRingPagesOfOtherProducts(t *testing.T) {
	now := time.Now().UTC()
	shards := func(layout string) string {
		var all []string
		for id, i := range clienttest.Ring("ingester", 3, 1, now).Instances {
			all = append(all, fmt.Sprintf(`{"id": %q, "address": %q, "state": "ACTIVE", "timestamp": %q, `+
				`"registered_timestamp": "", "tokens": [%d]}`, id, i.Addr, now.Format(layout), i.Tokens[0]))
		}
		return `{"shards": [` + strings.Join(all, ",") + `]}`
	}
	const partitions = `{"partitions": [{"id": 0, "state": 2, "owner_ids": ["ingester-0"], "tokens": [1]}]}`
	for want, pages := range map[string]map[string]string{
		"ingester":                      {"/ingester/ring": shards("2006-01-02 15:04:05.999999999 -0700 MST")},
		"ingester ingester-partitions":  {"/ring": shards(time.RFC3339), "/partition-ring": partitions},
		"ingester livestore-partitions": {"/ingester/ring": shards(time.RFC3339), "/partition-ring": partitions},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, cmp.Or(pages[r.URL.Path], "<html>the same for every other path</html>"))
		}))
		defer server.Close()
		s, err := dial(t, client.Config{HTTP: []string{server.URL}}).Snapshot(t.Context())
		must(t, err)
		got := s.Rings[0].Name
		for _, r := range s.PartitionRings {
			got += " " + r.Name
		}
		if got != want || s.Rings[0].HealthyCount != 3 {
			t.Errorf("got the rings %q with %d healthy instances, want %q with 3", got, s.Rings[0].HealthyCount, want)
		}
	}
}
