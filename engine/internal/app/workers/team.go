package assembly

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// workerTeam reaches the other members of the ring of backend workers.
type workerTeam struct {
	instance *membership.Instance
	peers    *peer.Client
}

// Others implements backendworker.Team.
func (t workerTeam) Others() (addrs []string) {
	r := t.instance.Ring()
	if r == nil {
		return nil
	}
	healthy, _ := r.AllHealthy(ring.WriteNoExtend, time.Now()) // an empty ring has no others
	for _, i := range healthy.Instances {
		if i.ID != t.instance.ID() {
			addrs = append(addrs, i.Addr)
		}
	}
	return addrs
}

// Offer implements backendworker.Team. A worker of an earlier release does not know the call, and counts as occupied.
func (t workerTeam) Offer(ctx context.Context, addr, tenantID string, inputs []block.ID) error {
	err := t.peers.Merge(ctx, addr, &peerpb.MergeRequest{Tenant: tenantID, Inputs: inputs})
	if code := status.Code(err); code == codes.ResourceExhausted || code == codes.Unimplemented {
		return backendworker.ErrOccupied
	}
	return err
}

// merger serves the offers of the other backend workers.
type merger struct {
	peerpb.UnimplementedMergerServer
	worker *backendworker.Worker
	// stopping ends when the process begins to stop. The server would otherwise wait for the merge.
	stopping context.Context
}

// Merge implements peerpb.MergerServer.
func (m merger) Merge(ctx context.Context, r *peerpb.MergeRequest) (*peerpb.MergeResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(m.stopping, cancel)() //nolint:contextcheck // either context ends the job
	err := m.worker.Help(ctx, r.GetTenant(), r.GetInputs())
	if errors.Is(err, backendworker.ErrOccupied) {
		return nil, status.Error(codes.ResourceExhausted, err.Error())
	}
	return &peerpb.MergeResponse{}, err
}

// serveMerges lets the other workers offer merges, if this process is a backend worker. Call it after the service of
// the gRPC server has been added, because services stop in reverse order.
func (e *Engine) serveMerges(nodes grpc.ServiceRegistrar) {
	if e.risks.worker == nil {
		return
	}
	stopping, stop := context.WithCancel(context.Background())
	peerpb.RegisterMergerServer(nodes, merger{worker: e.risks.worker, stopping: stopping})
	e.services = append(e.services, service{"offered merges", func(ctx context.Context) error {
		<-ctx.Done()
		stop()
		return nil
	}})
}
