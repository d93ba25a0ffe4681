package source

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Store reads and changes rings in etcd or Consul. It is a cluster with a single view and no nodes, so its methods
// ignore addresses.
type Store struct {
	Net    *transport.Network
	Server transport.KVServer
	// Prefixes select the keys of the rings; nil is the defaults of all products.
	Prefixes []string
}

// Mode implements [Source].
func (*Store) Mode() model.Mode { return model.Store }

// Seeds returns the name of the store.
func (s *Store) Seeds(context.Context) ([]string, error) { return []string{s.Server.String()}, nil }

// First implements [Source].
func (s *Store) First(ctx context.Context) (*View, error) {
	view, err := s.Pull(ctx, "", s.Net.Timeout)
	if err != nil {
		const hint = "check the address, --tls-*, and ETCDCTL_USER or CONSUL_HTTP_TOKEN"
		return nil, noView("read "+s.Server.String(), hint, err)
	}
	return view, nil
}

// Survey returns the only view.
func (s *Store) Survey(ctx context.Context, _ int, build Builder) (*Survey, error) {
	view, err := s.First(ctx)
	if err != nil {
		return nil, err
	}
	return &Survey{Views: []*model.Snapshot{build(view, nil)}, Contacts: map[string]model.Contact{}}, nil
}

// Extend adds nothing.
func (*Store) Extend(context.Context, *Survey, []*model.Process, Builder) {}

// Pull reads all keys with the prefixes.
func (s *Store) Pull(ctx context.Context, _ string, limit time.Duration) (*View, error) {
	ctx, cancel := context.WithTimeout(ctx, min(limit, s.Net.Timeout))
	defer cancel()
	prefixes := s.Prefixes
	if len(prefixes) == 0 {
		prefixes = product.Collect(product.All(), (*product.Product).Prefixes)
	}
	view := &gossip.View{From: s.Server.String()}
	err := s.Server.Use(ctx, func(store kv.Store) error {
		var keys []string
		for _, prefix := range prefixes {
			found, err := store.List(ctx, prefix)
			if err != nil {
				return err
			}
			keys = append(keys, found...)
		}
		if len(keys) == 0 {
			return checkAccess(ctx, store, prefixes)
		}
		slices.Sort(keys)
		for _, key := range slices.Compact(keys) {
			value, err := store.Get(ctx, key)
			if err != nil {
				return err
			}
			if len(value) > 0 {
				view.Pairs = append(view.Pairs, wire.Pair{Key: key, Value: value, Codec: storedCodec(key, value)})
				view.Bytes += len(value)
			}
		}
		return nil
	})
	if err != nil {
		return nil, transport.Printable(err)
	}
	view.At = s.Net.Now()
	return &View{View: view, Mode: model.Store}, nil
}

// checkAccess returns an error if no ring may be read under any of the prefixes. Consul leaves the keys that a token
// may not read out of a listing, so a missing token looks like an empty store. It does refuse to read such a key.
func checkAccess(ctx context.Context, store kv.Store, prefixes []string) (err error) {
	for _, prefix := range slices.Backward(prefixes) {
		if _, err = store.Get(ctx, prefix+"ring"); err == nil {
			return nil
		}
	}
	return err
}

// storedCodec returns the codec of a value, which these stores do not record; "" if it is no ring.
func storedCodec(key string, value []byte) string {
	spec := product.Named("").Ring(key)
	if spec.Partitions != nil || strings.HasSuffix(spec.Name, "-partitions") {
		return partition.Codec
	}
	if codec := codecOf(value); codec != "" {
		return codec
	}
	if _, err := ring.DecodeValue(value); err == nil || spec.Ingesters != nil {
		return ring.Codec
	}
	return ""
}

func (s *Store) update(ctx context.Context, key string, f func(stored []byte) ([]byte, error)) error {
	ctx, cancel := context.WithTimeout(ctx, s.Net.Timeout)
	defer cancel()
	return s.Server.Update(ctx, key, f)
}

// Send merges a change by compare-and-swap.
func (s *Store) Send(ctx context.Context, _ string, change wire.Pair) error {
	return s.update(ctx, change.Key, Merging(change, s.Net.Now()))
}

// Merging returns the function that merges a change into a stored value. Stores keep no tombstones: readers would take
// them for entries.
func Merging(change wire.Pair, now time.Time) func(stored []byte) ([]byte, error) {
	return func(stored []byte) ([]byte, error) {
		switch {
		case stored == nil:
			return nil, fmt.Errorf("%s no longer exists", change.Key)
		case change.Codec == partition.Codec:
			return mergePartitions(stored, change.Value, now)
		}
		return removeInstances(stored, change.Value)
	}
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

// Edit changes the entry by compare-and-swap.
func (s *Store) Edit(ctx context.Context, e Edit, targets []Target) (sent []string, _ error) {
	for _, t := range targets {
		sent = append(sent, t.Name)
	}
	return sent, s.update(ctx, model.Raw(e.Key), func(stored []byte) ([]byte, error) {
		d, err := ring.DecodeValue(stored)
		if err != nil {
			return nil, err
		}
		entry, ok := d.Instances[model.Raw(e.ID)]
		if !ok {
			return nil, ErrEntryChanged
		}
		if changed, err := e.Apply(&entry); !changed {
			return nil, err
		}
		entry.Timestamp++
		d.Instances[model.Raw(e.ID)] = entry
		return ring.EncodeValue(d), nil
	})
}

// ConfiguredStore returns the store of a ring in the configuration of a process, if it is etcd or Consul.
func ConfiguredStore(p *model.Process, key string) string {
	settings := p.Config.Ring(key)
	store := settings.Text("kvstore.store")
	if store == "multi" {
		store = settings.Text("kvstore.multi.primary")
	}
	if store != "etcd" && store != "consul" {
		return ""
	}
	return store
}

// ConfiguredServer returns the etcd or Consul in which the processes keep rings; nil if there is none.
func ConfiguredServer(probes *model.Probes) *transport.KVServer {
	keys := slices.Sorted(maps.Keys(probes.Stores))
	slices.SortStableFunc(keys, func(a, b string) int { return rank(a) - rank(b) })
	for _, key := range keys {
		store := probes.Stores[key]
		for _, p := range probes.Processes {
			if store == "" || p.Host == "" || ConfiguredStore(p, key) != store {
				continue
			}
			settings, addr := p.Config.Ring(key), ""
			if endpoints, _ := settings.Value("kvstore.etcd.endpoints").([]any); store == "etcd" && len(endpoints) > 0 {
				addr = fmt.Sprint(endpoints[0])
			} else if store == "consul" {
				addr = settings.Text("kvstore.consul.host")
			}
			if addr != "" {
				server := transport.NewKVServer(store, []string{addr}, nil)
				server.Addrs[0], server.Anonymous = transport.FromHere(p.Host, server.Addrs[0]), true
				return &server
			}
		}
	}
	return nil
}

// rank puts the rings that take writes first, so that all callers choose the same server whichever other rings they
// see.
func rank(key string) int {
	if product.Named("").Ring(key).TakesWrites {
		return 0
	}
	return 1
}
