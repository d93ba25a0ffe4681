package explore

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// trace reads a trace that has spans in the range. One that is not found is partial.
func (s *session) trace(ctx context.Context, text string) (*tracetree.Trace, error) {
	const margin = 30 * time.Minute // spares the server the blocks of other times
	id, err := trace.ParseID(text)
	if err != nil {
		return nil, err
	}
	otlp, missing, err := s.api.ReadOTLP(ctx, id, url.Values{"span_pruning": {"false"},
		"start": {fmt.Sprint(max(s.start.Add(-margin).Unix(), 1))}, "end": {seconds(s.end.Add(margin))}})
	if err != nil {
		return nil, err
	}
	tree, err := tracetree.New(id, otlp)
	if err != nil {
		return nil, fmt.Errorf("trace %s is invalid: %w", id, err)
	}
	if len(tree.Spans) == 0 {
		missing = cmp.Or(missing, "not found")
	}
	tree.Partial, tree.Missing = missing != "", tracetree.Line(missing)
	return tree, nil
}
