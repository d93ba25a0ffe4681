package assembly

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/kubernetes"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// handover lets a replica serve after the request to stop until the others can do without it. The error tells what will be
// missing.
type handover struct {
	name string
	run  func(ctx context.Context, reason kubernetes.Reason) error
}

// handOver runs the handovers of this process, for at most Config.HandoverTimeout.
func (e *Engine) handOver(ctx context.Context) {
	if e.cfg.HandoverTimeout <= 0 || len(e.handovers) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, e.cfg.HandoverTimeout)
	defer cancel()
	reason := e.pod.Reason(ctx)
	e.log.Info("shutdown requested", "reason", reason)
	if reason == kubernetes.Uninstall {
		return
	}
	var all sync.WaitGroup
	for _, h := range e.handovers {
		all.Go(func() {
			if err := h.run(ctx, reason); err != nil {
				e.log.Warn("stopping although other instances depend on this one", "component", h.name, "after", e.cfg.HandoverTimeout, "err", err)
			}
		})
	}
	all.Wait()
}

// openPod finds out whether this process runs in a StatefulSet.
func (e *Engine) openPod(ctx context.Context) error {
	if e.cfg.HandoverTimeout <= 0 {
		return nil
	}
	var err error
	if e.pod, err = kubernetes.Open(ctx, e.cfg.Instance.ID); err != nil {
		e.log.Warn(
			"a scale-down will look like a restart; give the service account RBAC permission to get statefulsets", "err", err)
	}
	return nil
}

// handOverIngester waits until the ring keeps its quorums without the ingester.
func (e *Engine) handOverIngester(instance *membership.Instance) handover {
	return handover{config.TargetIngester, func(ctx context.Context, _ kubernetes.Reason) error {
		if rf := instance.Ring().Config().ReplicationFactor; rf < 3 {
			return nil // no instance can be missed
		}
		if instance.Drained() {
			return nil
		}
		return instance.AwaitTurn(ctx, e.rings.dead, func(r *ring.Ring, down []string, now time.Time) error { return r.CheckDown(now, down...) })
	}}
}

// dead reports whether gossip has lost the node of an instance, which its ring notices only after the heartbeat timeout.
func (r *rings) dead(i *ring.Instance) bool {
	if r.cluster == nil || hostOf(r.addr) != hostOf(r.cluster.Addr()) {
		return false // the addresses in the ring do not identify nodes
	}
	for _, n := range r.cluster.Members() {
		if hostOf(n.Addr) == hostOf(i.Addr) {
			return false
		}
	}
	return true
}

func hostOf(addr string) string {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	return host
}

// liveStoreHandover hands over one live-store.
type liveStoreHandover struct {
	engine   *Engine
	instance *membership.Instance
	owned    *membership.Partition
	replica  *replica.Replica
}

// gossipTime is the time after which all distributors know the state of a partition, and live-stores refuse its spans.
const gossipTime = 6 * time.Second

func (h *liveStoreHandover) run(ctx context.Context, reason kubernetes.Reason) error {
	if h.engine.partitionsUnused(h.replica.Store()) {
		return nil
	}
	if reason == kubernetes.ScaleDown {
		return h.retire(ctx)
	}
	if len(h.owned.Ring().OwnersOf(h.owned.ID())) > 1 {
		h.instance.SetUnregister(false) // the other owners wait until it is back
		return h.instance.AwaitTurn(ctx, h.engine.rings.dead, h.keepsOwners)
	}
	if h.engine.cfg.Distributor.WritePath == config.PathKafka || len(h.owned.Ring().IDs(partition.Active)) < 2 {
		return nil
	}
	if err := h.owned.ChangeState(ctx, partition.Inactive); err != nil { // spans go to other partitions until it is back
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
		if id, err := membership.PartitionOf(i.ID); err != nil || id != h.owned.ID() {
			continue
		}
		owners++
		if !slices.Contains(down, i.ID) && i.IsHealthy(ring.Read, r.Config().HeartbeatTimeout, now) {
			left++
		}
	}
	if left < owners-owners/2 && owners > 1 {
		return fmt.Errorf("%d of %d owners of partition %d would remain", left, owners, h.owned.ID())
	}
	return nil
}

// retire removes the partition: it accepts no more spans, all of them are in blocks, and every querier reads these.
func (h *liveStoreHandover) retire(ctx context.Context) error {
	id := h.owned.ID()
	if err := h.owned.ChangeState(ctx, partition.Inactive); err != nil && !errors.Is(err, partition.ErrDoesNotExist) {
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
		h.engine.log.Warn("cannot upload the spans of a removed partition, retrying", "partition", id, "err", err)
		if clock.Sleep(ctx, time.Second) != nil {
			return fmt.Errorf("partition %d: its spans stay on the volume of this instance: %w", id, err)
		}
	}
	if err := clock.Sleep(ctx, h.engine.visibleAfter()); err != nil {
		return fmt.Errorf("partition %d: queriers may not know its last blocks yet: %w", id, err)
	}
	h.owned.Retire()
	return nil
}

// upload returns when all spans of the partition are in the bucket.
func (h *liveStoreHandover) upload(ctx context.Context) error {
	if err := h.replica.Store().Flush(ctx); err != nil {
		return err
	}
	if h.engine.spans == nil {
		return nil
	}
	end, err := h.engine.spans.End(ctx, h.owned.ID())
	for err == nil {
		status, failed := h.engine.spans.Status(ctx)
		if failed != nil {
			return failed
		}
		if status[h.owned.ID()].Next() >= end {
			return nil
		}
		err = clock.Sleep(ctx, time.Second)
	}
	return err
}

// visibleAfter returns the time after which every querier reads a block that was uploaded.
func (e *Engine) visibleAfter() time.Duration { return 2*e.cfg.Storage.Trace.Poll + 5*time.Second }
