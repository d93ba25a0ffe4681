package client

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// RenewStop is [Client.HoldStop] for a caller that may hold the lease already. If the holder has a lease on exactly
// these instances, that lease gets the new duration and does not count against the stop. Otherwise a new one is taken.
//
// The lease is renewed before the stop is judged, and it stays after a no. The holder may have stopped the instances
// by now, so other callers must go on counting them as stopped.
func (c *Client) RenewStop(ctx context.Context, stop model.StopRequest, req LeaseRequest) (*model.StopResult, error) {
	if err := req.checkDuration(); err != nil {
		return nil, err
	}
	views, err := c.Views(ctx)
	if len(views) == 0 {
		return nil, err
	}
	ids := stop.IDs // which may have left the ring
	if len(stop.Zones) > 0 {
		result, err := model.CanStop(views, stop)
		if err != nil {
			return nil, err
		}
		ids = result.Asked
	}
	store, err := c.leases.Usable(views)
	if err != nil {
		return nil, err
	}
	all, err := store.Apply(ctx, ringapi.NodeRequest{})
	if err != nil {
		return nil, leases.Refusal(err)
	}
	own, _ := leases.HeldOn(all, ids, leases.Holder(req.Holder)) // the judgement reports other leases
	at := slices.IndexFunc(own, func(l model.Lease) bool { return len(l.Instances) == len(ids) })
	if at < 0 {
		result, _, err := c.HoldStop(ctx, stop, req)
		return result, err
	}
	h, err := c.leases.Renew(ctx, store, own[at], leases.Request(req))
	if err != nil {
		return nil, err
	}
	result := &model.StopResult{OK: true, Asked: ids, Batch: ids} // if all have left the rings, they are stopped
	stop.IDs = registered(views, ids)
	if len(stop.IDs) > 0 {
		stop.Zones, stop.Exclusive, stop.Leases, stop.OwnLease = nil, true, h.All, h.Lease.ID
		d, err := c.decideStop(ctx, stop)
		if err != nil {
			return nil, err
		}
		result = d.result
	}
	result.Held = &h.Lease
	return result, nil
}

// registered returns the IDs that appear in a ring of any view.
func registered(views []*model.Snapshot, ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		for _, v := range views {
			for i := range v.Rings {
				if _, ok := v.Rings[i].Instance(id); ok {
					return false
				}
			}
		}
		return true
	})
}
