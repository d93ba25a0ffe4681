package frontend

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// rangeLimit bounds a time range. key names the setting in error messages.
type rangeLimit struct {
	longest time.Duration
	key     string
}

// readLimits holds the strictest limits of the tenants of a request. 0 is unlimited.
type readLimits struct {
	search, metrics      rangeLimit
	tenantMetrics        rangeLimit // only of tenants with their own
	chosenSearch         rangeLimit // only what the operator has set
	tagBytes, traceBytes int
	padTraceIDs          bool
	prunes               bool // a lookup without the parameter span_pruning
	allowPartial         bool
	blocked              []tenant.BlockedQuery
}

func (f *Frontend) limitsOf(tenants []string) readLimits {
	search := rangeLimit{f.cfg.MaxSearch, "query_frontend.max_duration"}
	metrics := rangeLimit{f.cfg.MaxMetrics, "query_frontend.metrics_max_duration"}
	var r readLimits
	for i, id := range tenants {
		l := f.cfg.Limits(id)
		ownSearch := search.override(l.Read.MaxSearchDuration, "read.max_search_duration")
		ownMetrics := metrics.override(l.Read.MaxMetricsDuration, "read.max_metrics_duration")
		if i == 0 {
			r.search = ownSearch
			r.metrics = ownMetrics
		}
		r.search = r.search.stricter(ownSearch)
		r.metrics = r.metrics.stricter(ownMetrics)
		r.tenantMetrics = r.tenantMetrics.stricter(rangeLimit{l.Read.MaxMetricsDuration.Std(), ownMetrics.key})
		if f.cfg.MaxSearchIsChosen || l.Read.MaxSearchDuration != 0 {
			r.chosenSearch = r.chosenSearch.stricter(ownSearch)
		}
		r.tagBytes = stricter(r.tagBytes, l.Read.MaxBytesPerTagValuesQuery)
		r.traceBytes = stricter(r.traceBytes, l.Global.MaxBytesPerTrace)
		r.blocked = append(r.blocked, l.Read.BlockedQueries...)
		r.padTraceIDs = r.padTraceIDs || l.Read.LeftPadTraceIDs
		prunes := l.Read.SpanPruning == tenant.On || (l.Read.SpanPruning == tenant.Unset && f.cfg.PrunesByDefault)
		r.prunes = (i == 0 || r.prunes) && prunes
		r.allowPartial = (i == 0 || r.allowPartial) && l.Read.AllowPartialResults
	}
	return r
}

// override returns the limit of a tenant, which may be longer than the default.
func (l rangeLimit) override(own tenant.Duration, key string) rangeLimit {
	if own == 0 {
		return l
	}
	return rangeLimit{own.Std(), key}
}

func (l rangeLimit) stricter(o rangeLimit) rangeLimit {
	if l.longest == 0 || o.longest != 0 && o.longest < l.longest {
		return o
	}
	return l
}

func stricter(a, b int) int {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// check returns an error when the range is too long. Grafana recognises both texts.
func (l rangeLimit) check(w timeRange, metrics bool) error {
	length := time.Duration(w.end - w.start)
	switch {
	case l.longest == 0 || w.end == 0 || length <= l.longest:
		return nil
	case metrics:
		return badRequest("metrics query time range exceeds the maximum allowed duration of %s (%s): it is %s", l.longest, l.key, length)
	}
	return badRequest("range specified by start and end exceeds %s (%s): it is %s", l.longest, l.key, length)
}

// limitTagBlocks returns the newest blocks that a request for tags may read, and the number of the others.
func (f *Frontend) limitTagBlocks(req *query.Request, blocks []Block) (kept []Block, skipped int) {
	if !f.limitsTagBlocks(req, len(blocks)) {
		return blocks, 0
	}
	limit := f.cfg.Limits(req.Tenant).Read.MaxBlocksPerTagValuesQuery
	return blocks[:limit], len(blocks) - limit
}

// limitsTagBlocks reports whether a request is for tags, and may not read so many blocks.
func (f *Frontend) limitsTagBlocks(req *query.Request, blocks int) bool {
	limit := f.cfg.Limits(req.Tenant).Read.MaxBlocksPerTagValuesQuery
	isForTags := req.Tags != nil || req.TagValues != nil
	return isForTags && limit > 0 && blocks > limit
}
