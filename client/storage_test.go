package client_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/model"
)

// mounted is a platform on which the pod of ingester-0 has some volumes.
type mounted struct {
	podsOf
	lasting map[string]bool
}

func (m mounted) Pods() []model.Pod {
	return []model.Pod{{Name: "ingester-0", Status: "Running", Mounts: &model.Mounts{Lasting: m.lasting}}}
}

func TestStopThatDestroysDataIsRefused(t *testing.T) {
	t.Parallel()
	const lost = "the recent data of ingester-0 would be lost"
	for _, c := range []struct {
		flush   bool
		folder  string
		lasting map[string]bool
		want    string
	}{
		{false, "/var/tempo/wal", nil, lost},
		{false, "/var/tempo/wal", map[string]bool{"/var/tempo": false}, lost},
		{true, "/var/tempo/wal", map[string]bool{"/var/tempo": false}, "yes"},
		{false, "/var/tempo/wal", map[string]bool{"/var/tempo/": true, "/var": false}, "yes"},
		{false, "/var/tempo/wal", map[string]bool{"/var/tempo/wal": false, "/var": true}, lost},
		{false, "/var/tempo-2/wal", map[string]bool{"/var/tempo": true}, lost},
		{false, "wal", map[string]bool{"/data": true}, "yes"},
		{false, "wal", map[string]bool{"/data": false}, lost},
	} {
		t.Run(fmt.Sprint(c.flush, c.folder, c.lasting), func(t *testing.T) {
			t.Parallel()
			cluster := startTempo(t, fmt.Sprintf("storage: {trace: {wal: {path: %s}}}\n"+
				"ingester: {flush_all_on_shutdown: %t, lifecycler: {id: NAME, ring: {replication_factor: 3, "+
				"zone_awareness_enabled: false, heartbeat_timeout: 7m}}}", c.folder, c.flush),
				"distributor-0", "ingester-0", "ingester-1", "ingester-2")
			cluster.register(t, ingester, "ingester", 3)
			cfg := cluster.config()
			cfg.Platform = mounted{podsOf{cluster, "Running"}, c.lasting}
			checkStop(t, dial(t, cfg), c.want, "ingester-0")
			result, err := model.CanStop(viewsOf(t, dial(t, cfg)), model.StopRequest{IDs: []string{"ingester-0"}})
			must(t, err)
			if got := strings.Contains(fmt.Sprint(result.Limits), "until they find its upload"); got != c.flush {
				t.Errorf("got the costs %q, want that of the upload: %t", result.Limits, c.flush)
			}
		})
	}
}

func TestDataOfASilentInstanceCounts(t *testing.T) {
	t.Parallel()
	cluster := startTempo(t, "ingester: {flush_all_on_shutdown: false, lifecycler: {id: NAME, ring: "+
		"{replication_factor: 3, zone_awareness_enabled: false, heartbeat_timeout: 7m}}}",
		"distributor-0", "ingester-0", "ingester-1", "ingester-2")
	cluster.register(t, ingester, "ingester", 3)
	cluster.pages.Delete("ingester-0/status/config")
	cfg := cluster.config()
	cfg.Platform = mounted{podsOf{cluster, "Running"}, nil}
	checkStop(t, dial(t, cfg), "the recent data of ingester-0 would be lost", "ingester-0")
}
