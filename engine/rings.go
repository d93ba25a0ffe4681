package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/kv"
	"github.com/ringctl/ringctl/engine/kv/consulkv"
	"github.com/ringctl/ringctl/engine/kv/etcdkv"
	"github.com/ringctl/ringctl/engine/kv/gossipkv"
	"github.com/ringctl/ringctl/engine/kv/memkv"
	"github.com/ringctl/ringctl/engine/membership"
	"github.com/ringctl/ringctl/engine/ringadmin"
	"github.com/ringctl/ringctl/engine/security"
)

// rings connects this process to the rings of ringTable. Components join or watch them by name; the admin pages
// show every ring that was opened.
type rings struct {
	cfg        *Config
	tls        *security.Source
	log        *slog.Logger
	reg        prometheus.Registerer
	cluster    *gossip.Cluster // nil when no ring is gossiped
	addr       string          // where other nodes reach this process, in every ring
	ready      *readiness
	services   []service
	closers    []func() error
	memory     *memkv.Store
	stores     map[string]kv.Store // by ring name
	instances  map[string]*membership.Watcher
	partitions map[string]*membership.PartitionWatcher
	downscaler ringadmin.Downscaler // nil without a partition of its own
}

// openRings binds the gossip port if a ring is gossiped. grpcPort is the bound port for other nodes.
func openRings(cfg *Config, grpcPort int, certs *security.Source, ready *readiness, log *slog.Logger, reg prometheus.Registerer) (*rings, error) {
	r := &rings{cfg: cfg, tls: certs, log: log, reg: reg, ready: ready, memory: memkv.New(), stores: map[string]kv.Store{},
		instances: map[string]*membership.Watcher{}, partitions: map[string]*membership.PartitionWatcher{}}
	host := cfg.Instance.Addr
	if cfg.gossips() {
		mc := cfg.Memberlist
		if !cfg.Clustered() {
			mc.BindAddr = []string{"127.0.0.1"}
		}
		mc.NodeTLS = certs.Nodes
		for i := range ringTable {
			mc.Keys = append(mc.Keys, ringTable[i].storeKey(cfg))
		}
		var err error
		if r.cluster, err = gossip.Open(mc, gossipkv.Codecs(), log.With("part", "gossip"), reg); err != nil {
			return nil, err
		}
		r.services = append(r.services, service{"gossip", r.cluster.Run})
		if host == "" {
			if host, _, err = net.SplitHostPort(r.cluster.Addr()); err != nil {
				return nil, errors.Join(fmt.Errorf("gossip address: %w", err), r.cluster.Close())
			}
		}
	}
	r.addr = net.JoinHostPort(cmp.Or(host, "127.0.0.1"), strconv.Itoa(grpcPort))
	return r, nil
}

// gossips reports whether any ring is gossiped.
func (c *Config) gossips() bool {
	return slices.ContainsFunc(ringTable, func(s ringSpec) bool { return s.kvstore(c).Store == "memberlist" })
}

// store returns the KV store of a ring, opened on first use.
func (r *rings) store(s *ringSpec) (kv.Store, error) {
	if store := r.stores[s.name]; store != nil {
		return store, nil
	}
	store, err := r.openStore(s)
	if err != nil {
		return nil, fmt.Errorf("ring %s: %w", s.name, err)
	}
	r.stores[s.name] = store
	return store, nil
}

