package assembly

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/replication/livestore"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// longestPoll bounds storage.trace.blocklist_poll. Tempo lists all blocks and polls every 5 minutes; a poll here reads one small
// object per tenant.
const longestPoll = time.Minute

// keepPolledBlocks makes replicas keep their blocks until every querier has found them in the bucket, also with an index that is
// about to become stale because no backend worker runs. Otherwise spans would be missing in results without a notice.
func keepPolledBlocks(c *config.Config) {
	poll := &c.Storage.Trace.Poll
	*poll = min(*poll, longestPoll)
	for _, r := range []*config.RecentConfig{&c.Ingester.Recent, &c.LiveStore.Recent} {
		r.KeepBlocks = max(r.KeepBlocks, listedAfter(*poll))
	}
}

// openIngester replays the log of the ingester, if this process runs one, and joins its ring.
func (e *Engine) openIngester() error {
	if !e.cfg.Has(config.TargetIngester) {
		return nil
	}
	var instance *membership.Instance // joins after the replay; pushes come later still
	store, err := e.openStore(config.TargetIngester, e.cfg.Ingester.Recent, func() (replicas, copies int) {
		if instance == nil {
			return 0, 0
		}
		return healthy(instance), instance.Ring().Config().ReplicationFactor
	})
	if err != nil {
		return err
	}
	if instance, err = e.rings.join(config.RingIngester); err != nil {
		return err
	}
	r := e.newReplica(config.TargetIngester, peer.RoleIngester, e.cfg.Ingester.Recent, store,
		replica.NewPlacement(instance.Ring, nil), func() uint64 { return instance.Ring().OwnersHash() }, nil, nil)
	e.keepRecord(config.TargetIngester, instance, register.OwnConfig{Replica: r, Pushed: store, Done: drainedOf(instance)})
	e.addReplica(config.TargetIngester, peer.RoleIngester, r, replica.NewIngester(r, instance))
	e.ready.add("spans of other ingesters", r.CaughtUp)
	e.handovers = append(e.handovers, e.handOverIngester(instance))
	e.services = append(e.services, e.flushWhileReadOnly(instance, store))
	if len(store.Tenants()) > 0 {
		e.uploads.add(upload{at: time.Now()}) // those before the start
	}
	return nil
}

// openLiveStore replays the log of the live-store, if this process runs one, and makes it an owner of its partition.
func (e *Engine) openLiveStore() error {
	if !e.cfg.Has(config.TargetLiveStore) {
		return nil
	}
	var owned *membership.Partition
	store, err := e.openStore(config.TargetLiveStore, e.cfg.LiveStore.Recent, func() (replicas, copies int) {
		if owned == nil {
			return 0, 0
		}
		return len(owned.Ring().IDs(partition.Active)), 1 // each owner has all of its partition
	})
	if err != nil {
		return err
	}
	instance, err := e.rings.join(config.RingLiveStore)
	if err != nil {
		return err
	}
	var follower replica.Follower
	owned, err = e.rings.ownPartition(config.RingPartitions, func() bool { return e.partitionsUnused(store) },
		func() error { return e.readable(follower) })
	if err != nil {
		return err
	}
	if follower, err = e.openFollower(owned, instance.Ring); err != nil {
		return err
	}
	owners := livestore.NewOwners(owned.ID(), owned.Ring, instance.Ring)
	r := e.newReplica(config.TargetLiveStore, peer.RoleLiveStore, e.cfg.LiveStore.Recent, store, replica.NewPlacement(owners.Ring, nil),
		func() uint64 { return owned.Ring().OwnersHash() }, func() int64 { return owned.Ring().LastChange() }, follower)
	record := register.OwnConfig{Replica: r, Pushed: store, Done: owned.Retired}
	record.Holder.Partition = owned.ID()
	if f, ok := follower.(*livestore.Follower); ok {
		record.FromKafka = f.Store()
	}
	e.keepRecord(config.TargetLiveStore, instance, record)
	e.addReplica(config.TargetLiveStore, peer.RoleLiveStore, r, livestore.New(r, owned, time.Now))
	h := &liveStoreHandover{engine: e, instance: instance, owned: owned, replica: r}
	e.handovers = append(e.handovers, handover{config.TargetLiveStore, h.run})
	return nil
}

// partitionsUnused reports whether the live-store runs only as a part of target all: no tenant writes to partitions, and its store
// is empty.
func (e *Engine) partitionsUnused(store *recent.Store) bool {
	if !e.cfg.Has(config.TargetAll) || e.cfg.UsesKafka() || len(store.Tenants()) > 0 {
		return false
	}
	tenants := append(e.limits.ofOperator().Tenants(), tenant.Wildcard)
	return !slices.ContainsFunc(tenants, func(id string) bool { return e.writePath(id) != config.PathReplicated })
}

// flushConcurrency lets a store upload the blocks of 1,000 tenants, with four requests of 100 ms each, in 13 s. That is
// within the time of a shutdown, and of a section of the span log.
const flushConcurrency = 32

