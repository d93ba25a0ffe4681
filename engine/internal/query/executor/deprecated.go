package executor

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// RunWithoutDeleted is [Run] for a request that may name deletions.
//
// Deprecated: use [NewQuery] and [Query.Run].
func RunWithoutDeleted(
	ctx context.Context, req *query.Request, sources []columnar.Source, blocks BlockOpener, threads int,
) (*query.Response, error) {
	return NewQuery(req, blocks, sources).Run(ctx, threads)
}

// OpenContext returns ctx.
//
// Deprecated: [Query.Open] chooses the cheapest way to open a block from the request.
func OpenContext(ctx context.Context, _ *query.Request) context.Context { return ctx }

// Opener opens blocks of a tenant and collects the errors of those that cannot be opened.
//
// Deprecated: use [Query.Open], whose sources cannot be evaluated with their deleted traces.
type Opener struct {
	Blocks  BlockOpener
	Tenant  string
	TraceID *trace.ID // of a request for a single trace
	Missing []string
	Errs    []error
}

// Open opens blocks as sources that a request uses in the given way.
func (o *Opener) Open(ctx context.Context, ids []string, use dedup.Use) []columnar.Source {
	q := NewQuery(&query.Request{Tenant: o.Tenant, TraceID: o.TraceID}, o.Blocks, nil)
	q.fields = true
	q.Open(ctx, ids, use)
	o.Missing, o.Errs = append(o.Missing, gap.Texts(q.gaps)...), append(o.Errs, q.errs...)
	return q.sources
}
