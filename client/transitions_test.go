package client_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// startStopping starts zone-aware ingesters like startIngesters, and more if named, with one more setting of their lifecycler.
func startStopping(t *testing.T, lifecycler string, extend bool, more ...string) *tempoCluster {
	t.Helper()
	const settings = `distributor:
  extend_writes: %t
ingester:
  lifecycler:
    id: NAME
    %s
    ring: {replication_factor: 3, zone_awareness_enabled: true}`
	names := append([]string{"distributor-0", "ingester-0", "ingester-1", "ingester-2", "ingester-3"}, more...)
	c := startTempo(t, fmt.Sprintf(settings, extend, lifecycler), names...)
	c.register(t, ingester, "ingester", len(names)-1, "a", "b", "c")
	return c
}

// checkZoneRestart checks the stop of the two ingesters of zone a, and that a rollout goes by zones only if that is a yes.
func checkZoneRestart(t *testing.T, cfg client.Config, want string) {
	t.Helper()
	c := dial(t, cfg)
	checkStop(t, c, want, "ingester-0", "ingester-3")
	checkStop(t, c, "yes", "ingester-0")
	s := viewsOf(t, c)[0]
	if got := s.RestartsByZone(&s.Rings[0]); got != (want == "yes") {
		t.Errorf("restarts by zone: got %t, want %t", got, !got)
	}
}

// TestAZoneThatStaysInactive stops the two ingesters of a zone. Extended to both, a replica set has four members and needs three.
func TestAZoneThatStaysInactive(t *testing.T) {
	const refusal = "set distributor.extend_writes: false"
	for _, tc := range []struct {
		lifecycler string
		extend     bool
		want       string
	}{
		{"unregister_on_shutdown: true", true, "yes"},
		{"unregister_on_shutdown: false", false, "yes"},
		{"unregister_on_shutdown: false", true, refusal},
		{"final_sleep: 0s", true, "yes"},
		{"final_sleep: 30s", true, refusal},
		{"observe_period: 10s", true, refusal},
	} {
		t.Run(fmt.Sprint(tc.lifecycler, " ", tc.extend), func(t *testing.T) {
			checkZoneRestart(t, startStopping(t, tc.lifecycler, tc.extend).config(), tc.want)
		})
	}
}

// TestOneOfTwoMayNotLeave stops two of a zone's three ingesters. The third replaces them only if both are seen as LEAVING.
func TestOneOfTwoMayNotLeave(t *testing.T) {
	cluster := startStopping(t, "unregister_on_shutdown: false", true, "ingester-4", "ingester-5", "ingester-6")
	checkZoneRestart(t, cluster.config(), "with ingester-0 LEAVING")
}

// TestExtendedWritesAreUnknown stops a zone of processes whose settings cannot be read.
func TestExtendedWritesAreUnknown(t *testing.T) {
	seeds := startIngesters(t, 3, true).Seeds()
	for _, tc := range []struct {
		product string
		extend  *bool
		want    string
		fact    string
	}{
		{"", nil, "--extend-writes false", "any unknown"},
		{"tempo", nil, "--extend-writes false", "any unknown"},
		{"tempo", new(true), "set distributor.extend_writes: false", "true given"},
		{"tempo", new(false), "yes", "false given"},
		{"mimir", nil, "yes", "false default"},
	} {
		t.Run(tc.product+" "+tc.fact, func(t *testing.T) {
			cfg := client.Config{Seeds: seeds, Product: tc.product, ExtendWrites: tc.extend, ReplicationFactor: 3, ZoneAware: new(true),
				HeartbeatTimeout: time.Hour, AssumeReady: true}
			checkZoneRestart(t, cfg, tc.want)
			checkFact(t, cfg, "extended writes", tc.fact)
		})
	}
}

// checkFact checks the value and the source of a fact about the ingesters.
func checkFact(t *testing.T, cfg client.Config, name, want string) {
	t.Helper()
	s, got := viewsOf(t, dial(t, cfg))[0], "no such fact"
	for _, f := range s.Facts(&s.Rings[0]) {
		if f.Name == name {
			got = fmt.Sprint(f.Value, " ", f.Source)
		}
	}
	if got != want {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestTheUserDoesNotOverruleExtendedWrites(t *testing.T) {
	cfg := startStopping(t, "unregister_on_shutdown: false", true).config()
	cfg.ExtendWrites = new(false)
	checkZoneRestart(t, cfg, "set distributor.extend_writes: false")
}

// TestADeadIngesterHasTheSettingsOfTheOthers restarts a zone in which one ingester no longer shows its settings.
func TestADeadIngesterHasTheSettingsOfTheOthers(t *testing.T) {
	cluster := startStopping(t, "unregister_on_shutdown: true", true)
	must(t, cluster.Kill("ingester-3"))
	checkStop(t, dial(t, cluster.config()), "yes", "ingester-0", "ingester-3")
}

func TestAYesNamesTheLimitOfUnregistering(t *testing.T) {
	for _, unregister := range []bool{true, false} {
		cluster := startStopping(t, fmt.Sprint("unregister_on_shutdown: ", unregister), true)
		result, _, err := dial(t, cluster.config()).CanStop(t.Context(), model.StopRequest{IDs: []string{"ingester-0"}})
		must(t, err)
		if named := strings.Contains(fmt.Sprint(result.Limits), "unregister_on_shutdown: false"); !result.OK || named != unregister {
			t.Errorf("unregister %t: got %+v, want a yes that names the setting only if it is true", unregister, result)
		}
	}
}

// TestAJoiningInstanceMayBecomeActive stops an instance that writes still avoid. With factor 2, they need it once it is ACTIVE.
func TestAJoiningInstanceMayBecomeActive(t *testing.T) {
	for _, tc := range []struct {
		state  ring.State
		factor int
		want   string
	}{
		{ring.Joining, 2, "node-3 became ACTIVE without serving"},
		{ring.Pending, 2, "node-3 became ACTIVE without serving"},
		{ring.Joining, 3, "yes"},
		{ring.Pending, 3, "yes"},
	} {
		t.Run(fmt.Sprint(tc.state, tc.factor), func(t *testing.T) {
			cluster := start(t, clienttest.Config{Names: []string{"node-0", "node-1", "node-2", "node-3"}})
			must(t, cluster.Put(ingester, clienttest.Edit(clienttest.Ring("node", 4, 8, time.Now()), "node-3", func(i *ring.Instance) {
				if i.State = tc.state; tc.state == ring.Pending {
					i.Tokens = nil
				}
			})))
			cfg := client.Config{Seeds: cluster.Seeds(), ReplicationFactor: tc.factor, ZoneAware: new(false), HeartbeatTimeout: time.Hour}
			checkStop(t, dial(t, cfg), tc.want, "node-3")
		})
	}
}