func (e *Engine) openStore(name string, c config.RecentConfig, among func() (replicas, copies int)) (*recent.Store, error) {
	limits := func(tenantID string) recent.Limits {
		l, replicas, copies := e.limits.limits(tenantID), 0, 0
		if l.Ingestion.MaxGlobalTracesPerUser != 0 { // counting visits every instance, for each export
			replicas, copies = among()
		}
		return replica.Limits(l, replicas, copies)
	}
	store, err := recent.Open(e.accounted(recent.Config{
		Dir: filepath.Join(e.cfg.Storage.Trace.WAL.Path, name), MaxRows: c.MaxBlockSpans, MaxAge: c.MaxBlockAge, HoldBack: c.TraceIdle,
		TenantBytes: c.MaxTenantBytes, NodeBytes: c.MaxNodeBytes, KeepLocal: c.KeepBlocks, Upload: e.uploader(name), Limits: limits,
		FlushConcurrency: flushConcurrency, Scarce: e.accountant.IsScarce,
		Disk: e.disks.wal, BucketDisk: e.disks.blocks, Removed: e.isRemoved,
	}), e.log.With("component", name), e.componentMetrics(name))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	e.closers = append(e.closers, store.Close)
	if store.HasSetAside() {
		e.services = append(e.services, e.removeSetAside(store))
	}
	return store, nil
}

func (e *Engine) newReplica(name string, role peer.Role, c config.RecentConfig, store *recent.Store, placement *replica.Placement,
	view func() uint64, viewTime func() int64, follower replica.Follower) *replica.Replica {
	return replica.New(replica.Config{
		ID: e.cfg.Instance.ID, Role: role, Placement: placement, BlocksAfter: untilListed(&e.cfg, untilCut(c)),
		FlushOnShutdown: c.FlushOnShutdown, Threads: e.shares.Threads, Admit: e.admitTenant,
		Now: time.Now, View: view, ViewTime: viewTime, Follower: follower, Overrides: e.replicaOverrides(role),
	}, store, e.blocks(), e.peers, e.log.With("component", name), e.componentMetrics(name))
}

// recentSpans counts the spans of a trace in each replica of this process.
func (e *Engine) recentSpans(ctx context.Context, tenantID string, id trace.ID) (map[string]int, error) {
	out := map[string]int{}
	for role, r := range e.replicas {
		response, err := r.Query(ctx, &query.Request{Tenant: tenantID, TraceID: &id})
		if err != nil {
			return nil, err
		}
		var spans trace.Batch
		if err := spans.Reset(response.Trace); err != nil {
			return nil, err
		}
		out[map[peer.Role]string{peer.RoleIngester: config.TargetIngester, peer.RoleLiveStore: config.TargetLiveStore}[role]] = spans.Spans()
	}
	return out, nil
}

// ringsWithOutdatedSpans returns [ringapi.Node].OutdatedIn.
func (e *Engine) ringsWithOutdatedSpans() (rings []string) {
	if r := e.replicas[peer.RoleIngester]; r != nil && r.Store().HasAnyOutdated() {
		rings = append(rings, config.RingIngester)
	}
	if r := e.replicas[peer.RoleLiveStore]; r != nil && r.Store().HasAnyOutdated() {
		rings = append(rings, config.RingLiveStore)
	}
	return rings
}

// addReplica registers a replica. Its service starts before those of its rings and stops after them.
func (e *Engine) addReplica(name string, role peer.Role, r *replica.Replica, component peer.Replica) {
	e.replicas[role], e.components[role] = r, component
	e.ready.add(name, r.Store().Ready)
	e.services = append(e.services, service{name, r.Run})
	e.takeRingServices()
}

// componentMetrics labels the metrics of components that a process may have twice.
func (e *Engine) componentMetrics(name string) prometheus.Registerer {
	return prometheus.WrapRegistererWith(prometheus.Labels{"component": name}, e.reg)
}

// uploader returns the function that uploads the blocks of a component.
func (e *Engine) uploader(name string) func(ctx context.Context, tenantID, dir string, m *block.Meta) error {
	return func(ctx context.Context, tenantID, dir string, m *block.Meta) error {
		send := e.uploadBesideReserve
		if e.disks.blocks == e.disks.wal { // the store has kept room for it
			send = e.uploadBlock
		}
		err := send(ctx, tenantID, dir, m)
		if err == nil && name == config.TargetIngester {
			e.uploads.add(upload{tenantID, m.ID, time.Now()})
		}
		return err
	}
}

func (e *Engine) shardSize(tenantID string) int {
	return e.limits.limits(tenantID).Ingestion.TenantShardSize
}

// healthy counts the healthy instances of the ring that i is in.
func healthy(i *membership.Instance) int {
	rs, err := i.Ring().Writable().AllHealthy(ring.WriteNoExtend, time.Now())
	if err != nil {
		return 1
	}
	return len(rs.Instances)
}
