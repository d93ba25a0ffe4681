package assembly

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

	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/multikv"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/consulkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/support/security"
)

// rings connects this process to the rings of RingTable. Components join or watch them by name; the admin pages
// show every ring that was opened.
type rings struct {
	cfg        *config.Config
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

// hasLongHeartbeatTimeouts reports whether the heartbeat timeout of each ring in use is at least a minute.
func hasLongHeartbeatTimeouts(cfg *config.Config) bool {
	for i := range config.RingTable {
		if instances := config.RingTable[i].Instances; instances != nil {
			unused := instances(cfg) == &cfg.Builder.Ring && !cfg.UsesKafka()
			if !unused && instances(cfg).HeartbeatTimeout < time.Minute {
				return false
			}
		}
	}
	return true
}

// openRings binds the gossip port if a ring is gossiped. grpcPort is the bound port for other nodes.
func openRings(cfg *config.Config, grpcPort int, certs *security.Source, ready *readiness, log *slog.Logger, reg prometheus.Registerer) (*rings, error) {
	r := &rings{cfg: cfg, tls: certs, log: log, reg: reg, ready: ready, memory: memkv.New(), stores: map[string]kv.Store{},
		instances: map[string]*membership.Watcher{}, partitions: map[string]*membership.PartitionWatcher{}}
	host, advertised := chooseHosts(cfg, machineAddrs, resolveHost, log)
	if gossips(cfg) {
		mc := cfg.Memberlist
		mc.AdvertiseAddr = advertised
		if !cfg.Clustered() {
			mc.BindAddr = []string{config.Loopback()}
		}
		mc.NodeTLS, mc.AcceptPlain, mc.DialPlain = certs.Nodes, certs.AcceptsPlain(), certs.Dialing() == nil
		mc.PatientHeartbeats = hasLongHeartbeatTimeouts(cfg)
		for i := range config.RingTable {
			mc.Keys = append(mc.Keys, config.RingTable[i].StoreKey(cfg))
		}
		var err error
		if r.cluster, err = gossip.Open(mc, gossipkv.Codecs(), log.With("part", "gossip"), reg); err != nil {
			return nil, err
		}
		r.services = append(r.services, service{"gossip", r.cluster.Run})
		ready.add("clock", r.cluster.CheckClock)
		if host == "" {
			if host, _, err = net.SplitHostPort(r.cluster.Addr()); err != nil {
				return nil, errors.Join(fmt.Errorf("gossip address: %w", err), r.cluster.Close())
			}
		}
	}
	if host == "" && cfg.Clustered() {
		own, _ := net.InterfaceAddrs() // without them, only this machine reaches the process
		host = reachableHost(cmp.Or(cfg.Server.GRPCAddress, cfg.ListenHost()), own)
	}
	_, port := config.Announced(cfg)
	r.addr = net.JoinHostPort(cmp.Or(host, config.Loopback()), strconv.Itoa(cmp.Or(port, grpcPort)))
	return r, nil
}

// gossips reports whether any ring is gossiped.
func gossips(c *config.Config) bool {
	return slices.ContainsFunc(config.RingTable, func(s config.RingSpec) bool { return slices.Contains(s.KVStore(c).Stores(), "memberlist") })
}

// onlyGossips reports whether all rings are in gossip alone. Each node in a ring has then been admitted by gossip.
func onlyGossips(c *config.Config) bool {
	return !slices.ContainsFunc(config.RingTable, func(s config.RingSpec) bool {
		return !slices.Equal(s.KVStore(c).Stores(), []string{"memberlist"})
	})
}

// store returns the KV store of a ring, opened on first use.
func (r *rings) store(s *config.RingSpec) (kv.Store, error) {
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
	if r.stores[s.Name] = stores[0]; len(stores) > 1 {
		r.stores[s.Name] = r.mirror(s, stores[0], stores[1])
	}
	return r.stores[s.Name], nil
}

// mirror returns the primary store of a ring, whose changes also reach the secondary.
func (r *rings) mirror(s *config.RingSpec, primary, secondary kv.Store) kv.Store {
	var kind multikv.Kind = multikv.Partitions{}
	if s.Instances != nil {
		kind = multikv.Instances{HeartbeatTimeout: s.Instances(r.cfg).HeartbeatTimeout}
	}
	store := multikv.New(primary, secondary, s.StoreKey(r.cfg), kind, r.log)
	r.services = append(r.services, service{"comparison of the stores of ring " + s.Name, r.afterJoin(store.Run)})
	return store
}

func (r *rings) openStore(s *config.RingSpec, kind string) (kv.Store, error) {
	switch k := s.KVStore(r.cfg); kind {
	case "memberlist":
		if s.Partitions != nil {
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
		if k.Etcd.TLSEnabled {
			var err error
			if c.TLS, err = k.Etcd.TLS().DialConfig(); err != nil {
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
	s := config.RingNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	w, err := membership.NewWatcher(s.StoreKey(r.cfg), name, s.LookupConfig(r.cfg), store, r.log, r.reg)
	if err != nil {
		return nil, err
	}
	r.instances[name] = w
	r.services = append(r.services, service{"watch of ring " + name, r.afterJoin(w.Run)})
	return w, nil
}

// join registers this process in an instance ring. It must come before watch.
func (r *rings) join(name string) (*membership.Instance, error) {
	s := config.RingNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	c, mc := s.Instances(r.cfg), membership.DefaultConfig()
	mc.Key, mc.Name, mc.ID, mc.Addr, mc.Zone = s.StoreKey(r.cfg), name, r.cfg.Instance.ID, r.addr, r.cfg.Instance.Zone
	mc.HeartbeatPeriod, mc.AutoForget, mc.Lookup = c.HeartbeatPeriod, c.AutoForget, s.LookupConfig(r.cfg)
	mc.MaxAhead = r.cfg.Memberlist.MaxHeartbeatAhead
	if s.Register != nil {
		s.Register(r.cfg, &mc)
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
	s := config.RingNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	w, err := membership.NewPartitionWatcher(s.StoreKey(r.cfg), name, store, r.log, r.reg)
	if err != nil {
		return nil, err
	}
	r.partitions[name] = w
	r.services = append(r.services, service{"watch of ring " + name, r.afterJoin(w.Run)})
	return w, nil
}

// ownPartition makes this process an owner of its partition. It must come after join of the owners' ring. The
// functions may be nil, see [membership.PartitionConfig].
func (r *rings) ownPartition(name string, unused func() bool, readable func() error) (*membership.Partition, error) {
	s := config.RingNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	c, pc := s.Partitions(r.cfg), membership.DefaultPartitionConfig()
	s.Own(r.cfg, &pc)
	if pc.Partition < 0 {
		if pc.Partition, err = ownPartition(r.cfg); err != nil {
			return nil, fmt.Errorf("ring %s: %w", name, err)
		}
	}
	pc.Key, pc.Name, pc.OwnerID = s.StoreKey(r.cfg), name, r.cfg.Instance.ID
	pc.MinOwners, pc.MinOwnersDuration, pc.DeleteInactiveAfter = c.MinOwners, c.MinOwnersFor, c.DeleteInactiveAfter
	pc.ActivateOnStartup, pc.Unused, pc.Readable = c.ActivateOnStartup, unused, readable
	pc.PollInterval = min(pc.PollInterval, max(config.RingNamed(s.Owners).Instances(r.cfg).HeartbeatPeriod, time.Second))
	pc.Instances = r.instances[s.Owners].Ring
	p, err := membership.NewPartition(pc, store, r.log, r.reg)
	if err != nil {
		return nil, err
	}
	if name == config.RingPartitions {
		r.downscaler = p
	}
	r.partitions[name] = p.PartitionWatcher
	r.ready.add("partition in ring "+name, p.Ready)
	r.services = append(r.services, service{"owner of partition " + strconv.Itoa(int(pc.Partition)) + " in ring " + name, r.afterJoin(p.Run)})
	return p, nil
}

// ownPartition returns the number of the partition that belongs to the instance ID.
func ownPartition(c *config.Config) (int32, error) {
	id, err := membership.PartitionOf(c.Instance.ID)
	if err != nil && c.Target == config.TargetAll {
		return 0, nil
	}
	return id, err
}

// pages configures the admin pages of the rings that were opened.
func (r *rings) pages() ringadmin.Config {
	admin := r.cfg.RingAdmin
	pages := ringadmin.Config{Cluster: r.cfg.Memberlist.ClusterLabel, Server: r.cfg.Instance.ID, TokenFile: admin.TokenFile,
		ClientCertificates: admin.ClientCertificates, DownscaleWithoutCredential: admin.OpenDownscale, AuditFile: admin.AuditFile,
		QueryHorizon: lookback(r.cfg), Downscaler: r.downscaler}
	if r.cluster != nil {
		pages.Gossip = r.cluster
	}
	for i := range config.RingTable {
		s := &config.RingTable[i]
		store := r.stores[s.Name]
		switch {
		case store == nil:
		case s.Partitions != nil:
			pages.PartitionRings = append(pages.PartitionRings, ringadmin.PartitionRing{Name: s.Name, Title: s.Title,
				Key: s.StoreKey(r.cfg), Path: s.Path, Store: store, Instances: s.Owners})
		default:
			pages.Rings = append(pages.Rings, ringadmin.Ring{Name: s.Name, Title: s.Title,
				Key: s.StoreKey(r.cfg), Path: s.Path, Store: store, Lookup: s.LookupConfig(r.cfg)})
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
	ingesters, err := r.watch(config.RingIngester)
	if err != nil {
		return nil, err
	}
	liveStores, err := r.watch(config.RingLiveStore)
	if err != nil {
		return nil, err
	}
	partitions, err := r.watchPartitions(config.RingPartitions)
	return &replicaRings{ingesters, liveStores, partitions}, err
}
