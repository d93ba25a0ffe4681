package executor

import (
	"context"
	"errors"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// deleted is [Blocks.Deleted] for the request.
func (q *Query) deleted(ctx context.Context) (func(source string) []trace.ID, error) {
	if q.req.Deletions == "" {
		return func(string) []trace.ID { return nil }, nil
	}
	if q.blocks == nil {
		return nil, errors.New("the tenant has deleted traces, and this process cannot read their list")
	}
	return q.blocks.Deleted(ctx, q.req.Tenant, q.req.Deletions)
}

// lacksTraces reports whether a block certainly has none of some traces.
func (q *Query) lacksTraces(ctx context.Context, block string, ids []trace.ID) bool {
	if len(ids) == 0 {
		return true
	}
	source, err := q.openBlock(ctx, block)
	if err != nil {
		return false
	}
	hidden, err := hiddenRows(ctx, source, ids)
	return err == nil && hidden == nil
}

// withoutDeleted returns the sources with their deleted traces hidden.
func (q *Query) withoutDeleted(ctx context.Context) (sources []columnar.Source, gaps []gap.Gap, err error) {
	if q.req.Deletions == "" {
		return q.sources, nil, nil
	}
	deleted, err := q.deleted(ctx)
	if err != nil {
		return nil, nil, err
	}
	if q.req.TraceID != nil { // a lookup reads no other trace, so it skips the whole source
		ids := q.req.TraceIDs()
		sources = slices.DeleteFunc(slices.Clone(q.sources), func(s columnar.Source) bool {
			hidden := deleted(s.Name())
			return slices.ContainsFunc(ids, func(id trace.ID) bool {
				_, found := slices.BinarySearchFunc(hidden, id, trace.ID.Compare)
				return found
			})
		})
		if len(ids) > 1 && len(sources) < len(q.sources) {
			gaps = append(gaps, gap.New(gap.Limit, "the traces that are stored beside a deleted one"))
		}
		return sources, gaps, nil
	}
	sources, gaps = hide(q.sources, func(s columnar.Source) (columnar.Hidden, error) {
		return hiddenRows(ctx, s, deleted(s.Name()))
	})
	return sources, gaps, nil
}

// hiddenRows returns an entry for every segment of a source that has one of the traces, and nil for other sources.
func hiddenRows(ctx context.Context, source columnar.Source, ids []trace.ID) (_ columnar.Hidden, err error) {
	defer panics.Recover(&err)
	if len(ids) == 0 {
		return nil, nil
	}
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.ForTraces(source, ids), readplan.EverySegment(source))
	defer end()
	hidden := columnar.Hidden{}
	for _, segment := range source.Segments() {
		rows, err := columnar.RowsOfTraces(ctx, segment, ids)
		if err != nil {
			return nil, err
		}
		if rows != nil {
			hidden[segment] = rows
		}
	}
	if len(hidden) == 0 {
		return nil, nil
	}
	for _, segment := range source.Segments() {
		if hidden[segment] == nil {
			hidden[segment] = columnar.NewBitmap(segment.Info().Rows)
		}
	}
	return hidden, nil
}
