package assembly

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/app/shutdown"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/replication/livestore"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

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
		return rings.CountHealthy(instance), instance.Ring().Config().ReplicationFactor
	})
	if err != nil {
		return err
	}
	if instance, err = e.rings.Join(config.RingIngester); err != nil {
		return err
	}
	r := e.newReplica(config.TargetIngester, e.cfg.Ingester.Recent, store, replica.Config{
		Role: peer.RoleIngester, Placement: replica.NewPlacement(instance.Ring),
		View: func() uint64 { return instance.Ring().OwnersHash() },
	})
	e.keepRecord(config.TargetIngester, instance, r, register.OwnConfig{
		Done: shutdown.DrainedOf(instance), UploadsAtEnd: e.cfg.Ingester.Recent.FlushOnShutdown,
		Expects: func() bool { return slices.Contains(e.limits.WritePaths(), config.PathReplicated) },
	})
	e.addReplica(config.TargetIngester, peer.RoleIngester, r, replica.NewIngester(r, instance))
	e.life.Ready.AddCatchUp("spans of other ingesters", r.CaughtUp)
	e.shutdown.AddIngester(instance, e.rings)
	e.life.Add("upload of a read-only ingester", func(ctx context.Context) error {
		return e.uploads.FlushWhileReadOnly(ctx, instance, store)
	})
	if len(store.Tenants()) > 0 {
		e.uploads.Add("", "") // those before the start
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
	instance, err := e.rings.Join(config.RingLiveStore)
	if err != nil {
		return err
	}
	var follower replica.Follower
	isUnused := func() bool { return e.partitionsUnused(store) }
	owned, err = e.rings.OwnPartition(config.RingPartitions, isUnused, func() error { return e.readable(follower) })
	if err != nil {
		return err
	}
	if follower, err = e.openFollower(owned, instance.Ring); err != nil {
		return err
	}
	owners := livestore.NewOwners(owned.ID(), owned.Ring, instance.Ring)
	r := e.newReplica(config.TargetLiveStore, e.cfg.LiveStore.Recent, store, replica.Config{
		Role: peer.RoleLiveStore, Placement: replica.NewPlacement(owners.Ring), Follower: follower,
		View:     func() uint64 { return owned.Ring().OwnersHash() },
		ViewTime: func() int64 { return owned.Ring().LastChange() },
	})
	record := register.OwnConfig{Done: owned.Retired, Expects: func() bool {
		p, ok := owned.Current()
		return ok && p.State != partition.Inactive && slices.Contains(e.limits.WritePaths(), config.PathPartitions)
	}}
	record.Holder.Partition, record.UploadsAtEnd = owned.ID(), e.cfg.LiveStore.Recent.FlushOnShutdown
	if f, ok := follower.(*livestore.Follower); ok {
		record.FromKafka = f.Store()
	}
	e.keepRecord(config.TargetLiveStore, instance, r, record)
	owned.SetReplaced(e.register.IsReplacedOwner)
	e.addReplica(config.TargetLiveStore, peer.RoleLiveStore, r, livestore.New(r, owned, time.Now))
	e.shutdown.AddLiveStore(shutdown.LiveStore{
		Instance: instance, Partition: owned, Gossip: e.rings, IsUnused: isUnused, Flush: store.Flush, Kafka: e.spans,
		KafkaIsDefault: e.cfg.Distributor.WritePath == config.PathKafka, VisibleAfter: horizon.VisibleAfter(e.cfg),
		Reactivates: e.cfg.LiveStore.PartitionRing.ActivateOnStartup,
	})
	return nil
}

// partitionsUnused reports whether the live-store runs only as a part of target all: no tenant writes to partitions,
// and its store is empty.
func (e *Engine) partitionsUnused(store *recent.Store) bool {
	return e.cfg.Has(config.TargetAll) && !e.cfg.UsesKafka() && len(store.Tenants()) == 0 &&
		slices.Equal(e.limits.WritePaths(), []string{config.PathReplicated})
}

// flushConcurrency lets a store upload the blocks of 1,000 tenants, with four requests of 100 ms each, in 13 s. That is
// within the time of a shutdown, and of a section of the span log.
const flushConcurrency = 32

