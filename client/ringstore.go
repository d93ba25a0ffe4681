package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/kv"
	"github.com/ringctl/ringctl/engine/partition"
	"github.com/ringctl/ringctl/engine/ring"
)

// ringStore reads and changes rings in etcd or Consul. To the rest of the client it is a cluster with a single view and
// no nodes.
type ringStore struct {
	kvServer
	prefixes []string
}

// newRingStore returns the store that a configuration selects; nil if it selects none.
func newRingStore(cfg *Config) (*ringStore, error) {
	s := &ringStore{prefixes: cfg.KVPrefixes}
	switch {
	case len(cfg.Etcd) == 0 && cfg.Consul == "":
		return nil, nil
	case len(cfg.Etcd) > 0 && cfg.Consul != "", len(cfg.Seeds)+len(cfg.HTTP) > 0, cfg.Platform != nil:
		return nil, errors.New("etcd or Consul is set beside another way to connect; use only one")
	case cfg.Consul != "":
		s.kvServer = newKVServer("consul", []string{cfg.Consul}, cfg.TLS)
	default:
		s.kvServer = newKVServer("etcd", cfg.Etcd, cfg.TLS)
	}
	if slices.ContainsFunc(s.addrs, func(addr string) bool { return portOf(addr) == 0 || strings.ContainsAny(addr, "@/") }) {
		return nil, fmt.Errorf("invalid address of %s: use HOST:PORT or https://HOST:PORT", s.kind)
	}
	if len(s.prefixes) == 0 {
		s.prefixes = []string{kv.Prefix, "rulers/", "alertmanagers/"}
	}
	return s, nil
}

// pull reads all keys with the prefixes.
func (s *ringStore) pull(ctx context.Context) (*gossip.View, error) {
	view := &gossip.View{From: s.String()}
	err := s.use(ctx, func(store kv.Store) error {
		var keys []string
		for _, prefix := range s.prefixes {
			found, err := store.List(ctx, prefix)
			if err != nil {
				return err
			}
			keys = append(keys, found...)
		}
		slices.Sort(keys)
		for _, key := range slices.Compact(keys) {
			value, err := store.Get(ctx, key)
			if err != nil {
				return err
			}
			if len(value) > 0 {
				view.Pairs = append(view.Pairs, gossip.Pair{Key: key, Value: value, Codec: storedCodec(key, value)})
				view.Bytes += len(value)
			}
		}
		return nil
	})
	return view, err
}

// storedCodec returns the codec of a value, which these stores do not record; "" if it is no ring.
func storedCodec(key string, value []byte) string {
	if strings.HasSuffix(model.ProfileOf("", key).Name, "-partitions") {
		return partition.Codec
	}
	if codec := codecOf(value); codec != "" {
		return codec
	}
	if _, err := ring.DecodeValue(value); err == nil || model.ProfileOf("", key).Name == "ingester" {
		return ring.Codec
	}
	return ""
}

// send merges a change by compare-and-swap. These stores keep no tombstones: readers would take them for entries.
func (s *ringStore) send(ctx context.Context, change gossip.Pair, now time.Time) error {
	return s.update(ctx, change.Key, func(stored []byte) ([]byte, error) {
		switch {
		case stored == nil:
			return nil, fmt.Errorf("%s no longer exists", change.Key)
		case change.Codec == partition.Codec:
			return mergePartitions(stored, change.Value, now)
		}
		return removeInstances(stored, change.Value)
	})
}

// removeInstances removes the instances of tombstones, unless they have sent a heartbeat since.
func removeInstances(stored, tombstones []byte) ([]byte, error) {
	d, err := ring.DecodeValue(stored)
	removed, changeErr := ring.DecodeValue(tombstones)
	if err := errors.Join(err, changeErr); err != nil {
		return nil, err
	}
	for id, tombstone := range removed.Instances {
		if d.Instances[id].Timestamp <= tombstone.Timestamp {
			delete(d.Instances, id)
		}
	}
	return ring.EncodeValue(d), nil
}

func mergePartitions(stored, change []byte, now time.Time) ([]byte, error) {
	d, err := partition.DecodeValue(stored)
	changed, changeErr := partition.DecodeValue(change)
	if err := errors.Join(err, changeErr); err != nil {
		return nil, err
	}
	for id := range changed.Partitions {
		if _, ok := d.Partitions[id]; !ok { // removed in the meantime
			delete(changed.Partitions, id)
		}
	}
	partition.Merge(d, changed, false, now)
	maps.DeleteFunc(d.Partitions, func(_ int32, p partition.Partition) bool { return p.State == partition.Deleted })
	maps.DeleteFunc(d.Owners, func(_ string, o partition.Owner) bool { return o.State == partition.OwnerDeleted })
	return partition.EncodeValue(d), nil
}

// probeStore probes the instances of a store, and notes the rings with data that they keep elsewhere.
func (r *probeRound) probeStore(ctx context.Context) {
	s, store := r.views[0], r.client.store
	// A Consul agent usually runs on loopback. Stating the HTTP port tells it from a tunnel.
	local := isLoopback(hostOf(store.addrs[0]))
	r.route = route{loopback: local, network: !local || runsHere(s) || r.client.cfg.HTTPPort != 0}
	for i := range s.Rings {
		r.Stores[s.Rings[i].Key] = store.kind
	}
	probeEach(ctx, r, r.entriesWithoutProcess(), r.probeEntry)
	runs := func(role, key string) bool {
		return slices.ContainsFunc(r.Processes, func(p *model.Process) bool {
			if p.Report != nil {
				return p.Runs(role) && !slices.Contains(p.Report.Unused, role)
			}
			// Target all of Tempo 2 has the settings of a live-store, but runs none.
			return slices.Contains(p.Roles, role) || role == "ingester" && p.Runs(role) && p.Config.Ring(key) != nil
		})
	}
	const elsewhere = ", which has another store or --kv-prefix"
	if _, ok := s.Ring("ingester"); !ok && runs("ingester", "ring") {
		r.Unread = append(r.Unread, "ingester"+elsewhere)
	}
	if p, ok := s.PartitionRing("livestore-partitions"); (!ok || p.InstanceRing == "") && runs("live-store", "live-store") {
		r.Unread = append(r.Unread, "of the live-stores or their partitions"+elsewhere)
	}
}
