package assembly

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/admin/mcpserver"
	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/frontends"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/remotecache"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/frontend"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/support/census"
)

// openQuerier makes this process run jobs, if it is a querier.
func (e *Engine) openQuerier() error {
	if !e.cfg.Has(config.TargetQuerier) {
		return nil
	}
	if _, err := e.rings.Join(config.RingQuerier); err != nil {
		return err
	}
	watched, err := e.rings.WatchReplicas()
	if err != nil {
		return err
	}
	e.rings.AddServices()
	plans := querier.Cluster{FirstView: e.rings.ReadFirstView(watched), Node: e.rings, Rings: &querier.Rings{
		Place: e.limits.ForQuerier(watched), ID: e.cfg.Instance.ID, Sources: e.localSources,
		Addr: e.rings.Addr, Zone: e.cfg.Instance.Zone, Lookback: horizon.Lookback(e.cfg), Now: time.Now,
	}}
	var ask func(context.Context) error
	if e.followsDisks() {
		plans.Disks = e.disksAt
		ask = e.register.Ask
	}
	e.querier = querier.New(querier.Config{
		Threads: e.memory.shares.Threads, Concurrent: e.cfg.Querier.MaxConcurrent,
		PerTenant: jobsPerTenant(e.cfg), ReplicaTimeout: e.cfg.Querier.ReplicaTimeout, Ask: ask,
		Elsewhere: e.register.Elsewhere,
		MaxWait:   min(e.cfg.Ingester.Recent.KeepBlocks, e.cfg.LiveStore.Recent.KeepBlocks) / 2,
	}, plans, e.storage.Blocks(e.replicas), e.peers)
	return nil
}

// disksAt implements [querier.Cluster].Disks.
func (e *Engine) disksAt(at *querier.Placement, from, to time.Time) ([]census.Disk, bool) {
	view := register.View{Ingesters: at.Ingesters, LiveStores: at.LiveStores, Partitions: at.Partitions}
	return e.register.Disks(view, from, to)
}

// localSources returns the recent spans of a replica in this process.
func (e *Engine) localSources(role peer.Role, q *query.Request) ([]columnar.Source, bool) {
	r := e.replicas[role]
	readsKafkaFirst := role == peer.RoleLiveStore && e.limits.WritePath(q.Tenant) == config.PathKafka
	if r == nil || readsKafkaFirst {
		return nil, false
	}
	if r.Store().Loss() != nil { // the replica marks its response
		return nil, false
	}
	return r.Sources(q), true
}

// jobsPerTenant leaves a quarter of a querier's jobs to other tenants.
func jobsPerTenant(c *config.Config) int {
	if !c.MultiTenant {
		return c.Querier.MaxConcurrent
	}
	return max(1, c.Querier.MaxConcurrent*3/4)
}

// openFrontend serves the HTTP API, if this process is a query-frontend.
func (e *Engine) openFrontend() error {
	if !e.cfg.Has(config.TargetFrontend) {
		return nil
	}
	if err := e.rings.OpenForPages(); err != nil {
		return err
	}
	w, err := e.rings.Watch(config.RingQuerier)
	if err != nil {
		return err
	}
	e.rings.AddServices()
	blocks := e.storage.Blocks(e.replicas)
	started := e.rings.CloseWhen("first view of queriers and blocks", func(context.Context) bool {
		return len(queriers{w}.Healthy()) > 0 && blocks.Ready() == nil
	})
	c := e.cfg.Frontend
	var runner frontend.JobRunner = e.peers
	results := e.storage.Caches.ForRole(remotecache.RoleJobResults)
	if results != nil {
		runner = peer.CachedJobs{Client: e.peers, Cache: results, Release: VersionLine(e.program.Build)}
	}
	if e.rings.Cluster != nil {
		e.frontends = &frontends.Directory{Gossip: e.rings.Cluster}
	}
	slos := map[string]frontend.SLO{}
	for op, slo := range config.SLOs(e.cfg) {
		slos[op] = frontend.SLO(slo)
	}
	e.frontend = frontend.New(frontend.Config{
		Instance: e.cfg.Instance.ID, SLOs: slos, LogQueries: c.LogQueries, LogHeaders: config.LoggedHeaders(e.cfg),
		MultiTenant: e.cfg.MultiTenant, SingleTenantQueries: !c.SeveralTenants, Limits: e.limits.For,
		Started: started, Timeout: c.Timeout, SlowQuery: c.SlowQuery, MaxOutstanding: c.MaxOutstanding,
		DefaultLimit: c.DefaultLimit, MaxLimit: c.MaxLimit, Memory: e.memory.queries,
		MaxSearch: c.MaxSearchTime, MaxSearchIsChosen: config.MaxSearchChosen(e.cfg),
		MaxMetrics: c.MaxMetricsTime, MaxMetricsIsDefault: !config.MaxMetricsChosen(e.cfg),
		PrunesByDefault: c.PrunesByDefault,
		Results: &frontend.ResultLimits{DefaultSpansPerSet: c.DefaultSpansPerSet, MaxSpansPerSet: c.MaxSpansPerSet,
			MaxSeries: c.MaxSeries, MaxExemplars: c.MaxExemplars},

		Replicated: e.cfg.Clustered() || e.cfg.UsesKafka(), RecentAge: horizon.RecentFor(e.cfg),
		OwnAge: horizon.OwnFor(e.cfg), ReplicasKeepFor: horizon.OfferedFor(e.cfg), RefusePartial: true,
		Summaries: blocks.Summaries, WithoutTrace: blocks.WithoutTrace, CachedJobs: results != nil, Listing: blocks,
		Marks: buckets.FrontendMarks{Store: e.storage.Marks, Limits: e.limits.For},
	}, blocks, queriers{w}, runner, time.Now, e.log, e.life.Metrics)
	e.frontend.Routes(e.routes)
	if c.MCP.Enabled {
		defaults := config.Default(config.TargetAll, "tempod-data")
		mcp := mcpserver.New(e.routes, e.program.Build.Version, defaults.String(), e.log, e.life.Metrics)
		e.routes.Handle("/api/mcp", server.CheckOrigin(e.cfg.Server.Hosts(), mcp))
	}
	return nil
}

// queriers lists the queriers for the frontend.
type queriers struct{ ring *membership.Watcher }

// Healthy implements frontend.Queriers.
func (q queriers) Healthy() []string { return querier.Available(q.ring.Ring(), time.Now()) }
