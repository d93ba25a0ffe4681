package assembly

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/join"
	"github.com/ringctl/ringctl/engine/internal/app/risks"
	"github.com/ringctl/ringctl/engine/internal/app/selfcheck"
	"github.com/ringctl/ringctl/engine/internal/app/status"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// watchHealth adds the services that judge this process, and returns what reports on it.
func (e *Engine) watchHealth() *status.Node {
	checks := e.openChecks()
	joining := join.Node{
		Rings: e.rings, Replicas: e.replicas,
		IsBlind: func() bool { // with Kafka, the spans of a stray node are not in its replicas alone
			return e.storage.WasDown && !e.cfg.UsesKafka() && e.register != nil && e.register.IsBlind()
		},
	}
	if e.rings.Cluster != nil && len(e.cfg.Memberlist.JoinMembers) > 0 {
		e.tenants.acceptance.Await(joining, e.life)
	}
	watcher := e.openRisks()
	return &status.Node{
		Config: e.cfg, Process: e.life, Ports: e.ports, Rings: e.rings, Limits: e.limits, Storage: e.storage,
		Replicas: e.replicas, Uploads: &e.uploads, Checks: checks, Risks: watcher, Register: e.register,
		NewPartitions: e.pending, Receiver: e.receiver, Distributor: e.distributor, Frontend: e.frontend,
		Growth: e.tenants.growth, FollowsDisks: e.followsDisks(),
	}
}

// openChecks lets the distributor and the query-frontend of this process check whether they could serve a request.
func (e *Engine) openChecks() *selfcheck.Checks {
	checks := selfcheck.NewChecks(e.life, e.rings, e.peers)
	if e.distributor != nil {
		checks.Add(ringapi.RequestsWrites, config.RingDistributor, func(ctx context.Context) selfcheck.Result {
			e.rings.AwaitFirstView(ctx)
			r := e.distributor.Check(ctx, e.limits.CheckedTenants())
			return selfcheck.Result{Err: r.Err, Public: r.Public, Degraded: r.Degraded}
		})
	}
	if e.frontend != nil { // it has no ring, but often shares a process with a querier
		ofBucket := &buckets.Check{Storage: e.storage}
		checks.Add(ringapi.RequestsQueries, config.RingQuerier, func(ctx context.Context) selfcheck.Result {
			r := ofBucket.Run(ctx, e.frontend.FailedQueries())
			for _, id := range e.limits.CheckedTenants() {
				if r.Err == nil {
					public, err := e.frontend.Check(ctx, id)
					r = selfcheck.Result{Err: err, Public: public}
				}
			}
			return r
		})
	}
	return checks
}

// openRisks watches the certificates, the backups and the background work of this process.
func (e *Engine) openRisks() *risks.Watcher {
	c := risks.Config{
		Certificates: e.ports.CertificateExpiries, Poll: e.cfg.Storage.Trace.Poll,
		Cycle: e.cfg.Worker.Compaction.Every, MaxBackupAge: e.cfg.Worker.MaxBackupAge,
		RefusedOverrides: e.limits.RefusedFile,
	}
	if e.register != nil {
		c.Abandoned = e.register.Abandoned
		c.AcceptLossCommand = func(name string) string { return status.AcceptLossCommand(e.cfg, e.ports.Admin, name) }
	}
	if e.spans != nil {
		c.OfKafka = e.spans.Risks
	}
	if e.builder != nil {
		c.Backlogs = append(c.Backlogs, e.builder.Backlog)
	}
	for _, r := range e.replicas {
		c.Backlogs = append(c.Backlogs, r.Store().Backlog)
	}
	if !e.storage.WasDown {
		c.ListingFails = e.storage.Catalog.PollFails
	}
	if e.worker != nil {
		c.Worker, c.Bucket = e.worker, e.bucketWatch
	}
	if e.receiver != nil {
		risks.ExportEntrance(e.receiver, e.distributor, e.life.Metrics)
	}
	return risks.Watch(c, e.life)
}
