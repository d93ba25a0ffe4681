package peer

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// Inspector reports the stored traces and the losses of a [Replica].
type Inspector interface {
	Inspect(ctx context.Context, r *peerpb.InspectRequest) (*peerpb.InspectResponse, error)
}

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
	inspector, ok := replica.(Inspector)
	if !ok {
		return nil, status.Errorf(codes.Unimplemented, "role %s has no inventory", r.GetRole())
	}
	return inspector.Inspect(ctx, r)
}
