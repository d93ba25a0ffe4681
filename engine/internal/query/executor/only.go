package executor

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// Only restricts the request to the traces for which wanted is true. It is called concurrently.
func (q *Query) Only(wanted func(trace.ID) bool) { q.wanted = wanted }

// hide returns the sources without the rows that find selects. A source in which that fails is left out and becomes a
// gap: a smaller result is better than one with a deleted trace, or with a trace that counts twice.
func hide(
	sources []columnar.Source, find func(columnar.Source) (columnar.Hidden, error),
) (rest []columnar.Source, gaps []gap.Gap) {
	hidden, errs := make([]columnar.Hidden, len(sources)), make([]error, len(sources))
	_ = parallel(concurrentOpens)(len(sources), func(i int) error { // an error does not stop the others
		hidden[i], errs[i] = find(sources[i])
		return nil
	})
	for i, source := range sources {
		if errs[i] != nil {
			gaps = append(gaps, gap.FromError(gap.Unreadable, source.Name(), errs[i]))
		} else {
			rest = append(rest, dedup.WithHidden(source, hidden[i]))
		}
	}
	return rest, gaps
}

// unwantedRows returns an entry for every segment of a source, with the rows of the traces that are not wanted.
func unwantedRows(
	ctx context.Context, source columnar.Source, wanted func(trace.ID) bool,
) (_ columnar.Hidden, err error) {
	defer panics.Recover(&err)
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.Needs{Traces: true}, readplan.EverySegment(source))
	defer end()
	hidden := columnar.Hidden{}
	for _, segment := range source.Segments() {
		traces, err := segment.Traces(ctx)
		if err != nil {
			return nil, err
		}
		rows := columnar.NewBitmap(segment.Info().Rows)
		for t, id := range traces.IDs {
			if !wanted(id) {
				traces.SetRows(rows, t)
			}
		}
		hidden[segment] = rows
	}
	return hidden, nil
}
