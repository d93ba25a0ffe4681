package executor

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/panics"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/trace"
)

// BlockOpener opens blocks of the bucket. It must be safe for concurrent use.
type BlockOpener interface {
	Open(ctx context.Context, tenantID, id string) (columnar.Source, error)
}

// RunRecent evaluates a request on a replica: over its recent data together with the request's recent blocks, and with
// the boundary blocks for traces that lie in both. The response names blocks that cannot be opened.
func RunRecent(ctx context.Context, req *query.Request, recent []columnar.Source, blocks BlockOpener, threads int) (*query.Response, error) {
	o := Opener{Blocks: blocks, Tenant: req.Tenant, TraceID: req.TraceID}
	use := dedup.UseAll
	_, tokens := req.Tokens()
	if tokens != nil {
		use = dedup.UseRecentBlock
	}
	held := slices.ContainsFunc(recent, func(s columnar.Source) bool { return len(s.Segments()) > 0 })
	if held || tokens == nil || len(tokens) > 0 { // otherwise another replica counts the blocks
		ctx := OpenContext(ctx, req)
		recent = append(recent, o.Open(ctx, req.RecentBlocks, use)...)
		recent = append(recent, o.Open(ctx, req.BoundaryBlocks, dedup.UseToComplete)...)
	}
	r, err := RunWithoutDeleted(ctx, req, recent, blocks, threads)
	if err != nil {
		return nil, err
	}
	r.Missing = append(r.Missing, o.Missing...)
	return r, nil
}

// TraceOpener is a [BlockOpener] that can open a block for the lookup of one trace at lower cost.
type TraceOpener interface {
	OpenTrace(ctx context.Context, tenantID, id string, traceID trace.ID) (columnar.Source, error)
}

// Opener opens blocks of a tenant and collects the errors of those that cannot be opened.
type Opener struct {
	Blocks  BlockOpener
	Tenant  string
	TraceID *trace.ID // of a request for a single trace
	Missing []string
	Errs    []error
}

// concurrentOpens is the number of blocks that a request opens at once. Each takes two requests to the bucket.
const concurrentOpens = 64

// Open opens blocks as sources that a request uses in the given way.
func (o *Opener) Open(ctx context.Context, ids []string, use dedup.Use) (out []columnar.Source) {
	blocks, errs := make([]columnar.Source, len(ids)), make([]error, len(ids))
	_ = parallel(concurrentOpens)(len(ids), func(i int) error { // an error does not stop the others
		blocks[i], errs[i] = o.open(ctx, ids[i])
		return nil
	})
	for i, err := range errs {
		if err != nil {
			o.Missing = append(o.Missing, fmt.Sprintf("block %s: %v", ids[i], err))
			o.Errs = append(o.Errs, err)
			continue
		}
		out = append(out, dedup.WithUse(blocks[i], use))
	}
	return out
}

func (o *Opener) open(ctx context.Context, id string) (_ columnar.Source, err error) {
	defer panics.Recover(&err)
	if t, ok := o.Blocks.(TraceOpener); ok && o.TraceID != nil {
		return t.OpenTrace(ctx, o.Tenant, id, *o.TraceID)
	}
	return o.Blocks.Open(ctx, o.Tenant, id)
}
