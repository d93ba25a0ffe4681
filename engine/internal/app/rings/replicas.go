package rings

import (
	"cmp"
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Replicas are the rings that place spans on replicas.
type Replicas struct {
	Ingesters, LiveStores *membership.Watcher
	Partitions            *membership.PartitionWatcher
}

// WatchReplicas follows the rings of ingesters and live-stores.
func (r *Rings) WatchReplicas() (*Replicas, error) {
	ingesters, err := r.Watch(config.RingIngester)
	if err != nil {
		return nil, err
	}
	liveStores, err := r.Watch(config.RingLiveStore)
	if err != nil {
		return nil, err
	}
	partitions, err := r.WatchPartitions(config.RingPartitions)
	return &Replicas{ingesters, liveStores, partitions}, err
}

// ReplicaView returns the rings of the replicas that this process follows.
func (r *Rings) ReplicaView() (v register.View) {
	if w := r.instances[config.RingIngester]; w != nil {
		v.Ingesters = w.Ring()
	}
	if w := r.instances[config.RingLiveStore]; w != nil {
		v.LiveStores = w.Ring()
	}
	if w := r.partitions[config.RingPartitions]; w != nil {
		v.Partitions = w.Ring()
	}
	return v
}

// All lists the replicas of the cluster. An owner of a partition that has left its ring has no address.
func (r *Replicas) All() (all []traceadmin.Replica) {
	add := func(name string, role peer.Role, instances *ring.Ring) {
		for _, i := range instances.Instances() {
			all = append(all, traceadmin.Replica{Ring: name, ID: i.ID, Role: role, Addr: i.Addr})
		}
	}
	liveStores := r.LiveStores.Ring()
	add(config.RingIngester, peer.RoleIngester, r.Ingesters.Ring())
	add(config.RingLiveStore, peer.RoleLiveStore, liveStores)
	partitions := r.Partitions.Ring()
	for _, p := range partitions.Partitions() {
		for _, owner := range partitions.OwnersOf(p.ID) {
			id, _, _ := partition.OwnerInstance(owner)
			if _, ok := liveStores.InstanceByID(id); !ok {
				all = append(all, traceadmin.Replica{Ring: config.RingLiveStore, ID: id})
			}
		}
	}
	return all
}

// WatchFactor adds the service that logs when the ingesters overrule the replication factor of this process.
func (r *Rings) WatchFactor(ingesters *membership.Watcher) {
	r.process.Add("watch of the replication factor", func(ctx context.Context) error {
		configured := r.cfg.ReplicationFactor()
		for last := configured; clock.Sleep(ctx, 10*time.Second) == nil; {
			factor := cmp.Or(ingesters.Ring().PublishedFactor(), last)
			if factor != last && factor != configured {
				r.log.Warn("replication_factor has no effect yet: all processes use the highest replication_factor that any "+
					"ingester has; see: ringctl doctor", "configured", configured, "in_force", factor)
			}
			last = factor
		}
		return nil
	})
}
