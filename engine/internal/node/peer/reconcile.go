package peer

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// Reconciler is a [Replica] that others compare themselves with.
type Reconciler interface {
	Digest(ctx context.Context, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error)
	Keys(ctx context.Context, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error)
	Spans(ctx context.Context, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error)
}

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
	return peerpb.NewReconcilerClient(cc).Keys(ctx, r)
}

// Spans copies spans from a replica.
func (c *Client) Spans(ctx context.Context, addr string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	return peerpb.NewReconcilerClient(cc).Spans(ctx, r)
}

type reconcilerServer struct {
	peerpb.UnimplementedReconcilerServer
	c *Client
}

func (s reconcilerServer) reconciler(ctx context.Context, role Role) (Reconciler, error) {
	replica, err := s.c.replica(ctx, role)
	if err != nil {
		return nil, err
	}
	r, ok := replica.(Reconciler)
	if !ok {
		return nil, status.Errorf(codes.Unimplemented, "role %s does not reconcile", role)
	}
	return r, nil
}

// Digest implements peerpb.ReconcilerServer.
func (s reconcilerServer) Digest(ctx context.Context, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	replica, err := s.reconciler(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Digest(ctx, r)
}

// Keys implements peerpb.ReconcilerServer.
func (s reconcilerServer) Keys(ctx context.Context, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	replica, err := s.reconciler(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Keys(ctx, r)
}

// Spans implements peerpb.ReconcilerServer.
func (s reconcilerServer) Spans(ctx context.Context, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	replica, err := s.reconciler(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Spans(ctx, r)
}
