package client

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// This file keeps changes at the same moment from breaking together what each of them alone keeps.
//
// Callers take turns by a lease, from before their last check until the nodes have their change. A cluster may have no
// store for leases, or lack the majority for one in the very outage that the change is to end. The change is then made
// without a turn. So every deactivation, with a turn or without, also checks its result: each caller writes before it
// reads, and so at least one of two callers sees both changes and undoes its own.

const (
	// undoTimeout bounds the check of a deactivation together with its undo, which an interrupt must not cut short.
	undoTimeout = 30 * time.Second
	// ownChangePolls bounds the readings that wait for the caller's own change. Some nodes queue what they have accepted.
	ownChangePolls = 4
)

// awaitTurn waits until no other caller is making a change. end lets the next one go on, and may be called again.
func (c *Client) awaitTurn(ctx context.Context, p *Plan) (end func(), _ error) {
	if len(p.views) == 0 {
		return func() {}, nil // no client has made the plan, so renew refuses it
	}
	release, err := c.leases.AwaitTurn(ctx, p.views, p.reliesOn, string(p.Action)+" in "+p.Ring)
	if err != nil {
		return nil, err
	}
	return sync.OnceFunc(release), nil
}

// keepOneActive undoes a deactivation that has just been written if no ACTIVE partition is left, and then returns an
// error. It does nothing for other plans.
func (c *Client) keepOneActive(ctx context.Context, p *Plan) error {
	if p.Action != Deactivate || !p.sawActive() {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	r := c.readWithDeactivation(ctx, p)
	if r == nil || r.hasActivePartition(p.Key) {
		return nil // without a view, the read-back that follows reports the nodes that do not respond
	}
	op := "deactivate partition " + p.Steps[0].ID
	const cause = "another caller has deactivated the other ACTIVE partitions at the same moment"
	if err := c.undoDeactivation(ctx, p, r); err != nil {
		return model.Fail(model.CodeNoView, op, "run ringctl partition activate "+p.Steps[0].ID,
			"%s, so all writes fail, and the change could not be undone: %w", cause, err)
	}
	return model.Fail(model.CodeRefused, op, "ringctl partitions shows the present states",
		"%s, so all writes would fail; the partition is ACTIVE again", cause)
}

// sawActive reports whether the partition of a plan was ACTIVE in a view before the change.
func (p *Plan) sawActive() bool {
	return slices.ContainsFunc(p.views, func(v *model.Snapshot) bool {
		d := v.PartitionDesc(p.Key)
		return d != nil && d.Partitions[p.partition.Partition].State == partition.Active
	})
}

// readWithDeactivation returns views in which the partition of a plan is no longer ACTIVE; nil if there are none.
func (c *Client) readWithDeactivation(ctx context.Context, p *Plan) *planViews {
	for poll := range ownChangePolls {
		if r, err := c.readForPlan(ctx); err == nil {
			entry, _ := r.NewestPartition(p.Key, p.partition.Partition)
			if entry.StateTimestamp >= p.Steps[0].Written.Unix() || entry.State != partition.Active {
				return r
			}
		}
		if clock.Sleep(ctx, readBackPauses.Delay(poll)) != nil {
			break
		}
	}
	return nil
}

// hasActivePartition reports whether the newest entry of any partition is ACTIVE.
func (r *planViews) hasActivePartition(key string) bool {
	for _, v := range r.All {
		d := v.PartitionDesc(key)
		if d == nil {
			continue
		}
		for id := range d.Partitions {
			if entry, _ := r.NewestPartition(key, id); entry.State == partition.Active {
				return true
			}
		}
	}
	return false
}

// undoDeactivation makes the partition of a plan ACTIVE and unlocked, as it was. It needs no check, because no state
// is worse than one without an ACTIVE partition.
func (c *Client) undoDeactivation(ctx context.Context, p *Plan, r *planViews) (err error) {
	id := p.partition.Partition
	entry, _ := r.NewestPartition(p.Key, id)
	for _, action := range []Action{Unlock, Activate} {
		entry, err = changedPartition(entry, PartitionRequest{Partition: id, Action: action}, r.Now)
		if err != nil {
			return err
		}
	}
	undo := r.newPlan(Activate, p.Key, p.Ring, Moderate)
	restored := &partition.Desc{Partitions: map[int32]partition.Partition{id: entry}}
	undo.Steps = []Step{{pair: partitionPair(p.Key, restored)}}
	_, _, err = c.write(ctx, undo, r)
	return err
}
