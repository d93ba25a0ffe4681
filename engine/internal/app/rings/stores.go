package rings

import (
	"cmp"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/multikv"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/consulkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/security"
)

// store returns the KV store of a ring, opened on first use.
func (r *Rings) store(s *config.RingSpec) (kv.Store, error) {
	if store := r.stores[s.Name]; store != nil {
		return store, nil
	}
	var stores []kv.Store
	for _, kind := range s.KVStore(r.cfg).Stores() {
		store, err := r.openStore(s, kind)
		if err != nil {
			return nil, fmt.Errorf("ring %s: %w", s.Name, err)
		}
		stores = append(stores, store)
	}
	r.stores[s.Name] = stores[0]
	if len(stores) > 1 {
		r.stores[s.Name] = r.mirror(s, stores[0], stores[1])
	}
	return r.stores[s.Name], nil
}

// mirror returns the primary store of a ring, whose changes also reach the secondary.
func (r *Rings) mirror(s *config.RingSpec, primary, secondary kv.Store) kv.Store {
	var kind multikv.Kind = multikv.Partitions{}
	if s.Instances != nil {
		kind = multikv.Instances{HeartbeatTimeout: s.Instances(r.cfg).HeartbeatTimeout}
	}
	store := multikv.New(primary, secondary, s.StoreKey(r.cfg), kind, r.log)
	r.later("comparison of the stores of ring "+s.Name, store.Run)
	return store
}

func (r *Rings) openStore(s *config.RingSpec, kind string) (kv.Store, error) {
	switch k := s.KVStore(r.cfg); kind {
	case "memberlist":
		if s.Partitions != nil {
			return gossipkv.New(r.Cluster, gossipkv.PartitionCodec{}), nil
		}
		return gossipkv.New(r.Cluster, gossipkv.RingCodec{}), nil
	case "consul":
		c := consulkv.DefaultConfig()
		c.Host, c.ACLToken = cmp.Or(k.Consul.Host, c.Host), string(k.Consul.ACLToken)
		c.TLS = r.tls.Servers()
		return consulkv.Open(c, r.log)
	case "etcd":
		c := etcdkv.DefaultConfig()
		c.Endpoints, c.Username, c.Password = k.Etcd.Endpoints, k.Etcd.Username, string(k.Etcd.Password)
		c.TLS = r.tls.Servers()
		if k.Etcd.TLSEnabled {
			var err error
			c.TLS, err = security.Follow(k.Etcd.TLS())
			if err != nil {
				return nil, fmt.Errorf("etcd: %w", err)
			}
		}
		store, err := etcdkv.Open(c, r.log)
		if err != nil {
			return nil, err
		}
		r.closers = append(r.closers, store.Close)
		return store, nil
	default:
		return r.memory, nil
	}
}

// DescribeStores returns the stores of each ring, with which the doctor follows a move to another store.
func (r *Rings) DescribeStores() map[string]ringapi.Phase {
	phases := map[string]ringapi.Phase{}
	for name, store := range r.stores {
		stores := config.RingNamed(name).KVStore(r.cfg).Stores()
		phase := ringapi.Phase{Uses: stores[0], Also: stores[1:]}
		if multi, ok := store.(*multikv.Store); ok {
			phase.Problem = multi.Problem()
		}
		phases[name] = phase
	}
	return phases
}
