package executor

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// Blocks gives a query all that it reads from the bucket. It must be safe for concurrent use.
type Blocks interface {
	Open(ctx context.Context, tenantID, id string) (columnar.Source, error)
	// OpenTrace opens a block for the lookup of one trace, which can cost less than Open.
	OpenTrace(ctx context.Context, tenantID, id string, traceID trace.ID) (columnar.Source, error)
	// OpenWithoutFields opens a block whose [columnar.Info.Fields] may stay empty, which can cost less than Open.
	OpenWithoutFields(ctx context.Context, tenantID, id string) (columnar.Source, error)
	// Deleted returns a function that lists the deleted traces which a source may have, ascending. It knows at least the
	// deletions of the version.
	Deleted(ctx context.Context, tenantID, version string) (func(source string) []trace.ID, error)

	OpenSummary(ctx context.Context, tenantID string, name summary.Name) (*summary.Summary, error)
	// SummaryFailed reports a summary that could not be read.
	SummaryFailed(tenantID string, name summary.Name, err error)
	// CountSpans reports the spans of a metrics query, by what has answered for them.
	CountSpans(summarized, scanned int64)
}

// Query is the handle of one request in this process. It is not safe for concurrent use.
//
// A response must show no deleted trace, and must name every block that it lacks. The handle ensures both by never
// giving out a source: blocks are opened into it, and [Query.Run] is the only way to evaluate them. Run binds the rows
// of deleted traces to their sources, so that they stay hidden whichever context a later read uses.
//
// The calls of [columnar.Segment] and of HTTP clients take only a context, so some state of the query travels in it:
// the memory budget, the read plan and its memo, the counters of reads, and the [columnar.Damage] that Run creates.
// None of these can make a result wrong unnoticed. A read without them is unlimited, slower or uncounted, or reports
// damage as an error.
type Query struct {
	req     *query.Request
	fields  bool // see listsFields
	blocks  Blocks
	sources []columnar.Source
	gaps    []gap.Gap // one for each block that could not be opened
	errs    []error   // of gaps
	wanted  func(trace.ID) bool

	open     query.OpenTraces
	unlisted []gap.Gap // one for each source whose open traces are unknown

	completes  bool // which traces of some source count depends on those of the others
	summarized summarized

	held atomic.Int64 // bytes of the metadata of the blocks
}

// NewQuery returns the handle of a request, with the sources that are open already, such as recent data. blocks may be
// nil if the request needs nothing else.
func NewQuery(req *query.Request, blocks Blocks, open []columnar.Source) *Query {
	q := &Query{req: req, fields: listsFields(req), blocks: blocks}
	for _, source := range open {
		if u, ok := source.(*columnar.Unopened); ok {
			q.addUnopened(u.ID, u.Err)
		} else {
			q.sources = append(q.sources, source)
		}
	}
	return q
}

func (q *Query) addUnopened(id string, err error) {
	q.gaps, q.errs = append(q.gaps, gap.FromError(gap.Unreadable, "block "+id, err)), append(q.errs, err)
}

// concurrentOpens is the number of blocks that a request opens at once. Each takes two requests to the bucket.
const concurrentOpens = 64

// Open adds blocks that the request uses in the given way. A block that cannot be opened becomes a gap.
func (q *Query) Open(ctx context.Context, ids []string, use dedup.Use) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if len(ids) > 0 && (use == dedup.UseToComplete || (use == dedup.UseRecentBlock && q.req.WholeTraces)) {
		q.completes = true
	}
	blocks, errs := make([]columnar.Source, len(ids)), make([]error, len(ids))
	_ = parallel(concurrentOpens)(len(ids), func(i int) error { // an error does not stop the others
		blocks[i], errs[i] = q.openBlock(ctx, ids[i])
		if errs[i] == nil && q.hold(ctx, blocks[i]) != nil {
			stop() // Run reports it
		}
		return nil
	})
	for i, err := range errs {
		if err != nil {
			q.addUnopened(ids[i], err)
			continue
		}
		q.sources = append(q.sources, dedup.WithUse(blocks[i], use))
	}
}

