package executor

import (
	"context"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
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
		q.open.Held = q.openTraces(ctx, q.sources[:held], c.HeldBefore, tokens)
		if c.BlocksBefore != 0 {
			q.open.InBlocks = q.openTraces(ctx, q.sources[held:], c.BlocksBefore, blockTokens)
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

// openTraces returns the open traces of some sources. It lists only the traces that this place evaluates. Another
// replica may have the root that is missing here, and the trace would then count there and in the job for open traces.
func (q *Query) openTraces(
	ctx context.Context, sources []columnar.Source, before int64, tokens []ring.TokenRange,
) []trace.ID {
	lists, errs := make([][]trace.ID, len(sources)), make([]error, len(sources))
	_ = parallel(concurrentOpens)(len(sources), func(i int) error { // an error does not stop the others
		lists[i], errs[i] = openInSource(ctx, sources[i], q.req.Open.Within, before)
		return nil
	})
	for i, err := range errs {
		if err != nil {
			q.unlisted = append(q.unlisted, gap.FromError(gap.Unreadable, sources[i].Name(), err))
		}
	}
	ids, all := query.MergeIDs(lists...), dedup.HasAllTokens(tokens)
	if all && q.wanted == nil {
		return ids
	}
	owns := dedup.HasToken(tokens)
	return slices.DeleteFunc(slices.Clone(ids), func(id trace.ID) bool {
		return (!all && !owns(trace.Token(q.req.Tenant, id))) || (q.wanted != nil && !q.wanted(id))
	})
}

// openLists holds the open traces of a segment.
const openLists columnar.ResultKind[[]trace.ID] = "open"

func openInSource(
	ctx context.Context, source columnar.Source, within query.Times, before int64,
) (_ []trace.ID, err error) {
	defer panics.Recover(&err)
	slotOf := func(segment columnar.Segment) columnar.ResultSlot[[]trace.ID] {
		if segment.Info().Start > before { // no start is early, so the list is the same for any such time
			return openLists.In(segment)
		}
		return openLists.In(segment, strconv.FormatInt(before, 10))
	}
	var lists [][]trace.ID
	var unknown []readplan.Step
	for _, segment := range source.Segments() {
		info := segment.Info()
		if info.Rows == 0 || (within.Start != 0 && info.End < within.Start) || (within.End != 0 && info.Start > within.End) {
			continue
		}
		if ids, ok := slotOf(segment).Get(); ok {
			lists = append(lists, ids)
		} else {
			unknown = append(unknown, readplan.Step{Segment: segment})
		}
	}
	needs := readplan.Needs{Traces: true}
	needs.Add(columnar.ScopeTrace, columnar.KeyTraceRootName, columnar.KeyTraceStart)
	ctx, end := readplan.Begin(ctx, readplan.All, needs, func() []readplan.Step { return unknown })
	defer end()
	for _, step := range unknown {
		traces, err := step.Segment.Traces(ctx)
		if err != nil {
			return nil, err
		}
		ids, ok := openInSegment(ctx, step.Segment, traces, before)
		if ok {
			slotOf(step.Segment).Put(ctx, ids, len(trace.ID{})*cap(ids))
		} else { // listing too many traces only costs time
			ids = traces.IDs
		}
		lists = append(lists, ids)
	}
	return query.MergeIDs(lists...), nil
}

// openInSegment returns the traces that have no root in a segment, or that start early. It returns false if a column
// cannot be read.
func openInSegment(
	ctx context.Context, segment columnar.Segment, traces *columnar.Traces, before int64,
) (ids []trace.ID, ok bool) {
	read := func(scope columnar.Scope, key string, into *columnar.Vector) bool {
		columns := segment.Columns(nil, scope, key)
		return len(columns) == 1 && columns[0].Read(ctx, nil, into) == nil
	}
	var roots, parents, starts columnar.Vector
	mayBeEarly := segment.Info().Start <= before
	if read(columnar.ScopeTrace, columnar.KeyTraceRootName, &roots) &&
		(!mayBeEarly || read(columnar.ScopeTrace, columnar.KeyTraceStart, &starts)) {
		for t, id := range traces.IDs {
			if roots.Text(uint32(t)) == nil || (mayBeEarly && starts.Int(uint32(t)) <= before) {
				ids = append(ids, id)
			}
		}
		return ids, true
	}
	if !read(columnar.ScopeIntrinsic, columnar.KeyParentID, &parents) ||
		(mayBeEarly && !read(columnar.ScopeIntrinsic, columnar.KeyStart, &starts)) {
		return nil, false
	}
	for t, id := range traces.IDs {
		hasRoot, early := false, false
		for k := traces.Offsets[t]; k < traces.Offsets[t+1] && (mayBeEarly || !hasRoot); k++ {
			row := k
			if traces.Perm != nil {
				row = traces.Perm[k]
			}
			hasRoot = hasRoot || parents.Int(row) == 0
			early = early || (mayBeEarly && starts.Int(row) <= before)
		}
		if !hasRoot || early {
			ids = append(ids, id)
		}
	}
	return ids, true
}
