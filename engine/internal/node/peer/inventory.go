package peer

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// Inspect returns what the replica at addr holds and has lost.
func (c *Client) Inspect(ctx context.Context, addr string, r *peerpb.InspectRequest) (*peerpb.InspectResponse, error) {
	if c.Local(addr) {
		if err := c.checkLocalCall(ctx); err != nil {
			return nil, err
		}
		return inventoryServer{c: c}.Inspect(ctx, r)
	}
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	return peerpb.NewInventoryClient(cc).Inspect(ctx, r)
}

type inventoryServer struct {
	peerpb.UnimplementedInventoryServer
	c *Client
}

// Inspect implements peerpb.InventoryServer.
func (s inventoryServer) Inspect(ctx context.Context, r *peerpb.InspectRequest) (*peerpb.InspectResponse, error) {
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Inspect(ctx, r)
}
