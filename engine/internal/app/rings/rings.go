package rings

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
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Rings has the rings that a process uses. Components join or watch them by name; the admin pages show every ring that
// was opened. Open all rings before the process runs.
type Rings struct {
	Cluster *gossip.Cluster // nil when no ring is gossiped
	Addr    string          // where other nodes reach this process, in every ring

	cfg        *config.Config
	tls        *security.Source
	log        *slog.Logger
	reg        prometheus.Registerer
	process    *lifecycle.Process
	pending    []service // see AddServices
	closers    []func() error
	memory     *memkv.Store
	stores     map[string]kv.Store // by ring name
	instances  map[string]*membership.Watcher
	partitions map[string]*membership.PartitionWatcher
	downscaler ringadmin.Downscaler // nil without a partition of its own
	firstView  chan struct{}        // nil without a distributor or querier
}

type service struct {
	name string
	run  func(context.Context) error
}

// AddServices adds the services of the rings that were joined or watched since the last call to the process. The caller
// chooses the moment, because a component that must stop after it has left its ring adds its own service first.
func (r *Rings) AddServices() {
	for _, s := range r.pending {
		r.process.Add(s.name, s.run)
	}
	r.pending = nil
}

// later keeps a service for [Rings.AddServices]. The service will wait until gossip has joined.
func (r *Rings) later(name string, run func(context.Context) error) {
	r.pending = append(r.pending, service{name, r.AfterJoin(run)})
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

// Open binds the gossip port if a ring is gossiped. grpcPort is the bound port for other nodes.
func Open(cfg *config.Config, grpcPort int, certs *security.Source, p *lifecycle.Process) (*Rings, error) {
	log := p.Log
	r := &Rings{cfg: cfg, tls: certs, log: log, reg: p.Metrics, process: p, memory: memkv.New(),
		stores: map[string]kv.Store{}, instances: map[string]*membership.Watcher{},
		partitions: map[string]*membership.PartitionWatcher{}}
	host, advertised := ChooseHosts(cfg, machineAddrs, resolveHost, log)
	if config.Gossips(cfg) {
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
		r.Cluster, err = gossip.Open(mc, gossipkv.Codecs(), log.With("part", "gossip"), r.reg)
		if err != nil {
			return nil, err
		}
		p.Add("gossip", r.Cluster.Run)
		p.Ready.Add("clock", r.Cluster.CheckClock)
		if host == "" {
			if host, _, err = net.SplitHostPort(r.Cluster.Addr()); err != nil {
				return nil, errors.Join(fmt.Errorf("gossip address: %w", err), r.Cluster.Close())
			}
		}
	}
	if host == "" && cfg.Clustered() {
		own, _ := net.InterfaceAddrs() // without them, only this machine reaches the process
		host = ReachableHost(cmp.Or(cfg.Server.GRPCAddress, cfg.ListenHost()), own)
	}
	_, port := config.Announced(cfg)
	r.Addr = net.JoinHostPort(cmp.Or(host, config.Loopback()), strconv.Itoa(cmp.Or(port, grpcPort)))
	p.OnClose(r.close)
	return r, nil
}

// OnlyGossips reports whether all rings are in gossip alone. Each node in a ring has then been admitted by gossip.
func OnlyGossips(c *config.Config) bool {
	return !slices.ContainsFunc(config.RingTable, func(s config.RingSpec) bool {
		return !slices.Equal(s.KVStore(c).Stores(), []string{"memberlist"})
	})
}

// AfterJoin delays run until gossip has received the state of the cluster.
func (r *Rings) AfterJoin(run func(context.Context) error) func(context.Context) error {
	if r.Cluster == nil {
		return run
	}
	return func(ctx context.Context) error {
		select {
		case <-ctx.Done():
			return nil
		case <-r.Cluster.Joined():
			return run(ctx)
		}
	}
}

// Watched returns the watcher of an instance ring, or nil if this process does not follow the ring.
func (r *Rings) Watched(name string) *membership.Watcher { return r.instances[name] }

// Stored reads an instance ring from its store, which must be open. The watcher may not have the ring yet.
func (r *Rings) Stored(ctx context.Context, name string) (*ring.Desc, error) {
	return membership.Rings(r.stores[name]).Get(ctx, config.RingNamed(name).StoreKey(r.cfg))
}

// Watch follows an instance ring, through this process's own entry if it has one.
func (r *Rings) Watch(name string) (*membership.Watcher, error) {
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
	r.later("watch of ring "+name, w.Run)
	return w, nil
}

// Join registers this process in an instance ring. It must come before Watch.
func (r *Rings) Join(name string) (*membership.Instance, error) {
	s := config.RingNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	c, mc := s.Instances(r.cfg), membership.DefaultConfig()
	mc.Key, mc.Name, mc.ID, mc.Addr, mc.Zone = s.StoreKey(r.cfg), name, r.cfg.Instance.ID, r.Addr, r.cfg.Instance.Zone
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
	r.process.Ready.Add("ring "+name, i.Ready)
	r.later("instance in ring "+name, i.Run)
	return i, nil
}

// WatchPartitions follows a partition ring, through this process's own partition if it has one.
func (r *Rings) WatchPartitions(name string) (*membership.PartitionWatcher, error) {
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
	r.later("watch of ring "+name, w.Run)
	return w, nil
}

// OwnPartition makes this process an owner of its partition. It must come after Join of the owners' ring. The
// functions may be nil, see [membership.PartitionConfig].
func (r *Rings) OwnPartition(name string, unused func() bool, readable func() error) (*membership.Partition, error) {
	s := config.RingNamed(name)
	store, err := r.store(s)
	if err != nil {
		return nil, err
	}
	c, pc := s.Partitions(r.cfg), membership.DefaultPartitionConfig()
	s.Own(r.cfg, &pc)
	if pc.Partition < 0 {
		pc.Partition, err = partitionOfInstance(r.cfg)
		if err != nil {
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
	r.process.Ready.Add("partition in ring "+name, p.Ready)
	r.later("owner of partition "+strconv.Itoa(int(pc.Partition))+" in ring "+name, p.Run)
	return p, nil
}

// partitionOfInstance returns the number of the partition that belongs to the instance ID. With the target all, the ID
// is usually a host name that was not chosen for this purpose, such as ci-runner-48213, so any name must do.
func partitionOfInstance(c *config.Config) (int32, error) {
	id, err := membership.PartitionOf(c.Instance.ID)
	namesPartition := err == nil && id < ring.MaxSpreadInstances
	if !namesPartition && c.Target == config.TargetAll {
		return 0, nil
	}
	return id, err
}

// close releases what Open and the stores hold.
func (r *Rings) close() error {
	var all error
	for _, c := range r.closers {
		all = errors.Join(all, c())
	}
	if r.Cluster != nil {
		all = errors.Join(all, r.Cluster.Close())
	}
	return all
}
