package client_test

import (
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestDepartedIngestersCount lets ingester-3 leave the ring, as Tempo's do on SIGTERM with their recent traces on disk.
func TestDepartedIngestersCount(t *testing.T) {
	const refusal = "lacks the copies of ingester-3 (left "
	for _, tc := range []struct {
		name            string
		zoneAware       bool
		age             time.Duration
		sameZone, other string
	}{
		{"without zones", false, 0, refusal, refusal},
		{"with zones", true, 0, "yes", refusal},
		{"long ago", false, time.Hour, "yes", "yes"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			cluster := startIngesters(t, 3, tc.zoneAware)
			left := clienttest.Edit(cluster.Ring("ingester-0", ingester), "ingester-3", func(i *ring.Instance) {
				i.State, i.Tokens, i.Timestamp = ring.Left, nil, i.Timestamp+1
			})
			must(t, cluster.Put(ingester, left))
			views := viewsOf(t, dial(t, cluster.config()))
			for _, v := range views {
				v.Rings[0].Tombstones[0].At = v.At.Add(-tc.age)
			}
			for id, want := range map[string]string{"ingester-0": tc.sameZone, "ingester-1": tc.other} {
				if got := answer(t, views, id); !strings.Contains(got, want) {
					t.Errorf("can-stop %s: got %q, want %q", id, got, want)
				}
			}
		})
	}
}

// TestAStartingIngesterCounts runs an ingester that replays its WAL. The ring has neither an entry nor a tombstone of it.
func TestAStartingIngesterCounts(t *testing.T) {
	const settings = "ingester: {lifecycler: {id: NAME, availability_zone: a, ring: {replication_factor: 3, zone_awareness_enabled: true}}}"
	cluster := startTempo(t, settings, "distributor-0", "ingester-0", "ingester-1", "ingester-2", "ingester-3")
	cluster.register(t, ingester, "ingester", 3, "a", "b", "c")
	cluster.pages.Store("distributor-0/ready", "starting")
	c := dial(t, cluster.config())
	checkStop(t, c, "yes", "ingester-1")
	checkFact(t, cluster.config(), "departures", "0 in 5m cluster")

	cluster.pages.Store("ingester-3/ready", "starting")
	checkStop(t, c, "ingester-3 (not ready and not in the ring)", "ingester-1")
	checkStop(t, c, "yes", "ingester-0")
	checkFact(t, cluster.config(), "departures", "1 in 5m cluster")
}

// TestAPodOutsideOfTheRingCounts adds one pod to a StatefulSet of zone a, of zone b or of another component.
func TestAPodOutsideOfTheRingCounts(t *testing.T) {
	d, pods := &ring.Desc{Instances: map[string]ring.Instance{}}, []model.Pod{}
	probes := &model.Probes{}
	for _, i := range clienttest.Ring("ingester", 3, 8, time.Now(), "a", "b", "c").Instances {
		i.ID = "ingester-" + i.Zone + "-0"
		d.Instances[i.ID], pods = i, append(pods, model.Pod{Name: i.ID, Status: "Running"})
		probes.Processes = append(probes.Processes, &model.Process{Product: "tempo", Instances: []string{i.ID}})
	}
	for pod, want := range map[string]string{
		"ingester-a-1":  "yes",
		"ingester-b-1":  "ingester-b-1 (pod CrashLoopBackOff and not in the ring)",
		"ingester-b-x1": "yes",
		"compactor-0":   "yes",
	} {
		s := model.Build(&gossip.View{At: time.Now(), Pairs: []wire.Pair{{Key: ingester, Codec: ring.Codec,
			Value: ring.EncodeValue(d)}}},
			model.Options{Probes: probes, ReplicationFactor: 3, ZoneAware: new(true), HeartbeatTimeout: time.Hour,
				Pods: append(pods[:3:3], model.Pod{Name: pod, Status: "CrashLoopBackOff"})})
		if got := answer(t, []*model.Snapshot{s}, "ingester-a-0"); !strings.Contains(got, want) {
			t.Errorf("beside %s: got %q, want %q", pod, got, want)
		}
	}
}

// TestDeparturesInEtcd removes an ingester from a ring in a real etcd, which keeps no tombstone.
func TestDeparturesInEtcd(t *testing.T) {
	server := etcdkv.DefaultConfig()
	if server.Endpoints = []string{os.Getenv("RINGCTL_TEST_ETCD")}; server.Endpoints[0] == "" {
		t.Skip("set RINGCTL_TEST_ETCD=host:port to run against a real etcd server")
	}
	store, err := etcdkv.Open(server, slog.New(slog.DiscardHandler))
	must(t, err)
	t.Cleanup(func() { must(t, store.Close()) })
	for _, tc := range []struct {
		block, want, fact string
	}{
		{"30m", "lacks the copies of ingester-3 (left 20m", "1 in 40m cluster"}, // with two polls of the default
		{"5m", "yes", "0 in 15m cluster"},
	} {
		processes, now := &tempoCluster{servers: map[string]*httptest.Server{}}, time.Now().Truncate(time.Second)
		cfg := client.Config{Etcd: server.Endpoints, KVPrefixes: []string{fmt.Sprintf("departures-%d/", time.Now().UnixNano())},
			Now: func() time.Time { return now }}
		d := clienttest.Ring("ingester", 5, 8, now)
		for id := range d.Instances {
			processes.serve(t, id, "ingester: {max_block_duration: "+tc.block+
				", lifecycler: {id: NAME, ring: {replication_factor: 3, zone_awareness_enabled: false, heartbeat_timeout: 5m}}}")
			clienttest.Edit(d, id, func(i *ring.Instance) { i.Addr = processes.addr(id).String() })
			cfg.HTTPPorts = append(cfg.HTTPPorts, processes.addr(id).Port)
		}
		for age := time.Hour; age >= 0; age -= time.Minute {
			if age < 20*time.Minute {
				delete(d.Instances, "ingester-3")
			}
			for id := range d.Instances {
				clienttest.Edit(d, id, clienttest.HeartbeatAge(now, age))
			}
			must(t, store.CAS(t.Context(), cfg.KVPrefixes[0]+"ring", func([]byte) ([]byte, bool, error) { return ring.EncodeValue(d), false, nil }))
		}
		c := dial(t, cfg)
		checkStop(t, c, tc.want, "ingester-0")
		checkStop(t, c, tc.want, "ingester-1") // from the history of the first check
		checkFact(t, cfg, "departures", tc.fact)
	}
}
