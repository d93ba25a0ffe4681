package assembly

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// deletionDelay is the time after which no upload has the traces of a deletion. With two polls, a process that polls
// anyway needs no further listing.
func (e *Engine) deletionDelay() time.Duration { return 2 * e.cfg.Storage.Trace.Poll }

// uploadBlock uploads a block of a replica or block-builder without the deleted traces. A damaged deletion does not
// stop it, because the disk would fill up; the queries of the tenant fail until that is repaired.
func (e *Engine) uploadBlock(ctx context.Context, tenantID, dir string, m *block.Meta) error {
	marks, err := e.marks.Within(ctx, tenantID, e.deletionDelay())
	if err != nil && (marks == nil || !errors.Is(err, tracemarks.ErrDamaged)) {
		return fmt.Errorf("check which traces are deleted: %w", err)
	}
	return compactor.UploadWithout(ctx, e.bucket, dir, m, marks.Deleted())
}

// isBehind reports whether a block that the backend worker has not examined was sealed before uploads knew a deletion.
func (e *Engine) isBehind(tenantID string, marks *tracemarks.Marks, d *tracemarks.Deletion) bool {
	return marks.Progress.Pending == 0 && slices.ContainsFunc(e.catalog.Blocks(tenantID), func(m *block.Meta) bool {
		return m.Level == 0 && !marks.IsClean(m.ID) && m.Created.Before(d.Time.Add(e.deletionDelay()))
	})
}

// removeSetAside removes the files that a store keeps for inspection once they may have deleted traces.
func (e *Engine) removeSetAside(store *recent.Store) service {
	return service{"files that were set aside", func(ctx context.Context) error {
		for clock.Sleep(ctx, e.cfg.Storage.Trace.Poll) == nil {
			if !store.HasSetAside() {
				continue
			}
			_, listed := e.marks.Within(ctx, "", e.deletionDelay())
			if err := errors.Join(listed, store.RemoveSetAside(e.marks.WithDeletions())); err != nil && ctx.Err() == nil {
				e.log.Warn("cannot remove files that may have deleted traces, retrying", "err", err)
			}
		}
		return nil
	}}
}

// ringReplicas finds the replicas of the cluster in its rings. It implements traceadmin.Replicas.
type ringReplicas struct {
	rings *replicaRings
	peers *peer.Client
}

// All implements traceadmin.Replicas.
func (r ringReplicas) All() (all []traceadmin.Replica) {
	add := func(name string, role peer.Role, instances *ring.Ring) {
		for _, i := range instances.Instances() {
			all = append(all, traceadmin.Replica{Ring: name, ID: i.ID, Role: role, Addr: i.Addr})
		}
	}
	liveStores := r.rings.liveStores.Ring()
	add(config.RingIngester, peer.RoleIngester, r.rings.ingesters.Ring())
	add(config.RingLiveStore, peer.RoleLiveStore, liveStores)
	partitions := r.rings.partitions.Ring()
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

// Inspect implements traceadmin.Replicas.
func (r ringReplicas) Inspect(ctx context.Context, to traceadmin.Replica, req *peerpb.InspectRequest) (
	*peerpb.InspectResponse, error) {
	return r.peers.Inspect(peer.To(ctx, to.ID), to.Addr, req)
}
