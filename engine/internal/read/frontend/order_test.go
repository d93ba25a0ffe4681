package frontend

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// timedTrace is a generated trace with its first start and last end.
type timedTrace struct {
	id         trace.ID
	start, end int64
}

func (x *timedTrace) Resource(*trace.Group) error { return nil }
func (x *timedTrace) Scope(*trace.Group) error    { return nil }

func (x *timedTrace) Span(raw []byte) error {
	var s trace.Span
	err := trace.DecodeSpan(raw, &s)
	x.id, x.start, x.end = s.TraceID, min(cmp.Or(x.start, int64(s.Start)), int64(s.Start)), max(x.end, int64(s.End))
	return err
}

func shortID(id trace.ID) string { return strings.TrimLeft(id.String(), "0") }

// sortedMatches returns the traces that the reference finds in a range, in an order. It returns false if the reference
// refuses the query.
func sortedMatches(t *testing.T, otlp [][]byte, text string, order search.Order, w timeRange) (ids []string, ok bool) {
	t.Helper()
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		t.Fatal(err)
	}
	q, err := traceql.Parse(text)
	if err != nil {
		return nil, false
	}
	if q.Pipeline == nil {
		return nil, false
	}
	matches, err := reference.TracesWithin(q, metrics.TraceUse(text).JoinsSpans(), w.start, w.end)
	if err != nil {
		return nil, false
	}
	var found []timedTrace
	for _, m := range otlp {
		var x timedTrace
		if err := trace.Walk(m, &x); err != nil {
			t.Fatal(err)
		}
		if matches[shortID(x.id)] {
			found = append(found, x)
		}
	}
	slices.SortFunc(found, func(a, b timedTrace) int {
		by := map[search.Order]int{
			search.Slowest: cmp.Compare(b.end-b.start, a.end-a.start),
			search.Newest:  cmp.Compare(b.start, a.start),
			search.Oldest:  cmp.Compare(a.start, b.start),
		}
		return cmp.Or(by[order], slices.Compare(a.id[:], b.id[:]))
	})
	for _, x := range found {
		ids = append(ids, shortID(x.id))
	}
	return ids, true
}

// The pages of an ordered search list the matches of the reference, although the spans move between any two pages.
func TestPagesFollowTheOrderWhileSpansMove(t *testing.T) {
	pages := 0
	for seed := range testsize.Of(int64(6)) {
		r := rand.New(rand.NewSource(seed))
		otlp := querytest.Traces(seed, 40)
		layouts := []*scattered{scatter(t, r, otlp), scatter(t, r, otlp), scatter(t, r, otlp)}
		layouts[1].local, layouts[2].cached = true, true
		for i := range 18 {
			order := []search.Order{search.Slowest, search.Newest, search.Oldest}[i%3]
			text, w := querytest.RandomQuery(r), timeRange{}
			if i < 3 {
				text = "{}"
			} else if i < 10 {
				text = "{ " + querytest.RandomFilter(r, 1) + " }"
			}
			if r.Intn(2) == 0 {
				w.start = querytest.Epoch + r.Int63n(1800e9)
				w.end = w.start + 1 + r.Int63n(1800e9)
			}
			want, ok := sortedMatches(t, otlp, text, order, w)
			req := search.Request{Query: fmt.Sprintf("%s with (order=%q)", text, order)}
			if _, err := search.Prepare(req); err != nil || !ok {
				continue
			}
			var got []string
			for cursor := ""; ; pages++ {
				req.Limit = 1 + r.Intn(9)
				s := &session{f: layouts[r.Intn(len(layouts))].frontend(), ctx: t.Context(), tenants: []string{""}}
				page, err := s.searchPage(req, w, cursor)
				if err != nil || len(page.Missing) > 0 {
					t.Fatalf("seed %d: %s: got %+v, %v; want a complete page", seed, req.Query, page, err)
				}
				for _, x := range page.Search.Traces {
					got = append(got, shortID(x.ID))
				}
				if cursor = page.nextCursor; cursor == "" || len(got) > len(want) {
					break
				}
			}
			if !slices.Equal(got, want) {
				t.Fatalf("seed %d: %s in %v:\ngot  %v\nwant %v", seed, req.Query, w, got, want)
			}
		}
	}
	if want := testsize.Of(100); pages < want {
		t.Errorf("got %d continued pages, want at least %d", pages, want)
	}
}

func TestCursorParameter(t *testing.T) {
	m := mux(respond(&query.Response{Search: searchResult()}, nil), Config{})
	path := func(q, more string) string { return "/api/search?limit=1&q=" + url.QueryEscape(q) + more }
	const ordered = `{} with (order="oldest")`
	if body := call(m, "GET", path(ordered, "")).Body.String(); strings.Contains(body, "nextCursor") {
		t.Errorf("without the parameter: got %s, want only the fields of Tempo", body)
	}
	var first struct{ NextCursor string }
	if err := json.Unmarshal(call(m, "GET", path(ordered, "&cursor=")).Body.Bytes(), &first); err != nil || first.NextCursor == "" {
		t.Fatalf("first page: got the cursor %q, %v; want one", first.NextCursor, err)
	}
	next := "&cursor=" + first.NextCursor
	for _, c := range []struct {
		path string
		code int
		want string
	}{
		{path(ordered, next), http.StatusOK, "nextCursor"},
		{path(ordered, next+"&start=1&end=2"), http.StatusBadRequest, "belongs to another search"},
		{path(`{} with (order="newest")`, next), http.StatusBadRequest, "belongs to another search"},
		{path(ordered, next[:20]), http.StatusBadRequest, "invalid cursor"},
		{path("{}", next), http.StatusBadRequest, "needs an order"},
		{path(`{} with (order="fastest")`, ""), http.StatusBadRequest, `"slowest"`},
		{path(`{} with (order=true)`, ""), http.StatusBadRequest, `"slowest"`},
	} {
		if got := call(m, "GET", c.path); got.Code != c.code || !strings.Contains(got.Body.String(), c.want) {
			t.Errorf("%s: got %d %s, want %d with %s", c.path, got.Code, got.Body, c.code, c.want)
		}
	}
}
