package frontend

import (
	"fmt"
	"math/rand"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func summaryText(t search.Trace) string {
	text := fmt.Sprint(t.HasRoot, t.Start, t.End, " ", foundText(&search.Result{Traces: []search.Trace{t}}))
	for _, s := range t.Services {
		text += fmt.Sprint(" ", s.Name, s.Spans, s.Errors)
	}
	return text
}

// Each trace of a limited search is the same as in an unlimited one over all spans in one place.
func TestLimitedSearchReturnsCompleteTraces(t *testing.T) {
	compared := 0
	for seed := range int64(8) {
		r := rand.New(rand.NewSource(seed))
		s := scatter(t, r, querytest.Traces(seed, 40))
		for range testsize.Of(25) {
			req := search.Request{Query: querytest.RandomQuery(r), Limit: 10000}
			all, err := querytest.RunSearch(t.Context(), s.sources(), req)
			if err != nil {
				continue // not supported
			}
			want := map[trace.ID]string{}
			for _, x := range all.Traces {
				want[x.ID] = summaryText(x)
			}
			req.Limit = 1 + r.Intn(10)
			got, err := (&session{f: s.frontend(), ctx: t.Context()}).runNewestFirst(query.Request{Search: &req}, timeRange{})
			if err != nil || len(got.Search.Traces) != min(req.Limit, len(want)) {
				t.Fatalf("seed %d: %s: %+v, %v; want %d traces", seed, req.Query, got, err, min(req.Limit, len(want)))
			}
			for _, x := range got.Search.Traces {
				if compared++; summaryText(x) != want[x.ID] {
					t.Fatalf("seed %d: %s\ngot  %s\nwant %s", seed, req.Query, summaryText(x), want[x.ID])
				}
			}
		}
	}
	if want := testsize.Of(200); compared < want {
		t.Errorf("%d traces compared, want at least %d", compared, want)
	}
}
