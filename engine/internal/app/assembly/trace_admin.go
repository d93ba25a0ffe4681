package assembly

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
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
