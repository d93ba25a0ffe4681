package enginetest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/consulkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/kvtest"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// ringServer is an etcd or a Consul.
type ringServer struct {
	kv.Store
	kvstore string // the section of a ring that uses the server
}

// startServer runs a program until the test ends.
func startServer(t *testing.T, program string, args ...string) {
	cmd := exec.CommandContext(t.Context(), program, args...)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // it was killed
}

func startConsul(t *testing.T) ringServer {
	addrs := kvtest.Addrs(t, 3)
	startServer(t, "consul", "agent", "-dev", "-hcl", "disable_update_check = true", "-bind", "127.0.0.1",
		"-client", "127.0.0.1", "-http-port", addrs[0].Port, "-serf-lan-port", addrs[1].Port, "-server-port", addrs[2].Port,
		"-grpc-port", "-1", "-dns-port", "-1", "-serf-wan-port", "-1")
	c := consulkv.DefaultConfig()
	c.Host = addrs[0].HostPort
	store, err := consulkv.Open(c, slog.New(slog.DiscardHandler))
	must(t, err)
	return ringServer{store, fmt.Sprintf("{store: consul, consul: {host: %q}}", c.Host)}
}

func startEtcd(t *testing.T) ringServer {
	addrs := kvtest.Addrs(t, 2)
	clients, peers := "http://"+addrs[0].HostPort, "http://"+addrs[1].HostPort
	startServer(t, "etcd", "--data-dir", t.TempDir(), "--listen-client-urls", clients, "--advertise-client-urls", clients,
		"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", "default="+peers)
	c := etcdkv.DefaultConfig()
	c.Endpoints = []string{addrs[0].HostPort}
	store, err := etcdkv.Open(c, slog.New(slog.DiscardHandler))
	must(t, err)
	t.Cleanup(func() { must(t, store.Close()) })
	return ringServer{store, fmt.Sprintf("{store: etcd, etcd: {endpoints: [%q]}}", addrs[0].HostPort)}
}

// recordRings copies the entries that a process writes to a server, each with the page that the process shows for it.
func (r *recording) recordRings(name string, server ringServer) {
	until(r.t, name+" responds", func() error {
		_, err := server.List(r.t.Context(), "")
		return err
	})
	r.start(r.t.TempDir(), strings.ReplaceAll(`
distributor: {ring: {kvstore: STORE}}
ingester: {lifecycler: {num_tokens: 8, ring: {kvstore: STORE}}}
live_store: {ring: {kvstore: STORE}, partition_ring: {kvstore: STORE, min_partition_owners_duration: 1ms}}
querier: {ring: {kvstore: STORE}}
backend_worker: {ring: {kvstore: STORE}}
`, "STORE", server.kvstore), "--instance.zone=zone-a")
	defer r.node.kill()
	defaults := config.Default(config.TargetAll, "data")
	for _, ringName := range []string{config.RingDistributor, config.RingIngester, config.RingLiveStore,
		config.RingPartitions, config.RingQuerier, config.RingWorker} {
		spec := config.RingNamed(ringName)
		entry := ringEntry{Store: name, Ring: ringName, Key: spec.StoreKey(&defaults)}
		until(r.t, "ring "+ringName+" is unchanged while its page is read", func() error {
			before, beforeErr := server.Get(r.t.Context(), entry.Key)
			pageErr := page(r.node, spec.Path, &entry.Page)
			after, afterErr := server.Get(r.t.Context(), entry.Key)
			entry.Value = after
			if len(after) == 0 || !bytes.Equal(before, after) {
				return fmt.Errorf("got %x and then %x", before, after)
			}
			return errors.Join(beforeErr, pageErr, afterErr)
		})
		r.Entries = append(r.Entries, entry)
	}
}

// checkRingEntries decodes the entries of etcd and Consul, and compares them with the pages of the release.
func (f *fixture) checkRingEntries(t *testing.T) {
	defaults := config.Default(config.TargetAll, "data")
	for _, e := range f.Entries {
		spec := config.RingNamed(e.Ring)
		if got := spec.StoreKey(&defaults); got != e.Key {
			t.Errorf("ring %s in %s: tempod reads the key %s, want %s", e.Ring, e.Store, got, e.Key)
		}
		decode := decodeInstances
		if spec.Partitions != nil {
			decode = decodePartitions
		}
		if got, want := decode(t, e); !reflect.DeepEqual(got, want) {
			t.Errorf("ring %s in %s:\n got %+v\nwant %+v", e.Ring, e.Store, got, want)
		}
	}
}

func decodeInstances(t *testing.T, e ringEntry) (got, want any) {
	desc, err := ring.DecodeValue(e.Value)
	must(t, err)
	var shown ringapi.RingPage
	must(t, json.Unmarshal(e.Page, &shown))
	seconds := func(at time.Time) int64 { return max(at.Unix(), 0) } // a page shows "never" as the year 1
	instances := map[string]ring.Instance{}
	for _, s := range shown.Shards {
		if state := cmp.Or(s.StoredState, s.State); state != desc.Instances[s.ID].State.String() {
			t.Errorf("ring %s in %s: got the state %s, want %s", e.Ring, e.Store, desc.Instances[s.ID].State, state)
		}
		instances[s.ID] = ring.Instance{ID: s.ID, Addr: s.Address, Zone: s.Zone, Tokens: s.Tokens, Versions: s.Versions,
			State: desc.Instances[s.ID].State, Timestamp: seconds(s.Timestamp), ReadOnly: s.ReadOnly,
			RegisteredTimestamp: seconds(s.RegisteredTimestamp), ReadOnlyUpdatedTimestamp: seconds(s.ReadOnlyUpdatedTimestamp)}
	}
	return fmt.Sprintf("%+v", desc.Instances), fmt.Sprintf("%+v", instances) // in which empty and nil are equal
}

func decodePartitions(t *testing.T, e ringEntry) (got, want any) {
	desc, err := partition.DecodeValue(e.Value)
	must(t, err)
	var shown ringapi.PartitionPage
	must(t, json.Unmarshal(e.Page, &shown))
	partitions, owners := map[int32]partition.Partition{}, []string{}
	for _, p := range shown.Partitions {
		partitions[p.ID] = partition.Partition{ID: p.ID, Tokens: p.Tokens, State: partition.State(p.State),
			StateTimestamp: p.StateTimestamp.Unix(), StateChangeLocked: p.StateChangeLocked}
		owners = append(owners, p.OwnerIDs...)
	}
	return []any{desc.Partitions, slices.Sorted(maps.Keys(desc.Owners))}, []any{partitions, owners}
}
