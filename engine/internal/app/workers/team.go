// Package workers lets a backend worker cooperate with the others: it divides the jobs by the ring, passes merges on,
// and watches who else works on the bucket.
package workers

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Team divides the jobs among the members of the ring of backend workers, and reaches the other members.
type Team struct {
	Instance *membership.Instance
	Peers    Peers
}

// Peers calls other nodes.
type Peers interface {
	Merge(ctx context.Context, addr string, r *peerpb.MergeRequest) error
}

// Owns reports whether this process runs a job.
func (t Team) Owns(hash uint32) bool {
	return rings.TaskOwner(t.Instance.Ring(), hash, time.Now()) == t.Instance.ID()
}

// Others implements backendworker.Team.
func (t Team) Others() (addrs []string) {
	r := t.Instance.Ring()
	if r == nil {
		return nil
	}
	healthy, _ := r.AllHealthy(ring.WriteNoExtend, time.Now()) // an empty ring has no others
	for _, i := range healthy.Instances {
		if i.ID != t.Instance.ID() {
			addrs = append(addrs, i.Addr)
		}
	}
	return addrs
}

// Offer implements backendworker.Team.
func (t Team) Offer(ctx context.Context, addr, tenantID string, inputs []block.ID) error {
	err := t.Peers.Merge(ctx, addr, &peerpb.MergeRequest{Tenant: tenantID, Inputs: inputs})
	if status.Code(err) == codes.ResourceExhausted {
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

// ServeMerges lets the other workers offer merges. Call it after the service of the gRPC server has been added, because
// services stop in reverse order.
func ServeMerges(worker *backendworker.Worker, nodes grpc.ServiceRegistrar, p *lifecycle.Process) {
	stopping, stop := context.WithCancel(context.Background())
	peerpb.RegisterMergerServer(nodes, merger{worker: worker, stopping: stopping})
	p.Add("offered merges", func(ctx context.Context) error {
		<-ctx.Done()
		stop()
		return nil
	})
}
