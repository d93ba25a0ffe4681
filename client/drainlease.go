package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
)

// HoldDrain takes the lease of a drain, so that other callers count the owners of the partition as stopped. It refuses
// if another holder drains the partition, or if all other ACTIVE ones are being drained. The same holder may resume a
// drain that was killed. Call [Hold.Keep] next.
func (c *Client) HoldDrain(ctx context.Context, drain DrainRequest, req LeaseRequest) (*Hold, error) {
	views, target, err := c.readPartitions(ctx, drain.Ring)
	if err != nil {
		return nil, err
	}
	l := model.Lease{Partition: partitionSubject(target, drain.Partition)}
	for _, o := range target.AllOwners() {
		if o.Partition == drain.Partition {
			l.Instances = append(l.Instances, o.Instance)
		}
	}
	req.Reason, req.Duration = cmp.Or(req.Reason, "drain of "+l.Partition), cmp.Or(req.Duration, leases.RenewedDuration)
	h, err := c.leases.Take(ctx, views, l, leases.Request(req))
	if err != nil {
		return nil, err
	}
	if _, target, err = c.readPartitions(ctx, target.Key); err == nil { // with the changes of earlier drains
		err = checkDrains(target, drain.Partition, &h.Lease, h.All)
	}
	if err != nil {
		_ = h.Release(ctx) // otherwise it expires
		return nil, err
	}
	return &Hold{h, c.cluster}, nil
}

func (c *Client) readPartitions(ctx context.Context, ring string) ([]*model.Snapshot, *model.PartitionRing, error) {
	views, err := c.cluster.Views(ctx, nil)
	if err != nil {
		return nil, nil, err
	}
	target, err := views.PartitionRing(ring)
	return views.All, target, err
}

func partitionSubject(r *model.PartitionRing, id int32) string {
	return fmt.Sprintf("%s/%d", r.Name, id)
}

// checkDrains checks the drain of a partition against the leases of other drains.
func checkDrains(r *model.PartitionRing, id int32, own *model.Lease, all []model.Lease) error {
	op := fmt.Sprintf("drain partition %d", id)
	drained := map[string]bool{own.Partition: true}
	for _, l := range all {
		if drained[l.Partition] = true; l.Partition == own.Partition && l.Holder != own.Holder {
			return model.Fail(model.CodeRefused, op, "ringctl status shows when the lease expires", "%s is draining it", l.Holder)
		}
	}
	remains := func(p model.Partition) bool { return p.State == "ACTIVE" && !drained[partitionSubject(r, p.ID)] }
	if p, ok := r.Partition(id); ok && p.State == "ACTIVE" && !slices.ContainsFunc(r.Partitions, remains) {
		return model.Fail(model.CodeRefused, op, "", "it is the last ACTIVE partition that is not being drained: all writes would fail")
	}
	return nil
}
