package assembly

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/admin/mcpserver"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/remotecache"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/frontend"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// catalogBlocks adapts the catalog to what queriers, replicas and frontends need.
type catalogBlocks struct {
	*catalog.Catalog
	marks    *tracemarks.Store
	replicas map[peer.Role]*replica.Replica
}

func (e *Engine) blocks() catalogBlocks { return catalogBlocks{e.catalog, e.marks, e.replicas} }

// Open opens a block.
func (b catalogBlocks) Open(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	if own := b.own(tenantID, id); own != nil {
		return own, nil
	}
	return b.OpenSource(ctx, tenantID, id)
}

// OpenWithoutFields implements executor.Blocks.
func (b catalogBlocks) OpenWithoutFields(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	if own := b.own(tenantID, id); own != nil {
		return own, nil
	}
	return b.Catalog.OpenWithoutFields(ctx, tenantID, id)
}

// OpenTrace implements executor.Blocks.
func (b catalogBlocks) OpenTrace(ctx context.Context, tenantID, id string, t trace.ID) (columnar.Source, error) {
	if own := b.own(tenantID, id); own != nil {
		return own, nil
	}
	return b.Catalog.OpenTrace(ctx, tenantID, id, t)
}

// own returns a block that a replica of this process still has on its disk, or nil.
func (b catalogBlocks) own(tenantID, id string) columnar.Source {
	for _, r := range b.replicas {
		if own := r.OwnBlock(tenantID, id); own != nil {
			return own
		}
	}
	return nil
}

// Overlapping lists the blocks with spans in a time range, newest first.
func (b catalogBlocks) Overlapping(tenantID string, start, end int64) ([]frontend.Block, []string) {
	var missing []string
	if err := b.Current(tenantID); err != nil {
		missing = []string{err.Error()}
	}
	metas := b.Catalog.Overlapping(tenantID, start, end)
	out := make([]frontend.Block, len(metas))
	for i, m := range metas {
		out[i] = frontend.Block{ID: m.ID, Replaces: m.Replaces, Start: m.Start.UnixNano(), End: m.End.UnixNano(), Bytes: m.DataBytes}
		out[i].Settled, out[i].DisjointFrom = m.Settled, m.DisjointFrom
		out[i].Traces.First, out[i].Traces.Last = trace.ID(m.MinTrace), trace.ID(m.MaxTrace)
		if !m.Received.IsZero() {
			out[i].Received = m.Received.UnixNano()
		}
	}
	return out, missing
}

// openQuerier makes this process run jobs, if it is a querier.
func (e *Engine) openQuerier() error {
	if !e.cfg.Has(config.TargetQuerier) {
		return nil
	}
	if _, err := e.rings.join(config.RingQuerier); err != nil {
		return err
	}
	watched, err := e.rings.watchReplicas()
	if err != nil {
		return err
	}
	e.takeRingServices()
	e.readFirstView(watched)
	plans := &querier.Rings{
		Place: e.querierPlacement(watched), ID: e.cfg.Instance.ID,
		Sources: e.localSources, Addr: e.rings.addr, Zone: e.cfg.Instance.Zone, Lookback: lookback(&e.cfg), Now: time.Now,
	}
	e.querier = querier.New(querier.Config{
		Threads: e.shares.Threads, Concurrent: e.cfg.Querier.MaxConcurrent,
		PerTenant: jobsPerTenant(&e.cfg), ReplicaTimeout: e.cfg.Querier.ReplicaTimeout,
		MaxWait: min(e.cfg.Ingester.Recent.KeepBlocks, e.cfg.LiveStore.Recent.KeepBlocks) / 2,
	}, informedPlanner{plans, e}, e.blocks(), e.peers)
	return nil
}

// localSources returns the recent spans of a replica in this process.
func (e *Engine) localSources(role peer.Role, q *query.Request) ([]columnar.Source, bool) {
	r := e.replicas[role]
	if r == nil || role == peer.RoleLiveStore && e.writePath(q.Tenant) == config.PathKafka { // which reads the span log before it answers
		return nil, false
	}
	if r.Lost() != nil { // the replica marks its response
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
	if err := e.rings.openForPages(); err != nil {
		return err
	}
	w, err := e.rings.watch(config.RingQuerier)
	if err != nil {
		return err
	}
	e.takeRingServices()
	started := e.closeWhen("first view of queriers and blocks", func(context.Context) bool {
		return len(queriers{w}.Healthy()) > 0 && e.catalog.Ready() == nil
	})
	c := e.cfg.Frontend
	var runner frontend.JobRunner = e.peers
	results := e.caches.ForRole(remotecache.RoleJobResults)
	if results != nil {
		runner = peer.CachedJobs{Client: e.peers, Cache: results, Release: VersionLine(e.process.Build)}
	}
	f := frontend.New(frontend.Config{MultiTenant: e.cfg.MultiTenant, SingleTenantQueries: !c.SeveralTenants, Timeout: c.Timeout, DefaultLimit: c.DefaultLimit, MaxLimit: c.MaxLimit,
		Started: started, OwnAge: ownFor(&e.cfg), ReplicasKeepFor: offeredFor(&e.cfg),
		Summaries: e.catalog.Summaries, MaxMetricsIsDefault: !config.MaxMetricsChosen(&e.cfg),
		MaxSearchIsChosen: config.MaxSearchChosen(&e.cfg),

		MaxSearch: c.MaxSearchTime, MaxMetrics: c.MaxMetricsTime, Limits: e.limits.limits,
		Replicated: e.cfg.Clustered() || e.cfg.UsesKafka(), RecentAge: recentFor(&e.cfg), MaxOutstanding: c.MaxOutstanding, Memory: e.memory,
		Results: &frontend.ResultLimits{DefaultSpansPerSet: c.DefaultSpansPerSet, MaxSpansPerSet: c.MaxSpansPerSet,
			MaxSeries: c.MaxSeries, MaxExemplars: c.MaxExemplars},
		WithoutTrace: e.catalog.WithoutTrace, RefusePartial: true, CachedJobs: results != nil, SlowQuery: c.SlowQuery, Marks: frontendMarks{e.marks}},
		e.blocks(), queriers{w}, runner, time.Now, e.log, e.reg)
	f.Routes(e.mux)
	e.frontend = f
	if c.MCP.Enabled {
		defaults := config.Default(config.TargetAll, "tempod-data")
		mcp := mcpserver.New(e.mux, e.process.Build.Version, defaults.String(), e.log, e.reg)
		e.mux.Handle("/api/mcp", checkOrigin(e.cfg.Server.Hosts(), mcp))
	}
	return nil
}

// queriers lists the queriers for the frontend.
type queriers struct{ ring *membership.Watcher }

// Healthy implements frontend.Queriers.
func (q queriers) Healthy() []string { return querier.Available(q.ring.Ring(), time.Now()) }
