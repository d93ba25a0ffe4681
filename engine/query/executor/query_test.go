package executor_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/query/executor"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/query/search"
	"github.com/ringctl/ringctl/engine/trace"
)

// deletingBlocks has one block, of which a trace is deleted.
type deletingBlocks struct {
	block   columnar.Source
	deleted trace.ID
}

func (b deletingBlocks) Open(_ context.Context, _, id string) (columnar.Source, error) {
	if id != "b" {
		return nil, fmt.Errorf("open: %w", os.ErrNotExist)
	}
	return b.block, nil
}

func (b deletingBlocks) Deleted(context.Context, string, string) (func(string) []trace.ID, error) {
	return func(string) []trace.ID { return []trace.ID{b.deleted} }, nil
}

func TestQueryHidesDeletedTracesAndNamesUnopenedBlocks(t *testing.T) {
	var builder querytest.MemoryBuilder
	for _, otlp := range querytest.Random(1, 5) {
		if err := trace.Walk(otlp, &builder); err != nil {
			t.Fatal(err)
		}
	}
	memory, err := builder.Build()
	if err != nil {
		t.Fatal(err)
	}
	traces, err := memory.Traces(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	blocks := deletingBlocks{memory, traces.IDs[2]}
	req := &query.Request{Search: &search.Request{Query: "{ }", Limit: 100}, Deletions: "1"}
	q := executor.NewQuery(req, blocks, nil)
	q.Open(t.Context(), []string{"b", "gone"}, dedup.UseAll)
	r, err := q.Run(t.Context(), 2)
	if err != nil {
		t.Fatal(err)
	}
	shown := slices.ContainsFunc(r.Search.Traces, func(x search.Trace) bool { return x.ID == blocks.deleted })
	if got, want := len(r.Search.Traces), len(traces.IDs)-1; shown || got != want {
		t.Errorf("got %d traces (the deleted one: %v), want the %d others", got, shown, want)
	}
	want := gap.Gap{Code: gap.Unreadable, Text: "block gone: open: file does not exist", Cause: "file does not exist"}
	if got := r.AllGaps(); !slices.Equal(got, []gap.Gap{want}) {
		t.Errorf("got the gaps %#v, want %#v", got, want)
	}
	if r, err := executor.Run(t.Context(), req, []columnar.Source{memory}, 1); err == nil {
		t.Errorf("got %d traces without the list of deletions, want an error", len(r.Search.Traces))
	}
}
