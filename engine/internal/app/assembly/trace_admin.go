package assembly

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// openMarks follows the deletions and pins. Without polls, a process reads them when a request names new ones.
func (e *Engine) openMarks(poll bool) {
	e.marks = tracemarks.NewStore(e.bucket, e.log)
	if poll {
		run := func(ctx context.Context) error { return e.marks.Run(ctx, e.cfg.Storage.Trace.Poll) }
		e.services = append(e.services, service{"deletions and pins", run})
	}
}

// Deleted implements executor.Blocks.
func (b catalogBlocks) Deleted(ctx context.Context, tenantID, version string) (func(source string) []trace.ID, error) {
	marks, err := b.marks.AtLeast(ctx, tenantID, version)
	if err != nil {
		return nil, err
	}
	return marks.DeletedIn, nil
}

// frontendMarks adapts the store to what a frontend needs.
type frontendMarks struct{ *tracemarks.Store }

// Deletions implements frontend.Marks.
func (m frontendMarks) Deletions(ctx context.Context, tenantID string) (string, error) {
	marks, err := m.Polled(ctx, tenantID)
	if err != nil {
		return "", err
	}
	return marks.Version(), nil
}

// serveTraceAdmin serves deletions and pins on query-frontends, and the redaction call also where tempo-cli may expect it.
func (e *Engine) serveTraceAdmin(guard traceadmin.Guard, nodes *grpc.Server) error {
	api := &traceadmin.API{
		Marks: e.marks, Guard: guard, MultiTenant: e.cfg.MultiTenant, OpenRedaction: e.cfg.RingAdmin.OpenRedaction,
		Blocks: func(tenantID string) int { return len(e.catalog.Blocks(tenantID)) },
	}
	if e.frontend != nil {
		watched, err := e.rings.watchReplicas()
		if err != nil {
			return err
		}
		e.takeRingServices()
		api.Traces, api.Replicas, api.IsBehind = e.frontend, ringReplicas{watched, e.peers}, e.isBehind
		api.BlockTimes, api.MaxSearch = e.blockTimes, func(tenantID string) time.Duration {
			return cmp.Or(e.limits.limits(tenantID).Read.MaxSearchDuration.Std(), e.cfg.Frontend.MaxSearchTime)
		}
		api.Retention = e.retentionOf
		if e.register != nil {
			api.Disks = e.register
		}
		api.Routes(e.mux)
	}
	if e.frontend != nil || e.cfg.Has(config.TargetWorker) || e.cfg.Has(config.TargetScheduler) {
		api.RegisterRedaction(nodes)
	}
	return nil
}

// blockTimes returns pairs of a start and an end that cover the spans in the blocks of a tenant.
func (e *Engine) blockTimes(tenantID string) (times []int64) {
	for _, m := range e.catalog.Blocks(tenantID) {
		if len(m.Ranges) == 0 {
			times = append(times, m.Start.UnixNano(), m.End.UnixNano())
		}
		for _, r := range m.Ranges {
			times = append(times, r.Start, r.End)
		}
	}
	return times
}
