package replica

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// evaluate runs a request over a snapshot of the recent spans, or does the step that its [query.Split] asks for.
//
// own is the result of [Reconciler.ownInstead]. A replica counts the spans of a recent block by their tokens, but those
// that it holds whatever their tokens, so own replaces the recent blocks only if all held spans have these tokens.
func evaluate(ctx context.Context, q *query.Request, held []columnar.Source, own []string, blocks executor.Blocks,
	threads int) (*query.Response, error) {
	split := q.Split
	withOwn := *q
	withOwn.RecentBlocks = own
	if split == nil {
		if _, tokens := q.Tokens(); dedup.HasAllTokens(tokens) {
			q = &withOwn
		}
		return executor.RunRecent(ctx, q, held, blocks, threads)
	}
	share := dedup.HasToken(split.Share)
	owned := func(id trace.ID) bool { return share(trace.Token(q.Tenant, id)) }
	response := q.EmptyResponse()
	report := &query.SplitReport{}
	var gaps []gap.Gap
	var err error
	switch split.Step {
	case query.FindStrays:
		report.Strays, gaps = heldTraces(ctx, held, func(id trace.ID) bool { return !owned(id) })
		if len(report.Strays) == 0 {
			response, err = executor.RunRecent(ctx, &withOwn, held, blocks, threads)
		}
	case query.SendParts:
		report.Parts, gaps, err = heldParts(ctx, held, split.Ceded)
	case query.EvaluateHosted:
		// A stray that has arrived since the first step is left out. It was not acknowledged before the query, and
		// the owner of its token evaluates the rest of the trace.
		wanted := func(id trace.ID) bool { return lists(split.Hosted, id) || (owned(id) && !lists(split.Ceded, id)) }
		response, err = evaluateHosted(ctx, q.WithTokens(nil, nil), held, wanted, blocks, threads)
	}
	if err != nil {
		return nil, err
	}
	response.Split = report
	response.AddGaps(gaps...)
	return response, ctx.Err()
}

func evaluateHosted(ctx context.Context, q *query.Request, held []columnar.Source, wanted func(trace.ID) bool,
	blocks executor.Blocks, threads int) (*query.Response, error) {
	parts, err := recent.NewSource("recent spans of other partitions", q.Split.Parts)
	if err != nil {
		return nil, fmt.Errorf("spans of other partitions: %w", err)
	}
	run := executor.NewQuery(q, blocks, append(slices.Clip(held), parts))
	run.Only(wanted)
	run.OpenRecent(ctx, dedup.UseAll)
	return run.Run(ctx, threads)
}

// heldTraces returns the wanted traces of which the sources have spans, ascending.
func heldTraces(
	ctx context.Context, held []columnar.Source, wanted func(trace.ID) bool,
) (ids []trace.ID, gaps []gap.Gap) {
	for _, source := range held {
		for _, segment := range source.Segments() {
			traces, err := segment.Traces(ctx)
			if err != nil {
				gaps = append(gaps, gap.FromError(gap.Unreadable, source.Name(), err))
				break
			}
			for _, id := range traces.IDs {
				if wanted(id) {
					ids = append(ids, id)
				}
			}
		}
	}
	slices.SortFunc(ids, trace.ID.Compare)
	return slices.Compact(ids), gaps
}

// heldParts returns what the sources have of some traces.
func heldParts(ctx context.Context, held []columnar.Source, of []trace.ID) ([]query.TracePart, []gap.Gap, error) {
	ids, gaps := heldTraces(ctx, held, func(id trace.ID) bool { return lists(of, id) })
	var parts []query.TracePart
	for _, id := range ids {
		otlp, unreadable, err := search.LookUp(ctx, held, id)
		if err != nil {
			return nil, nil, err
		}
		parts = append(parts, query.TracePart{ID: id, OTLP: otlp})
		gaps = append(gaps, unreadable...)
	}
	return parts, gaps, nil
}

func lists(ascending []trace.ID, id trace.ID) bool {
	_, found := slices.BinarySearchFunc(ascending, id, trace.ID.Compare)
	return found
}
