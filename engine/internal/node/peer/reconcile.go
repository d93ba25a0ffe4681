package peer

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// Digest asks a replica what it received.
func (c *Client) Digest(ctx context.Context, addr string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.closeIfAbandoned(addr, cc)
	return peerpb.NewReconcilerClient(cc).Digest(ctx, r)
}

// Keys asks a replica for the keys of its spans.
func (c *Client) Keys(ctx context.Context, addr string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	r.ByContent = true
	return peerpb.NewReconcilerClient(cc).Keys(ctx, r)
}

// Spans copies spans from a replica.
func (c *Client) Spans(ctx context.Context, addr string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	r.ByContent = true
	return peerpb.NewReconcilerClient(cc).Spans(ctx, r)
}

type reconcilerServer struct {
	peerpb.UnimplementedReconcilerServer
	c *Client
}

// Digest implements peerpb.ReconcilerServer.
func (s reconcilerServer) Digest(ctx context.Context, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Digest(ctx, r)
}

// Keys implements peerpb.ReconcilerServer.
func (s reconcilerServer) Keys(ctx context.Context, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Keys(ctx, r)
}

// Spans implements peerpb.ReconcilerServer.
func (s reconcilerServer) Spans(ctx context.Context, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Spans(ctx, r)
}
