package tracepart

import (
	"context"
	"errors"
)

// Selection describes the part of a trace that a lookup returns.
type Selection struct {
	// Query filters the spans unless it is empty. The next two are the levels of relatives that a match keeps.
	Query                  string
	Ancestors, Descendants int
	// Prunes summarizes similar spans after that; see [NewPruner] for the other fields.
	Prunes                bool
	GroupBy               []string
	MinSpans, ParentDepth int
}

// Part is the selected part of a trace.
type Part struct {
	OTLP []byte
	// Filtered and Pruned are the numbers of spans by which each step has made the trace smaller.
	Filtered, Pruned int
	// WasPruned says that the trace had summaries when it arrived, and was not pruned again. Without a filter, OTLP is
	// then empty, because the part is the whole trace.
	WasPruned bool
}

// Apply selects the part from the columns of a trace.
func (s *Selection) Apply(ctx context.Context, pieces Pieces) (*Part, error) {
	if s.Query == "" {
		return s.Prune(ctx, pieces)
	}
	filter, err := NewFilter(s.Query, s.Ancestors, s.Descendants)
	if err != nil {
		return nil, err
	}
	kept, dropped, err := filter.Apply(ctx, pieces)
	if err != nil || !s.Prunes {
		return &Part{OTLP: kept, Filtered: dropped}, err
	}
	part, err := s.Prune(ctx, InMemory(kept))
	if err != nil {
		return nil, err
	}
	part.Filtered = dropped
	if part.WasPruned {
		part.OTLP = kept
	}
	return part, nil
}

// Prune is [Selection.Apply] for a selection without a query, which needs no columns.
func (s *Selection) Prune(ctx context.Context, all Spans) (*Part, error) {
	pruner, err := NewPruner(s.GroupBy, s.MinSpans, s.ParentDepth)
	if err != nil {
		return nil, err
	}
	kept, dropped, err := pruner.Apply(ctx, all)
	if errors.Is(err, ErrPruned) {
		return &Part{WasPruned: true}, nil
	}
	return &Part{OTLP: kept, Pruned: dropped}, err
}
