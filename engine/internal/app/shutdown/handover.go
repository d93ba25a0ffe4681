package shutdown

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Gossip knows sooner than a ring that an instance is gone.
type Gossip interface {
	IsDead(*ring.Instance) bool
}

// AddIngester makes the shutdown wait until the ring keeps its quorums without the ingester.
func (s *Sequence) AddIngester(instance *membership.Instance, g Gossip) {
	s.handovers = append(s.handovers, handover{"ingester", func(ctx context.Context, _ stopReason) error {
		if rf := instance.Ring().Config().ReplicationFactor; rf < 3 {
			return nil // no instance can be missed
		}
		if instance.Drained() {
			return nil
		}
		return instance.AwaitTurn(ctx, g.IsDead, func(r *ring.Ring, down []string, now time.Time) error {
			return r.CheckDown(now, down...)
		})
	}})
}

// LiveStore describes the live-store of a process.
type LiveStore struct {
	Instance  *membership.Instance
	Partition *membership.Partition
	Gossip    Gossip
	// IsUnused reports whether no tenant needs the live-store.
	IsUnused func() bool
	// Flush uploads the spans that were pushed to the live-store.
	Flush func(context.Context) error
	// Kafka is nil without the Kafka write path. KafkaIsDefault is true if Kafka is the default write path.
	Kafka          *spanlog.Client
	KafkaIsDefault bool
	// Reactivates says that the next start activates the partition. Otherwise a restart must leave it ACTIVE.
	Reactivates bool
	// VisibleAfter is the time after which every querier reads a block that was uploaded.
	VisibleAfter time.Duration
}

// AddLiveStore makes the shutdown wait until the partition can do without the live-store, or is removed.
func (s *Sequence) AddLiveStore(l LiveStore) {
	h := &liveStoreHandover{l, s.process.Log}
	s.handovers = append(s.handovers, handover{"live-store", h.run})
}

// liveStoreHandover hands over one live-store.
type liveStoreHandover struct {
	LiveStore
	log *slog.Logger
}

// gossipTime is the time after which all distributors know the state of a partition, and live-stores refuse its spans.
const gossipTime = 6 * time.Second

func (h *liveStoreHandover) run(ctx context.Context, reason stopReason) error {
	if h.IsUnused() {
		return nil
	}
	if reason == scaleDown {
		return h.retire(ctx)
	}
	if len(h.Partition.Ring().OwnersOf(h.Partition.ID())) > 1 {
		h.Instance.SetUnregister(false) // the other owners wait until it is back
		return h.Instance.AwaitTurn(ctx, h.Gossip.IsDead, h.keepsOwners)
	}
	if h.KafkaIsDefault || !h.Reactivates || len(h.Partition.Ring().IDs(partition.Active)) < 2 {
		return nil
	}
	// Spans go to other partitions until the live-store is back.
	if err := h.Partition.ChangeState(ctx, partition.Inactive); err != nil {
		return err
	}
	return clock.Sleep(ctx, gossipTime)
}

// keepsOwners returns an error if less than half of the owners of the partition would remain, rounded up.
func (h *liveStoreHandover) keepsOwners(r *ring.Ring, down []string, now time.Time) error {
	owners, left := 0, 0
	instances := r.Instances()
	for n := range instances {
		i := &instances[n]
		if id, err := membership.PartitionOf(i.ID); err != nil || id != h.Partition.ID() {
			continue
		}
		owners++
		if !slices.Contains(down, i.ID) && i.IsHealthy(ring.Read, r.Config().HeartbeatTimeout, now) {
			left++
		}
	}
	if left < owners-owners/2 && owners > 1 {
		return fmt.Errorf("%d of %d owners of partition %d would remain", left, owners, h.Partition.ID())
	}
	return nil
}

// retire removes the partition: it accepts no more spans, all of them are in blocks, and every querier reads these.
func (h *liveStoreHandover) retire(ctx context.Context) error {
	id := h.Partition.ID()
	err := h.Partition.ChangeState(ctx, partition.Inactive)
	if err != nil && !errors.Is(err, partition.ErrDoesNotExist) {
		return err
	}
	if err := clock.Sleep(ctx, gossipTime); err != nil {
		return fmt.Errorf("partition %d: %w", id, err)
	}
	for {
		err := h.upload(ctx)
		if err == nil {
			break
		}
		h.log.Warn("cannot upload the spans of a removed partition, retrying", "partition", id, "err", err)
		if clock.Sleep(ctx, time.Second) != nil {
			return fmt.Errorf("partition %d: its spans stay on the volume of this instance: %w", id, err)
		}
	}
	if err := clock.Sleep(ctx, h.VisibleAfter); err != nil {
		return fmt.Errorf("partition %d: queriers may not know its last blocks yet: %w", id, err)
	}
	h.Partition.Retire()
	return nil
}

// upload returns when all spans of the partition are in the bucket.
func (h *liveStoreHandover) upload(ctx context.Context) error {
	if err := h.Flush(ctx); err != nil {
		return err
	}
	if h.Kafka == nil {
		return nil
	}
	end, err := h.Kafka.End(ctx, h.Partition.ID())
	for err == nil {
		status, failed := h.Kafka.Status(ctx)
		if failed != nil {
			return failed
		}
		if status[h.Partition.ID()].Next() >= end {
			return nil
		}
		err = clock.Sleep(ctx, time.Second)
	}
	return err
}
