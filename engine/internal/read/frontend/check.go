package frontend

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/engine/internal/support/querycost"
)

// Check finds out whether a query of a tenant would succeed now. public describes a failure without the tenant.
//
// It counts the spans of the next second. A count is the most demanding query, because replicas must confirm that they
// have every span, and that second has next to nothing to read. A search needs more replicas at once, so after a failed
// query the check searches too, until that succeeds. The check is in no metric or log of queries, and takes none of the
// tenant's outstanding requests.
func (f *Frontend) Check(ctx context.Context, tenantID string) (public string, err error) {
	if f.cfg.Started != nil {
		select {
		case <-f.cfg.Started:
		case <-ctx.Done():
		}
	}
	ctx, cancel := context.WithTimeout(ctx, f.cfg.Timeout)
	defer cancel()
	now := f.now()
	w := timeRange{start: now.UnixNano(), end: now.Add(time.Second).UnixNano()}
	count := metrics.Request{Query: "{ } | count_over_time()", Instant: true, Start: w.start, End: w.end}
	public, err = f.tryRequest(ctx, tenantID, query.Request{Metrics: &count}, w)
	if failed := f.failed.Load(); err == nil && failed != f.searched.Load() {
		find := search.Request{Query: "{ }", Limit: 1, SpansPerSet: 1, Start: w.start, End: w.end}
		public, err = f.tryRequest(ctx, tenantID, query.Request{Search: &find}, w)
		if err == nil {
			f.searched.Store(failed)
		}
	}
	return public, err
}

// tryRequest runs one request of a check.
func (f *Frontend) tryRequest(
	ctx context.Context, tenantID string, req query.Request, w timeRange,
) (public string, _ error) {
	tenants := []string{tenantID}
	ctx, memory := f.cfg.Memory.Begin(ctx, tenants...)
	ctx, _ = querycost.Begin(ctx)
	s := &session{f: f, op: "check", ctx: ctx, tenants: tenants, limits: f.limitsOf(tenants), results: memory.Part()}
	defer s.release(memory.Release)
	found, err := s.run(req, w)
	switch {
	case codeOf(err) == codes.ResourceExhausted: // a limit of the tenant works as intended
		return "", nil
	case err != nil:
		return publicError(err), err
	case !f.cfg.RefusePartial || s.limits.allowPartial:
		return "", nil
	}
	gaps := slices.DeleteFunc(found.Gaps(), func(g gap.Gap) bool { return g.Code.OnlyMarks() || g.Code == gap.Limit })
	if len(gaps) == 0 {
		return "", nil
	}
	return "results are partial, because " + gaps[0].Code.String(), errors.New(joinMissing(found.missing()))
}
