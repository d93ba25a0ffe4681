package receiver

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// healthPoll is the longest time until a client that watches the health learns of the shutdown.
const healthPoll = 100 * time.Millisecond

// healthServer serves gRPC's health protocol. It reports NOT_SERVING from the start of the shutdown on, so that load
// balancers turn to other processes while this one still takes exports.
type healthServer struct {
	*health.Server
	stopping func() bool
}

func (h healthServer) update() {
	if h.stopping() {
		h.Shutdown()
	}
}

// Check implements healthpb.HealthServer.
func (h healthServer) Check(
	ctx context.Context, r *healthpb.HealthCheckRequest,
) (*healthpb.HealthCheckResponse, error) {
	h.update()
	return h.Server.Check(ctx, r)
}

// List implements healthpb.HealthServer.
func (h healthServer) List(ctx context.Context, r *healthpb.HealthListRequest) (*healthpb.HealthListResponse, error) {
	h.update()
	return h.Server.List(ctx, r)
}

// Watch implements healthpb.HealthServer. It ends after NOT_SERVING, because the shutdown waits for all calls.
func (h healthServer) Watch(r *healthpb.HealthCheckRequest, stream healthpb.Health_WatchServer) error {
	current := healthpb.HealthCheckResponse_SERVING
	if r.GetService() != "" {
		current = healthpb.HealthCheckResponse_SERVICE_UNKNOWN
	}
	if !h.stopping() {
		if err := stream.Send(&healthpb.HealthCheckResponse{Status: current}); err != nil {
			return err
		}
	}
	for !h.stopping() {
		if err := clock.Sleep(stream.Context(), healthPoll); err != nil {
			return status.FromContextError(err).Err()
		}
	}
	if err := stream.Send(&healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_NOT_SERVING}); err != nil {
		return err
	}
	return status.Error(codes.Unavailable, "the process is shutting down")
}
