package client_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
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

// hooked is a platform on which the pod of ingester-0 has no volume, but a preStop hook.
type hooked struct {
	podsOf
	hook string
}

func (h hooked) Pods() []model.Pod {
	return []model.Pod{{Name: "ingester-0", Status: "Running", Mounts: &model.Mounts{},
		Lifecycle: &model.PodLifecycle{PreStop: h.hook}}}
}

// TestWhatSavesTheDataOfAnIngester reaches the rings without the platform, as with Consul.
func TestWhatSavesTheDataOfAnIngester(t *testing.T) {
	t.Parallel()
	cluster := startTempo(t, "schema_config: {}\ningester: {wal: {flush_on_shutdown: false}, lifecycler: {id: NAME}}",
		"ingester-0")
	cluster.register(t, ingester, "ingester", 1)
	check := func(hook string, want bool) {
		t.Helper()
		cfg := cluster.config()
		cfg.Pods = hooked{podsOf{cluster, "Running"}, hook}
		s := viewsOf(t, dial(t, cfg))[0]
		if _, got := s.DataLoss(&s.Rings[0]); got != want {
			t.Errorf("hook %q, %d partition rings: got a loss: %t, want %t", hook, len(s.PartitionRings), got, want)
		}
	}
	check("/ingester/shutdown", false)
	check("sh -c curl 'localhost:3100/ingester/shutdown?terminate=false'", false)
	check("/ingester/shutdown?flush=false", true)
	check("sleep 10", true)
	d, err := clienttest.Partitions(1, time.Now(), []string{"ingester-0"})
	must(t, err)
	must(t, cluster.PutPartitions("collectors/ingester-partitions-key", d))
	check("", true) // it resumes at its committed offset
}

func TestBlockBuilderStaysWithItsPartition(t *testing.T) {
	t.Parallel()
	cluster := startTempo(t, "block_builder: {instance_id: NAME, partitions_per_instance: 2}",
		"block-builder-0", "live-store-0")
	d, err := clienttest.Partitions(3, time.Now())
	must(t, err)
	must(t, cluster.PutPartitions(parts, d))
	s := viewsOf(t, dial(t, cluster.config()))[0]
	for pod, want := range map[string]string{
		"block-builder-1": "true no other block-builder writes partition 2 into blocks",
		"block-builder-2": "true ", "live-store-1": "false "} {
		is, reason := s.BuilderNeeded(pod, func(name string) bool { return name == "block-builder-0" })
		if got, _, _ := strings.Cut(fmt.Sprint(is, " ", reason), ","); got != want {
			t.Errorf("%s: got %q, want %q", pod, got, want)
		}
	}
}