// hold counts the metadata of a block, and returns an error if that of all blocks is too large.
func (q *Query) hold(ctx context.Context, source columnar.Source) error {
	if b, ok := source.(interface{ MetadataSize() int64 }); ok {
		return budget.CheckBlocks(ctx, q.held.Add(b.MetadataSize()))
	}
	return nil
}

func (q *Query) openBlock(ctx context.Context, id string) (_ columnar.Source, err error) {
	defer panics.Recover(&err)
	if q.req.TraceID != nil && len(q.req.MoreTraces) == 0 {
		return q.blocks.OpenTrace(ctx, q.req.Tenant, id, *q.req.TraceID)
	}
	if !q.fields {
		return q.blocks.OpenWithoutFields(ctx, q.req.Tenant, id)
	}
	return q.blocks.Open(ctx, q.req.Tenant, id)
}

// listsFields reports whether a request may use the attribute keys of its sources.
func listsFields(req *query.Request) bool {
	switch {
	case req.TagValues != nil:
		return req.TagValues.ListsFields()
	case req.Metrics != nil:
		return req.Metrics.ListsFields()
	}
	return req.Tags != nil
}

// Empty reports whether there is neither a source nor an answer of summaries.
func (q *Query) Empty() bool {
	return len(q.sources) == 0 && q.summarized.response == nil && q.summarized.err == nil
}

// Unopened returns the gaps of the blocks that could not be opened, and their errors.
func (q *Query) Unopened() ([]gap.Gap, []error) { return q.gaps, q.errs }

// Run evaluates the request over all sources together, on up to threads goroutines. The response names the blocks that
// could not be opened, and the sources that fail. Memory is taken from the budget of ctx; that of the response stays
// taken until the caller releases the budget.
func (q *Query) Run(ctx context.Context, threads int) (_ *query.Response, err error) {
	defer panics.Recover(&err)
	if err := cmp.Or(q.summarized.err, budget.CheckBlocks(ctx, q.held.Load())); err != nil {
		return nil, err
	}
	sources, unreadable, err := q.withoutDeleted(ctx)
	if err != nil {
		return nil, err
	}
	if q.wanted != nil {
		var gaps []gap.Gap
		sources, gaps = hide(sources, func(s columnar.Source) (columnar.Hidden, error) {
			return unwantedRows(ctx, s, q.wanted)
		})
		unreadable = append(unreadable, gaps...)
	}
	r, err := withoutDamage(ctx, func(ctx context.Context) (*query.Response, error) {
		return withinMemory(ctx, threads, func(ctx context.Context, threads int) (*query.Response, error) {
			return evaluateInShares(ctx, q.req, sources, q.summarized.hours, threads)
		})
	})
	if err == nil {
		err = q.addSummarized(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	r.Open = q.open
	r.AddGaps(slices.Concat(unreadable, q.unlisted, q.gaps)...)
	return r, nil
}

// RunRecent evaluates a request on a replica: over its recent data together with the request's recent blocks, and with
// the boundary blocks for traces that lie in both.
func RunRecent(
	ctx context.Context, req *query.Request, recent []columnar.Source, blocks Blocks, threads int,
) (*query.Response, error) {
	q := NewQuery(req, blocks, recent)
	use := dedup.UseAll
	_, tokens := req.Tokens()
	if tokens != nil {
		use = dedup.UseRecentBlock
	}
	held := slices.ContainsFunc(recent, func(s columnar.Source) bool { return len(s.Segments()) > 0 })
	if held || tokens == nil || len(tokens) > 0 { // otherwise another replica counts the blocks
		q.OpenRecent(ctx, use)
	}
	return q.Run(ctx, threads)
}
