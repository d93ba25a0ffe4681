package executor_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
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
	q := executor.NewQuery(req, querytest.DeletingBlocks{Blocks: blocks.Open, List: blocks.Deleted}, nil)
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
	if got := r.Gaps(); !slices.Equal(got, []gap.Gap{want}) {
		t.Errorf("got the gaps %#v, want %#v", got, want)
	}
	if r, err := executor.NewQuery(req, nil, []columnar.Source{memory}).Run(t.Context(), 1); err == nil {
		t.Errorf("got %d traces without the list of deletions, want an error", len(r.Search.Traces))
	}
}

// megabyteBlocks opens blocks without spans that take a mebibyte each.
type megabyteBlocks struct{ opened atomic.Int64 }

func (b *megabyteBlocks) Open(ctx context.Context, _, _ string) (columnar.Source, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	b.opened.Add(1)
	return b, nil
}

func (*megabyteBlocks) Name() string                 { return "b" }
func (*megabyteBlocks) Segments() []columnar.Segment { return nil }
func (*megabyteBlocks) MetadataSize() int64          { return 1 << 20 }

func TestBlocksThatDoNotFitIntoMemoryAreRefused(t *testing.T) {
	for n, refused := range map[int]bool{250: false, 251: true, 1000: true} {
		ctx, blocks := budget.NewContext(t.Context(), budget.New(0, "key").WithRoom(100<<20, nil)), new(megabyteBlocks)
		q := executor.NewQuery(&query.Request{Search: &search.Request{Query: "{}", Limit: 1}},
			querytest.Blocks(blocks.Open), nil)
		q.Open(ctx, make([]string, n), dedup.UseAll)
		_, err := q.Run(ctx, 1)
		if (err != nil) != refused || errors.As(err, new(*budget.LimitError)) != refused {
			t.Errorf("%d blocks: got the error %v, want a refusal: %t", n, err, refused)
		}
		if got, most := blocks.opened.Load(), int64(250+64); got > most { // 64 are opened at once
			t.Errorf("%d blocks: got %d open ones, want at most %d", n, got, most)
		}
	}
}
