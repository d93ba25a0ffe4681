package assembly

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/blocksize"
	"github.com/ringctl/ringctl/engine/internal/support/querycost"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// serveTraceAdmin serves deletions and pins on query-frontends, and the redaction call also where tempo-cli may expect
// it.
func (e *Engine) serveTraceAdmin(guard traceadmin.Guard, nodes *grpc.Server) error {
	api := &traceadmin.API{
		Marks: e.storage.Marks, Guard: guard, MultiTenant: e.cfg.MultiTenant,
		OpenRedaction: e.cfg.RingAdmin.OpenRedaction,
		Blocks:        func(tenantID string) int { return len(e.storage.Catalog.Blocks(tenantID)) },
	}
	if e.frontend != nil {
		watched, err := e.rings.WatchReplicas()
		if err != nil {
			return err
		}
		e.rings.AddServices()
		api.Traces, api.Replicas, api.IsBehind = e.frontend, ringReplicas{watched, e.peers}, e.storage.IsBehind
		api.BlockTimes, api.MaxSearch = e.storage.BlockTimes, func(tenantID string) time.Duration {
			return cmp.Or(e.limits.For(tenantID).Read.MaxSearchDuration.Std(), e.cfg.Frontend.MaxSearchTime)
		}
		api.Retention = func(ctx context.Context, tenantID string) (time.Duration, error) {
			return e.limits.RetentionOf(ctx, e.storage.Bucket, tenantID)
		}
		api.Size = e.blockSizes()
		if e.register != nil {
			api.Disks = e.register
		}
		api.Routes(e.routes)
	}
	if e.frontend != nil || e.cfg.Has(config.TargetWorker) || e.cfg.Has(config.TargetScheduler) {
		api.RegisterRedaction(nodes)
	}
	return nil
}

// blockSizes returns a function that measures blocks, for one request at a time and within the limits of a query.
func (e *Engine) blockSizes() func(context.Context, blocksize.Request) (*traceapi.Size, error) {
	var turn slowlock.Mutex
	return func(ctx context.Context, r blocksize.Request) (*traceapi.Size, error) {
		ctx, cancel := context.WithTimeout(ctx, e.cfg.Frontend.Timeout)
		defer cancel()
		if err := turn.LockContext(ctx); err != nil {
			return nil, fmt.Errorf("wait for other measurements: %w", err)
		}
		defer turn.Unlock()
		if err := e.storage.Catalog.Current(r.Tenant); err != nil {
			return nil, err
		}
		ctx, memory := e.memory.queries.Begin(ctx, r.Tenant)
		defer memory.Release()
		ctx, _ = querycost.Begin(ctx)
		return blocksize.Measure(ctx, e.storage.Bucket, e.storage.Catalog, r)
	}
}

// ringReplicas finds the replicas of the cluster in its rings. It implements traceadmin.Replicas.
type ringReplicas struct {
	*rings.Replicas
	peers *peer.Client
}

// Inspect implements traceadmin.Replicas.
func (r ringReplicas) Inspect(ctx context.Context, to traceadmin.Replica, req *peerpb.InspectRequest) (
	*peerpb.InspectResponse, error) {
	return r.peers.Inspect(peer.To(ctx, to.ID), to.Addr, req)
}
