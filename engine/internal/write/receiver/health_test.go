package receiver

import (
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

func TestHealthFollowsTheShutdown(t *testing.T) {
	var stopping atomic.Bool
	r := startReceiver(t, Config{Stopping: stopping.Load}, new(sinkStub).push)
	conn, err := grpc.NewClient(r.Addr(OTLPGRPC).String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	client := healthpb.NewHealthClient(conn)
	watch, err := client.Watch(t.Context(), new(healthpb.HealthCheckRequest))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"SERVING", "NOT_SERVING"} {
		if got, err := client.Check(t.Context(), new(healthpb.HealthCheckRequest)); got.GetStatus().String() != want {
			t.Errorf("check: got %v and %v, want %s", got, err, want)
		}
		if got, err := watch.Recv(); got.GetStatus().String() != want {
			t.Errorf("watch: got %v and %v, want %s", got, err, want)
		}
		stopping.Store(true)
	}
}
