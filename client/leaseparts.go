package client

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TakeLease takes a lease on instances without any check, in the store of the cluster that the views show. It returns
// the lease, and all leases at the moment of the grant. Before stopping the instances, the caller must read the views
// again and pass all leases to [model.CanStop]. [Client.HoldStop] does all of that for a single request.
func (c *Client) TakeLease(ctx context.Context, views []*model.Snapshot, ids []string,
	req LeaseRequest) (own model.Lease, all []model.Lease, err error) {
	h, err := c.leases.Take(ctx, views, model.Lease{Instances: ids}, leases.Request(req))
	if err != nil {
		return model.Lease{}, nil, err
	}
	return h.Lease, h.All, nil
}

// RenewLease makes a lease last for d from now, even if another process has taken it.
func (c *Client) RenewLease(ctx context.Context, views []*model.Snapshot, l model.Lease, d time.Duration) error {
	return c.changeLeases(ctx, views, ringapi.NodeRequest{Grant: &l, Seconds: d.Seconds()})
}

// ReleaseLease ends a lease, even if another process has taken it.
func (c *Client) ReleaseLease(ctx context.Context, views []*model.Snapshot, l model.Lease) error {
	return c.changeLeases(ctx, views, ringapi.NodeRequest{Release: l.ID})
}

func (c *Client) changeLeases(ctx context.Context, views []*model.Snapshot, req ringapi.NodeRequest) error {
	store, err := c.leases.Usable(views)
	if err != nil {
		return err
	}
	if _, err := store.Apply(ctx, req); err != nil {
		return leases.Refusal(err)
	}
	return nil
}
