package executor

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// OpenRecent adds the recent blocks of the request to the recent data that [NewQuery] has got, and the boundary blocks
// for the traces that continue in these. It also answers [query.Request.Open]. Call it after [Query.Only], and instead
// of [Query.Open].
func (q *Query) OpenRecent(ctx context.Context, use dedup.Use) {
	held := len(q.sources)
	q.Open(ctx, q.req.RecentBlocks, use)
	if c := q.req.Open; c != nil {
		tokens, blockTokens := q.req.Tokens()
		if use != dedup.UseRecentBlock {
			blockTokens = tokens
		}
		q.open.Held = q.openTraces(ctx, q.sources[:held], tokens, false)
		if c.InBlocks {
			q.open.InBlocks = q.openTraces(ctx, q.sources[held:], blockTokens, true)
		}
		if c.LeaveOut {
			q.leaveOut(q.open.All())
		}
	}
	q.Open(ctx, q.req.BoundaryBlocks, dedup.UseToComplete)
}

// leaveOut hides some traces in all sources.
func (q *Query) leaveOut(ids []trace.ID) {
	if len(ids) == 0 {
		return
	}
	left, wanted := make(map[trace.ID]bool, len(ids)), q.wanted
	for _, id := range ids {
		left[id] = true
	}
	q.wanted = func(id trace.ID) bool { return !left[id] && (wanted == nil || wanted(id)) }
}

// openTraces returns the open traces of some sources, and adds those of new batches to q.open if the request asks for
// that. It returns only the traces that this place evaluates. Another place would not leave them out, and they would
// then count there and in the job for open traces.
func (q *Query) openTraces(
	ctx context.Context, sources []columnar.Source, tokens []ring.TokenRange, inBlock bool,
) []trace.ID {
	l := newBatchLister(q.req, tokens, inBlock)
	for _, b := range q.open.New {
		l.listed.Add(int64(len(b.IDs)))
	}
	batches, errs := make([][]query.TraceBatch, len(sources)), make([]error, len(sources))
	_ = parallel(concurrentOpens)(len(sources), func(i int) error { // an error does not stop the others
		batches[i], errs[i] = l.list(ctx, sources[i])
		return nil
	})
	for i, err := range errs {
		if err != nil {
			q.unlisted = append(q.unlisted, gap.FromError(gap.Unreadable, sources[i].Name(), err))
		}
	}
	var lists [][]trace.ID
	for _, b := range slices.Concat(batches...) {
		switch open, known := l.check.Known[b.Key]; {
		case known:
			lists = append(lists, open)
		case l.check.Report > 0:
			q.open.New = append(q.open.New, b)
		default:
			lists = append(lists, b.IDs)
		}
	}
	q.open.More = q.open.More || l.more.Load()
	if q.wanted == nil {
		return query.MergeIDs(lists...)
	}
	return slices.DeleteFunc(slices.Clone(query.MergeIDs(lists...)), func(id trace.ID) bool { return !q.wanted(id) })
}
