package client_test

import (
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/kv/consulkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/consultest"
)

// startConsul starts a Consul with one value and sets its token in the environment.
func startConsul(t *testing.T, key string, value []byte) string {
	t.Helper()
	cfg := consulkv.DefaultConfig()
	cfg.Host, cfg.ACLToken = consultest.Start(t, "sesame"), "sesame"
	t.Setenv("CONSUL_HTTP_TOKEN", cfg.ACLToken)
	t.Setenv("CONSUL_HTTP_TOKEN_FILE", "")
	store, err := consulkv.Open(cfg, slog.New(slog.DiscardHandler))
	must(t, err)
	must(t, store.CAS(t.Context(), key, func([]byte) ([]byte, bool, error) { return value, false, nil }))
	return cfg.Host
}

func TestRingInConsul(t *testing.T) {
	processes := &tempoCluster{servers: map[string]*httptest.Server{}}
	d := clienttest.Ring("ingester", 4, 8, time.Now())
	var cfg client.Config
	for id := range d.Instances {
		processes.serve(t, id, "ingester: {lifecycler: {id: NAME, ring: {replication_factor: 3, zone_awareness_enabled: false, heartbeat_timeout: 5m}}}")
		clienttest.Edit(d, id, func(i *ring.Instance) { i.Addr = processes.addr(id).String() })
		cfg.HTTPPorts = append(cfg.HTTPPorts, processes.addr(id).Port)
	}
	processes.pages.Delete("ingester-3/status/config")
	clienttest.Edit(d, "ingester-3", clienttest.HeartbeatAge(time.Now(), time.Hour))
	cfg.Consul, cfg.KVPrefixes = startConsul(t, "tempo/ring", ring.EncodeValue(d)), []string{"tempo/"}
	c := dial(t, cfg)
	checkStop(t, c, "ingester-3 (heartbeat older than 5m", "ingester-0")

	_, err := c.Forget(t.Context(), client.ForgetRequest{Ring: "ingester", IDs: []string{"ingester-3"}}, false)
	must(t, err)
	delete(d.Instances, "ingester-3")
	if got := viewsOf(t, c)[0].Desc("tempo/ring"); string(ring.EncodeValue(got)) != string(ring.EncodeValue(d)) {
		t.Errorf("stored %+v, want %+v", got, d)
	}
	checkStop(t, c, "yes", "ingester-0")
	checkFact(t, cfg, "departures", "not recorded unknown")
	_, _, err = c.HoldStop(t.Context(), model.StopRequest{IDs: []string{"ingester-1"}}, anHour)
	must(t, err)
	checkStop(t, c, "first has a lease on ingester-1", "ingester-0")

	t.Setenv("CONSUL_HTTP_TOKEN", "wrong")
	if _, err := c.Snapshot(t.Context()); model.CodeOf(err) != model.CodeNoView {
		t.Errorf("with a wrong token: got %v, want no view", err)
	}
}

func TestPartitionsInConsul(t *testing.T) {
	d, err := clienttest.Partitions(2, time.Now(), []string{"live-store-0"}, []string{"live-store-1"})
	must(t, err)
	c := dial(t, client.Config{Consul: startConsul(t, parts, partition.EncodeValue(d))})
	for _, action := range []client.Action{client.Deactivate, client.Lock, client.Unlock, client.RemoveOwner, client.RemovePartition} {
		p, err := c.PlanPartition(t.Context(), client.PartitionRequest{Partition: 1, Owner: "live-store-1", Action: action})
		must(t, err)
		_, err = c.Apply(t.Context(), p, client.ApplyOptions{Force: true}) // no process tells the state of Kafka
		must(t, err)
	}
	if got := viewsOf(t, c)[0].PartitionDesc(parts); len(got.Partitions) != 1 || len(got.Owners) != 1 {
		t.Errorf("stored %d partitions and the owners %v, want one of each and no tombstones", len(got.Partitions), got.Owners)
	}
}

func TestWrongPrefixNamesTheRightOne(t *testing.T) {
	consul := startConsul(t, "tempo/ring", ring.EncodeValue(&ring.Desc{}))
	const hint = "the state contains no ring; the store has rings under tempo/ (see --kv-prefix)"
	for prefix, want := range map[string]string{"": hint, "temp0/": hint, "tempo/": ""} {
		c := dial(t, client.Config{Consul: consul, KVPrefixes: strings.Fields(prefix)})
		if got := viewsOf(t, c)[0].MissingRings(); got != want {
			t.Errorf("prefix %q: got %q, want %q", prefix, got, want)
		}
		_, err := c.PlanForget(t.Context(), client.ForgetRequest{Ring: "ingester", IDs: []string{"ingester-0"}})
		if want != "" && model.HintOf(err) != want {
			t.Errorf("prefix %q: got %v with the hint %q, want %q", prefix, err, model.HintOf(err), want)
		}
	}
}
