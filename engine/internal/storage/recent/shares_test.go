package recent

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// listedSource counts how often its segments are listed, which each share does.
type listedSource struct {
	columnar.Source
	lists *int
}

func (s listedSource) Segments() []columnar.Segment { *s.lists++; return s.Source.Segments() }

func executed(ctx context.Context, t *testing.T, req *query.Request, sources []columnar.Source) (text string) {
	t.Helper()
	r, err := executor.NewQuery(req, nil, sources).Run(ctx, 1)
	if err != nil || len(r.Gaps()) > 0 {
		t.Fatalf("got %+v and %v, want a complete response", r, err)
	}
	if req.Search != nil {
		for _, x := range r.Search.Traces {
			text += fmt.Sprintln(x.ID, x.Start, x.Services, x.Sets[0].Matched)
		}
		return text
	}
	plan, err := metrics.Prepare(*req.Metrics)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range querytest.Series(t, plan, r.Metrics) {
		text += fmt.Sprintln(s.Labels, s.Values)
	}
	return text
}

// The ids of these traces exceed the room of the process.
func TestSharesOfIDsGiveTheResultOfAll(t *testing.T) {
	compared := hourOf(`{ nestedSetParent < 0 } | compare({ status = error })`)
	compared.Start = querytest.Epoch
	requests := []query.Request{
		{Search: &search.Request{Query: `{ name = "a" } !>> { }`, Limit: 5000}},
		{Search: &search.Request{Query: `{ } | count() < 3`, Limit: 5000}},
		{Search: &search.Request{Query: `{ } > { } with (order = "slowest")`, Limit: 7}},
		{Search: &search.Request{Query: `{ } > { } with (most_recent = true)`}},
		{Metrics: new(hourOf(`{ } | count_over_time() by (rootName, name)`))},
		{Metrics: new(hourOf(`{ } > { status = error } | count_over_time()`))},
		{Metrics: &compared},
	}
	ofJob := []dedup.IDRange{
		{First: trace.ID{1, 3}, Last: trace.ID{1, 20}}, {First: trace.ID{1, 25}, Last: trace.ID{1, 55}},
	}
	small := budget.NewContext(t.Context(), budget.New(0, "key").WithRoom(1000, nil))
	for seed := range testsize.Of(uint64(4)) {
		var sources []columnar.Source
		lists := 0
		for _, otlp := range scatteredTraces(rand.New(rand.NewPCG(seed, 2)), 3) {
			cols, err := NewColumns(otlp)
			if err != nil {
				t.Fatal(err)
			}
			sources = append(sources, listedSource{sealed(t, t.TempDir(), cols, block.WriterOptions{GroupRows: 5}), &lists})
		}
		for i, req := range requests {
			for _, ids := range [][]dedup.IDRange{nil, ofJob} {
				lists = 0
				want := executed(t.Context(), t, req.WithIDs(ids), sources)
				once := lists
				if got := executed(small, t, req.WithIDs(ids), sources); got != want || want == "" {
					t.Errorf("seed %d, request %d, ids %v:\ngot  %s\nwant %s", seed, i, ids, got, want)
				}
				if lists <= 2*once {
					t.Errorf("seed %d, request %d, ids %v: got one evaluation, want several", seed, i, ids)
				}
			}
		}
	}
}