// openStore replays the log of a replica. among counts the replicas that share the limits, and the copies of a span.
func (e *Engine) openStore(
	name string, c config.RecentConfig, among func() (replicas, copies int),
) (*recent.Store, error) {
	limitsOf := func(tenantID string) recent.Limits {
		l, replicas, copies := e.limits.For(tenantID), 0, 0
		if l.Ingestion.MaxGlobalTracesPerUser != 0 { // counting visits every instance, for each export
			replicas, copies = among()
		}
		return replica.Limits(l, replicas, copies)
	}
	upload := func(ctx context.Context, tenantID, dir string, m *block.Meta) error {
		err := e.storage.UploadOfReplica(ctx, tenantID, dir, m)
		if err == nil && name == config.TargetIngester {
			e.uploads.Add(tenantID, m.ID)
		}
		return err
	}
	store, err := recent.Open(e.memory.accounted(recent.Config{
		Dir: filepath.Join(e.cfg.Storage.Trace.WAL.Path, name), MaxRows: c.MaxBlockSpans, MaxAge: c.MaxBlockAge,
		HoldBack: c.TraceIdle, TenantBytes: c.MaxTenantBytes, NodeBytes: c.MaxNodeBytes, KeepLocal: c.KeepBlocks,
		Upload: upload, Limits: limitsOf, FlushConcurrency: flushConcurrency, Scarce: e.memory.accountant.IsScarce,
		Disk: e.storage.WALDisk, BucketDisk: e.storage.BlocksDisk, Removed: e.storage.IsRemoved,
	}), e.log.With("component", name), e.componentMetrics(name))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	e.life.OnClose(store.Close)
	if store.HasSetAside() {
		e.storage.RemoveSetAside(store)
	}
	return store, nil
}

// newReplica completes rc with what is the same for both roles.
func (e *Engine) newReplica(
	name string, c config.RecentConfig, store *recent.Store, rc replica.Config,
) *replica.Replica {
	rc.ID, rc.Now, rc.Threads = e.cfg.Instance.ID, time.Now, e.memory.shares.Threads
	rc.BlocksAfter, rc.FlushOnShutdown = horizon.InBlocks(e.cfg, c), c.FlushOnShutdown
	rc.FlushTimeout = e.shutdown.UploadTimeout()
	rc.Admit, rc.Overrides = e.tenants.admit, e.limits.ForReplica(rc.Role)
	blocks := e.storage.Blocks(e.replicas)
	return replica.New(rc, store, blocks, e.peers, e.log.With("component", name), e.componentMetrics(name))
}

// keepRecord keeps the record of a replica's disk. It must come before the service of the replica is added, so that the
// last record follows the last upload.
func (e *Engine) keepRecord(name string, instance *membership.Instance, r *replica.Replica, c register.OwnConfig) {
	if !e.cfg.Clustered() {
		e.keepSingleRecord(name, r)
		return
	}
	c.Holder.Ring, c.Holder.Instance, c.Holder.Zone = name, e.cfg.Instance.ID, e.cfg.Instance.Zone
	if e.rings.Cluster != nil {
		c.Holder.Gossip = e.rings.Cluster.Addr()
	}
	c.Dir, c.Publish, c.Addr = filepath.Join(e.cfg.Storage.Trace.WAL.Path, name), instance.SetMarks, e.rings.Addr
	c.Replica, c.Pushed, c.Damaged = r, r.Store(), r.Store().HasFoundDamage()
	c.LongestExport, c.EndLoss = e.cfg.Distributor.Timeout, r.Store().EndNewLoss
	// A node that its cluster refuses takes no spans, and its open record would count against the queries of that cluster.
	isUsed := c.Expects
	c.Expects = func() bool { return isUsed() && e.tenants.acceptance.Stray() == nil }
	own := e.register.Keep(c)
	r.SetRecord(own)
	instance.SetDispensable(e.register.IsDispensable)
	e.life.Ready.Add("disk records of ring "+name, func() error {
		if name == config.TargetIngester && r.CaughtUp() != nil { // ringctl must not take it for one that serves
			return nil
		}
		return own.Ready()
	})
	e.life.Add("record of the "+name, own.Run)
}

// keepSingleRecord is keepRecord for a process that is no part of a cluster. Its replicas share one record.
func (e *Engine) keepSingleRecord(name string, r *replica.Replica) {
	dir := filepath.Join(e.cfg.Storage.Trace.WAL.Path, name)
	if e.single == nil {
		e.single = e.register.KeepSingle(e.cfg.Instance.ID, dir)
		e.life.Add("record of the disk", e.single.Run)
	}
	e.single.Add(r.Store(), dir)
	r.SetRecord(e.single)
}

// addReplica registers a replica. Its service starts before those of its rings and stops after them.
func (e *Engine) addReplica(name string, role peer.Role, r *replica.Replica, component peer.Replica) {
	e.replicas[role], e.served[role] = r, component
	e.life.Ready.Add(name, r.Store().Ready)
	e.life.Add(name, r.Run)
	if e.single != nil {
		e.life.Add("uploads of the "+name+" for a successor", func(ctx context.Context) error {
			return e.single.UploadForOthers(ctx, r.Store())
		})
	}
	e.rings.AddServices()
}

// componentMetrics labels the metrics of components that a process may have twice.
func (e *Engine) componentMetrics(name string) prometheus.Registerer {
	return prometheus.WrapRegistererWith(prometheus.Labels{"component": name}, e.life.Metrics)
}
