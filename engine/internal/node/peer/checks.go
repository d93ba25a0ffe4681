package peer

import (
	"context"

	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

// IsServing reports whether the node at addr says that a service of gRPC's health protocol is serving. It is false for
// a node that does not respond, or does not know the service.
func (c *Client) IsServing(ctx context.Context, addr, service string) bool {
	cc, err := c.dial(addr)
	if err != nil {
		return false
	}
	defer c.closeIfAbandoned(addr, cc)
	r, err := healthpb.NewHealthClient(cc).Check(ctx, &healthpb.HealthCheckRequest{Service: service})
	return err == nil && r.GetStatus() == healthpb.HealthCheckResponse_SERVING
}
