package client_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// startIngesters starts four ingesters, of which 0 and 3 share a zone.
func startIngesters(t *testing.T, factor int, zoneAware bool) *tempoCluster {
	t.Helper()
	const settings = "ingester: {lifecycler: {id: NAME, ring: {replication_factor: %d, zone_awareness_enabled: %t, heartbeat_timeout: 7m}}}"
	c := startTempo(t, fmt.Sprintf(settings, factor, zoneAware), "distributor-0", "ingester-0", "ingester-1", "ingester-2", "ingester-3")
	c.register(t, ingester, "ingester", 4, "a", "b", "c")
	return c
}

func TestSettingsAreRead(t *testing.T) {
	for _, tc := range []struct {
		factor    int
		zoneAware bool
		one, zone string
	}{
		{1, false, "(replication factor 1) would fail", "would fail"},
		{2, false, "yes", "would fail"},
		{3, false, "yes", "would fail"},
		{3, true, "yes", "yes"},
	} {
		t.Run(fmt.Sprint(tc.factor, tc.zoneAware), func(t *testing.T) {
			c := dial(t, startIngesters(t, tc.factor, tc.zoneAware).config())
			checkStop(t, c, tc.one, "ingester-0")
			checkStop(t, c, tc.zone, "ingester-0", "ingester-3")
			s := viewsOf(t, c)[0]
			result, err := model.CanStop([]*model.Snapshot{s}, model.StopRequest{IDs: []string{"ingester-0"}})
			must(t, err)
			warned := slices.ContainsFunc(result.Costs, func(r model.Reason) bool { return r.Code == model.LimitSingleCopies })
			if warned != (tc.factor == 2) || len(result.Assumptions) > 0 {
				t.Errorf("got the limits %q and assumptions %q, want single copies only for factor 2",
					result.Limits, result.Assumptions)
			}
			for _, f := range s.Facts(&s.Rings[0]) {
				if f.Source != model.SourceCluster {
					t.Errorf("got %+v, want it from the cluster", f)
				}
			}
		})
	}
}

// TestSettingsDiffer checks that a yes holds for the settings of each process, whatever the user states.
func TestSettingsDiffer(t *testing.T) {
	cluster := startIngesters(t, 3, false)
	page, _ := cluster.pages.Load("distributor-0/status/config")
	cluster.pages.Store("distributor-0/status/config", strings.Replace(fmt.Sprint(page), "factor: 3", "factor: 1", 1))
	cfg := cluster.config()
	checkStop(t, dial(t, cfg), "(replication factor 1) would fail", "ingester-0")
	cfg.ReplicationFactor = 3
	checkStop(t, dial(t, cfg), "processes report replication factor 1", "ingester-0")
}

// TestUnknownFacts follows the hints of each refusal until the result is yes.
func TestUnknownFacts(t *testing.T) {
	cluster := startIngesters(t, 3, true)
	cfg, zone := client.Config{Seeds: cluster.Seeds()}, []string{"ingester-0", "ingester-3"}
	checkStop(t, dial(t, cfg), "--rf and --zone-aware", zone...)
	cfg.ReplicationFactor = 3
	checkStop(t, dial(t, cfg), "or --zone-aware", zone...)
	cfg.ZoneAware = new(true)
	checkStop(t, dial(t, cfg), "--extend-writes false", zone...)
	cfg.ExtendWrites = new(false)
	checkStop(t, dial(t, cfg), "--assume-ready", zone...)
	later := time.Now().Add(21 * time.Second)
	cfg.AssumeReady, cfg.Now = true, func() time.Time { return later }
	checkStop(t, dial(t, cfg), "--heartbeat-timeout", zone...)
	cfg.HeartbeatTimeout = time.Hour
	checkStop(t, dial(t, cfg), "yes", zone...)
	must(t, cluster.Kill("ingester-1"))
	checkStop(t, dial(t, cfg), "ingester-1 (connection refused)", zone...)
}

func TestActiveButNotReady(t *testing.T) {
	cluster := startIngesters(t, 3, false)
	c := dial(t, cluster.config())
	cluster.pages.Store("ingester-1/ready", "replaying the log")
	checkStop(t, c, "ingester-1 (not ready: replaying the log)", "ingester-0")
	checkStop(t, c, "yes", "ingester-1")
	cluster.pages.Delete("ingester-1/status/config") // the other processes on its host do not stand in for it
	checkStop(t, c, "the readiness of ingester-1 is unknown", "ingester-0")
}

// TestForgetRunningProcess refuses to forget an instance whose heartbeats are missing although it responds.
func TestForgetRunningProcess(t *testing.T) {
	cfg := startIngesters(t, 3, false).config()
	cfg.HeartbeatTimeout, cfg.Now = time.Second, func() time.Time { return time.Now().Add(5 * time.Second) }
	p, err := dial(t, cfg).PlanForget(t.Context(), client.ForgetRequest{Ring: "ingester", IDs: []string{"ingester-1"}})
	must(t, err)
	if got := fmt.Sprint(p.Checks); !strings.Contains(got, "heartbeat refuse it is alive: its process responds") {
		t.Errorf("got %s, want a refusal because the process responds", got)
	}
}

