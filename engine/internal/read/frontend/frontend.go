package frontend

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/outcomes"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// Block describes a block in object storage.
type Block struct {
	ID         string
	Replaces   []string // blocks that were compacted into this one; replicas may still hold their spans
	Start, End int64    // Unix ns
	Received   int64    // when its last span arrived, Unix ns; 0 if unknown
	Bytes      int64
	Traces     dedup.IDRange // zero if unknown; it only balances jobs
	// Settled reports that the block may have left some spans of the blocks in Replaces to other blocks of its time.
	Settled bool
	// DisjointFrom lists blocks of its time that have none of its spans.
	DisjointFrom []string
}

// Blocks lists the blocks of a tenant with spans in [start, end] (Unix ns; an end
// of 0 is open), newest first. missing explains which blocks the list may lack.
type Blocks interface {
	Overlapping(tenantID string, start, end int64) (blocks []Block, missing []string)
}

// Listing reports the age of the lists of [Blocks], and renews them.
type Listing interface {
	// CompleteAt returns a time at which the list of a tenant had all blocks.
	CompleteAt(tenantID string) time.Time
	// CatchUp makes the list of a tenant have the blocks that were uploaded before a time.
	CatchUp(ctx context.Context, tenantID string, until time.Time) error
}

// Queriers lists the addresses of healthy queriers.
type Queriers interface{ Healthy() []string }

// JobRunner runs a job on the querier with the address.
type JobRunner interface {
	RunJob(ctx context.Context, addr string, job *query.Job) (*query.Response, error)
}

// Config configures a frontend.
type Config struct {
	MultiTenant bool
	// ReplicasKeepFor is how long replicas offer the spans of a block after its upload. A result is partial if they took
	// longer to respond, and a block has appeared meanwhile. 0 disables that.
	ReplicasKeepFor time.Duration
	// Listing is needed if replicas set [query.Response.MaxListAge].
	Listing Listing
	// SingleTenantQueries refuses queries over several tenants.
	SingleTenantQueries bool
	Timeout             time.Duration // of a request
	DefaultLimit        int           // traces of a search
	MaxLimit            int
	MaxSearch           time.Duration // time range of a search, for tenants without a limit of their own
	MaxMetrics          time.Duration // time range of a metrics query, likewise
	Results             *ResultLimits // nil: Tempo's defaults
	// Limits returns the limits of a tenant; nil selects the defaults for all.
	Limits func(tenantID string) tenant.Limits
	// WithoutTrace returns those of the wanted blocks that certainly do not contain a trace. Nil: all are searched.
	WithoutTrace func(ctx context.Context, tenantID string, id trace.ID, wanted map[string]bool) map[string]bool
	// Summaries returns the names of a tenant's summaries. Nil: there are none.
	Summaries func(tenantID string) []string
	// MaxMetricsIsDefault reports that MaxMetrics was not set, so queries that summaries answer may exceed it.
	MaxMetricsIsDefault bool
	// MaxSearchIsChosen reports that MaxSearch was set, so it also bounds searches and tag lookups without a start.
	MaxSearchIsChosen bool
	// MaxOutstanding bounds the requests of a tenant that are in progress; 0 is unlimited.
	MaxOutstanding int
	Memory         budget.Bounds
	// Replicated reports that replicas evaluate recent spans apart from the querier. Blocks with spans newer than RecentAge
	// may have copies of these.
	Replicated bool
	RecentAge  time.Duration
	// OwnAge is the time after their last span for which replicas usually still have the blocks that they uploaded.
	OwnAge time.Duration
	// RefusePartial fails results that lack data and whose status Grafana does not show, unless the request or its tenants
	// allow them.
	RefusePartial bool
	// PrunesByDefault prunes the traces of lookups that do not choose, unless their tenant has a setting of its own.
	PrunesByDefault bool
	// CachedJobs reports that the JobRunner caches the results of jobs without recent data.
	CachedJobs bool
	// SlowQuery is the duration from which a request is logged; 0 logs none.
	SlowQuery time.Duration
	// LogQueries logs every request. So does LogHeaders, which adds the values of these headers.
	LogQueries bool
	LogHeaders []string
	SLOs       map[string]SLO // by op: traces, search, metadata and metrics
	Instance   string         // names the frontend in the lists of queries
	// Marks is nil if no trace can be deleted or pinned.
	Marks Marks
	// Started is closed once the queriers and blocks are known. Requests wait for that, unless it is nil.
	Started <-chan struct{}
}

// Frontend serves the query API. Safe for concurrent use.
type Frontend struct {
	cfg         Config
	blocks      Blocks
	queriers    Queriers
	runner      JobRunner
	load        querierLoad
	batches     batchMemo
	outstanding outstanding
	tracker     querytrack.Tracker
	failed      atomic.Uint64           // see FailedQueries
	searched    atomic.Uint64           // the value of failed when the search of a check last passed
	outcomes    outcomes.Recorder[bool] // by whether they are metrics queries
	now         func() time.Time
	log         *slog.Logger
	metrics     frontendMetrics
}

type frontendMetrics struct {
	tenants  *tenantMetrics
	duration *prometheus.HistogramVec // op
	partial  *prometheus.CounterVec   // op
}

// New returns a frontend.
func New(cfg Config, blocks Blocks, queriers Queriers, runner JobRunner, now func() time.Time, log *slog.Logger, reg prometheus.Registerer) *Frontend {
	cfg.Results = cfg.Results.complete()
	if cfg.Limits == nil {
		cfg.Limits = func(string) tenant.Limits { return tenant.DefaultLimits() }
	}
	f := &Frontend{cfg: cfg, blocks: blocks, queriers: queriers, runner: runner, now: now, log: log}
	f.batches.perResponse = tracesPerResponse
	f.tracker.Instance = cfg.Instance
	f.tracker.Started = time.Now()
	f.metrics = frontendMetrics{
		tenants: &tenantMetrics{slos: cfg.SLOs, series: map[tenantOp]*queryCounts{}},
		duration: metric.NewHistogramVec(prometheus.HistogramOpts{Name: "tempo_query_frontend_query_duration_seconds", Help: "Duration of queries.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 16)}, []string{"op"}),
		partial: metric.NewCounterVec(prometheus.CounterOpts{Name: "tempo_query_frontend_partial_answers_total", Help: "Partial responses."}, []string{"op"}),
	}
	reg.MustRegister(f.metrics.tenants, f.metrics.duration, f.metrics.partial)
	return f
}