func (r *rings) openStore(s *ringSpec) (kv.Store, error) {
	switch k := s.kvstore(r.cfg); k.Store {
	case "memberlist":
		if s.partitions != nil {
			return gossipkv.New(r.cluster, gossipkv.PartitionCodec{}), nil
		}
		return gossipkv.New(r.cluster, gossipkv.RingCodec{}), nil
	case "consul":
		c := consulkv.DefaultConfig()
		c.Host, c.ACLToken = cmp.Or(k.Consul.Host, c.Host), string(k.Consul.ACLToken)
		c.TLS = r.tls.Servers()
		return consulkv.Open(c, r.log)
	case "etcd":
		c := etcdkv.DefaultConfig()
		c.Endpoints, c.Username, c.Password = k.Etcd.Endpoints, k.Etcd.Username, string(k.Etcd.Password)
		c.TLS = r.tls.Servers()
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

// afterJoin delays run until gossip has received the state of the cluster.
func (r *rings) afterJoin(run func(context.Context) error) func(context.Context) error {
	if r.cluster == nil {
		return run
	}
	return func(ctx context.Context) error {
		select {
		case <-ctx.Done():
			return nil
		case <-r.cluster.Joined():
			return run(ctx)
		}
	}
}

// watch follows an instance ring, through this process's own entry if it has one.
func (r *rings) watch(name string) (*membership.Watcher, error) {
	if w := r.instances[name]; w != nil {
		return w, nil
	}
	s := ringNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	w, err := membership.NewWatcher(s.storeKey(r.cfg), name, s.lookupConfig(r.cfg), store, r.log, r.reg)
	if err != nil {
		return nil, err
	}
	r.instances[name] = w
	r.services = append(r.services, service{"watch of ring " + name, r.afterJoin(w.Run)})
	return w, nil
}

// join registers this process in an instance ring. It must come before watch.
func (r *rings) join(name string) (*membership.Instance, error) {
	s := ringNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	c, mc := s.instances(r.cfg), membership.DefaultConfig()
	mc.Key, mc.Name, mc.ID, mc.Addr, mc.Zone = s.storeKey(r.cfg), name, r.cfg.Instance.ID, r.addr, r.cfg.Instance.Zone
	mc.HeartbeatPeriod, mc.AutoForget, mc.Lookup = c.HeartbeatPeriod, c.AutoForget, s.lookupConfig(r.cfg)
	if s.register != nil {
		s.register(r.cfg, &mc)
	}
	i, err := membership.New(mc, store, r.log, r.reg)
	if err != nil {
		return nil, err
	}
	r.instances[name] = i.Watcher
	r.ready.add("ring "+name, i.Ready)
	r.services = append(r.services, service{"instance in ring " + name, r.afterJoin(i.Run)})
	return i, nil
}

// watchPartitions follows a partition ring, through this process's own partition if it has one.
func (r *rings) watchPartitions(name string) (*membership.PartitionWatcher, error) {
	if w := r.partitions[name]; w != nil {
		return w, nil
	}
	s := ringNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	w, err := membership.NewPartitionWatcher(s.storeKey(r.cfg), name, store, r.log, r.reg)
	if err != nil {
		return nil, err
	}
	r.partitions[name] = w
	r.services = append(r.services, service{"watch of ring " + name, r.afterJoin(w.Run)})
	return w, nil
}

// ownPartition makes this process an owner of its partition. It must come after join of the owners' ring. unused may be nil,
// see [membership.PartitionConfig].
func (r *rings) ownPartition(name string, unused func() bool) (*membership.Partition, error) {
	s := ringNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	c, pc := s.partitions(r.cfg), membership.DefaultPartitionConfig()
	s.own(r.cfg, &pc)
	if pc.Partition < 0 {
		if pc.Partition, err = r.cfg.ownPartition(); err != nil {
			return nil, fmt.Errorf("ring %s: %w", name, err)
		}
	}
	pc.Key, pc.Name, pc.OwnerID = s.storeKey(r.cfg), name, r.cfg.Instance.ID
	pc.MinOwners, pc.MinOwnersDuration, pc.DeleteInactiveAfter = c.MinOwners, c.MinOwnersFor, c.DeleteInactiveAfter
	pc.ActivateOnStartup, pc.Unused = c.ActivateOnStartup, unused
	pc.PollInterval = min(pc.PollInterval, max(ringNamed(s.owners).instances(r.cfg).HeartbeatPeriod, time.Second))
	pc.Instances = r.instances[s.owners].Ring
	p, err := membership.NewPartition(pc, store, r.log, r.reg)
	if err != nil {
		return nil, err
	}
	if name == ringPartitions {
		r.downscaler = p
	}
	r.partitions[name] = p.PartitionWatcher
	r.ready.add("partition in ring "+name, p.Ready)
	r.services = append(r.services, service{"owner of partition " + strconv.Itoa(int(pc.Partition)) + " in ring " + name, r.afterJoin(p.Run)})
	return p, nil
}

// ownPartition returns the number of the partition that belongs to the instance ID.
func (c *Config) ownPartition() (int32, error) {
	id, err := membership.PartitionOf(c.Instance.ID)
	if err != nil && c.Target == TargetAll {
		return 0, nil
	}
	return id, err
}

// pages configures the admin pages of the rings that were opened.
func (r *rings) pages() ringadmin.Config {
	admin := r.cfg.RingAdmin
	pages := ringadmin.Config{Cluster: r.cfg.Memberlist.ClusterLabel, Server: r.cfg.Instance.ID, TokenFile: admin.TokenFile,
		ClientCertificates: admin.ClientCertificates, DownscaleWithoutCredential: admin.OpenDownscale, AuditFile: admin.AuditFile,
		QueryHorizon: r.cfg.LiveStore.Recent.KeepBlocks, Downscaler: r.downscaler}
	if r.cluster != nil {
		pages.Gossip = r.cluster
	}
	for i := range ringTable {
		s := &ringTable[i]
		store := r.stores[s.name]
		switch {
		case store == nil:
		case s.partitions != nil:
			pages.PartitionRings = append(pages.PartitionRings, ringadmin.PartitionRing{Name: s.name, Title: s.title,
				Key: s.storeKey(r.cfg), Path: s.path, Store: store, Instances: s.owners})
		default:
			pages.Rings = append(pages.Rings, ringadmin.Ring{Name: s.name, Title: s.title,
				Key: s.storeKey(r.cfg), Path: s.path, Store: store, Lookup: s.lookupConfig(r.cfg)})
		}
	}
	return pages
}

// close releases what openRings and the stores hold, for an engine that never runs.
func (r *rings) close() error {
	var all error
	for _, c := range r.closers {
		all = errors.Join(all, c())
	}
	if r.cluster != nil {
		all = errors.Join(all, r.cluster.Close())
	}
	return all
}

// replicaRings are the rings that place spans on replicas.
type replicaRings struct {
	ingesters, liveStores *membership.Watcher
	partitions            *membership.PartitionWatcher
}

// watchReplicas follows the rings of ingesters and live-stores.
func (r *rings) watchReplicas() (*replicaRings, error) {
	ingesters, err := r.watch(ringIngester)
	if err != nil {
		return nil, err
	}
	liveStores, err := r.watch(ringLiveStore)
	if err != nil {
		return nil, err
	}
	partitions, err := r.watchPartitions(ringPartitions)
	return &replicaRings{ingesters, liveStores, partitions}, err
}