// TestRingInAnotherStore reads a ring that is not gossiped, and whose instances are no nodes.
func TestRingInAnotherStore(t *testing.T) {
	const settings = "ingester: {lifecycler: {id: NAME, ring: {kvstore: {store: etcd}, " +
		"replication_factor: 3, zone_awareness_enabled: false, heartbeat_timeout: 5m}}}"
	cluster := startTempo(t, settings, "distributor-0")
	if s := viewsOf(t, dial(t, cluster.config()))[0]; s.Verdict != model.Unknown || !strings.Contains(s.Problem, "kept in etcd") {
		t.Errorf("without its page: %s (%s), want UNKNOWN because of etcd", s.Verdict, s.Problem)
	}
	var shards []string
	for i := range 3 {
		id := fmt.Sprint("ingester-", i)
		cluster.serve(t, id, settings)
		shards = append(shards, fmt.Sprintf(`{"id":%q,"state":"ACTIVE","address":%q,"timestamp":%q,"tokens":[%d]}`,
			id, cluster.addr(id), time.Now().Format(time.RFC3339), i<<29))
	}
	cluster.pages.Store("distributor-0/ingester/ring", `{"shards":[`+strings.Join(shards, ",")+`]}`)
	cluster.pages.Store("distributor-0/live-store/ring", `{"shards":[]}`)
	overHTTP := cluster.config()
	overHTTP.Seeds, overHTTP.HTTP = nil, []string{cluster.servers["distributor-0"].URL}
	clients := []*client.Client{dial(t, cluster.config()), dial(t, overHTTP)}
	for _, c := range clients {
		if s := viewsOf(t, c)[0]; s.Verdict != model.OK {
			t.Errorf("%s: %s (%s), want OK", s.Mode, s.Verdict, s.Problem)
		}
		checkStop(t, c, "yes", "ingester-0")
	}
	cluster.servers["ingester-2"].Close()
	for _, c := range clients {
		checkStop(t, c, "ingester-2", "ingester-0")
	}
	p, err := clients[0].PlanForget(t.Context(), client.ForgetRequest{Ring: "ingester", IDs: []string{"ingester-2"}})
	must(t, err)
	if err := p.Allowed(true); err == nil || !strings.Contains(err.Error(), "kept in etcd") {
		t.Errorf("forget: got %v, want it blocked because gossip would have no effect", err)
	}
}

// TestOwnersOfTempod stops one owner of a partition under each write path.
func TestOwnersOfTempod(t *testing.T) {
	for _, tc := range []struct {
		path   string
		owners int
		want   string
	}{
		{"replicated", 1, "yes"},
		{"kafka", 1, "no healthy owner"},
		{"kafka", 2, "yes"},
		{"partitions", 2, "too few healthy owners"},
		{"partitions", 3, "yes"},
	} {
		t.Run(fmt.Sprint(tc.path, tc.owners), func(t *testing.T) {
			cluster := start(t, clienttest.Config{})
			cluster.Describe(func(_ string, n *ringapi.Node) {
				n.Product, n.Roles, n.WritePaths = "tempod", []string{"all"}, []string{tc.path}
				if tc.path == "replicated" {
					n.Unused = []string{"live-store", "livestore-partitions"}
				}
			})
			d, err := clienttest.Partitions(1, time.Now(), cluster.Names()[:tc.owners])
			must(t, err)
			must(t, cluster.PutPartitions(parts, d))
			must(t, cluster.Put(stores, clienttest.Ring("node", 3, 0, time.Now())))
			checkStop(t, dial(t, client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour}), tc.want, "node-0")
		})
	}
}

// TestZoneHasLeft checks that partitions are not OK after all owners of a zone have shut down.
func TestZoneHasLeft(t *testing.T) {
	cluster, c := drained(t)
	gone := ring.Instance{ID: "live-store-b", Zone: "b", State: ring.Left, Timestamp: time.Now().Unix()}
	must(t, cluster.Put(stores, &ring.Desc{Instances: map[string]ring.Instance{gone.ID: gone}}))
	if s := viewsOf(t, c)[0]; !strings.Contains(s.Problem, "all owners in zone b have left") {
		t.Errorf("got %s (%s), want a warning about zone b", s.Verdict, s.Problem)
	}
}

// TestGuestCatchesUp joins a cluster that does not gossip. The age of each snapshot must reach back to before a change
// that it lacks.
func TestGuestCatchesUp(t *testing.T) {
	cluster := start(t, clienttest.Config{})
	must(t, cluster.Put(ingester, clienttest.Ring("ingester", 3, 8, time.Now())))
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var changed time.Time
	for s, err := range dial(t, client.Config{Seeds: cluster.Seeds(), Join: true, Poll: time.Second}).Watch(ctx) {
		must(t, err)
		switch {
		case changed.IsZero():
			must(t, cluster.Put(stores, clienttest.Ring("live-store", 1, 0, time.Now())))
			changed = time.Now()
		case len(s.Rings) == 2:
			return
		case s.Mode == model.Join && s.Age(changed) < 0:
			t.Fatalf("the snapshot is dated %s after a change that it lacks", -s.Age(changed))
		}
	}
	t.Error("the change did not arrive")
}
