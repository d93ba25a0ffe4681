package frontend

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// Each span lies in the head or the block of its time, and the range has only some spans of each trace.
func TestTracesOfSeveralDaysAreWhole(t *testing.T) {
	testsize.NotShort(t)
	for seed := range int64(2 + testsize.Of(20)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewSource(seed))
			a := newArrivals(t, r)
			a.local = seed%3 == 0
			end := querytest.Epoch - seed%2*r.Int63n(int64(arrivalPeriods*arrivalPeriod))
			w := timeRange{end - int64(time.Hour), end}
			all, err := querytest.OverDays(querytest.Random(seed, 12), seed, w.start, w.end)
			if err != nil {
				t.Fatal(err)
			}
			a.send(all)
			requests := slices.DeleteFunc(wholeTraceRequests(w), func(req query.Request) bool {
				return req.Search == nil && strings.Contains(textOf(&req), "nestedSetParent") // see columnar.PairMargin
			})
			for _, text := range []string{
				"{ }", "{ status = error }", querytest.RandomQuery(r), `{ kind = server } with (order="slowest")`,
				`{ kind = client } with (order="newest")`,
			} {
				requests = append(requests,
					query.Request{Search: &search.Request{Query: text, Start: w.start, End: w.end, Limit: 100}})
			}
			for _, req := range requests {
				want := a.inOnePlace(req)
				if want == nil {
					continue
				}
				got := a.query(req, w)
				a.expect(textOf(&req), wholeResult(t, &req, got), wholeResult(t, &req, want))
				if req.Search != nil {
					a.expect(textOf(&req), traceLines(got.Search), traceLines(want.Search))
				}
			}
		})
	}
}

// jobsInALargeBucket has three jobs with a root five hours before their step, and blocks too large to compare.
func jobsInALargeBucket(t *testing.T) (*arrivals, timeRange) {
	a := newArrivals(t, rand.New(rand.NewSource(1)))
	a.allOnTime = true
	var spans trace.Builder
	for id := range byte(3) {
		for i, name := range []string{"job", "step"} {
			at := uint64(querytest.Epoch - int64(time.Minute) - int64(1-i)*int64(5*time.Hour) - int64(id))
			spans.AddSpan(&trace.Span{
				TraceID: trace.ID{1, id}, SpanID: trace.SpanID{byte(i + 1)}, ParentID: trace.SpanID{byte(i)},
				Name: []byte(name), Start: at, End: at + 1,
			})
		}
	}
	a.send([][]byte{spans.Append(nil)})
	for _, m := range a.metas {
		m.DataBytes = 2 * smallScan
	}
	return a, timeRange{querytest.Epoch - int64(time.Hour), querytest.Epoch}
}

func TestSearchInALargeBucketIsExactOrMarked(t *testing.T) {
	a, w := jobsInALargeBucket(t)
	for _, c := range []struct {
		text       string
		limit      int
		wantTraces int
		wantMark   bool
	}{
		{`{ name = "step" }`, 20, 3, false},
		{`{ name = "step" } with (order="newest")`, 20, 3, false},
		{`{ name = "job" }`, 20, 0, false},
		{`{ name = "job" } >> { name = "step" }`, 20, 0, true},
		{`{ name = "job" } !>> { name = "step" }`, 20, 0, true},
		{`{ name = "step" } | count() = 1`, 3, 3, false},
	} {
		req := query.Request{Search: &search.Request{Query: c.text, Start: w.start, End: w.end, Limit: c.limit}}
		got, err := (&session{f: a.f, ctx: t.Context()}).runNewestFirst(req, w)
		if err != nil {
			t.Fatal(err)
		}
		lacksRoot := slices.ContainsFunc(got.Search.Traces, func(t search.Trace) bool { return t.RootName != "job" })
		if len(got.Search.Traces) != c.wantTraces || lacksRoot || (len(got.Gaps()) > 0) != c.wantMark {
			t.Errorf("%s: got %+v and the gaps %v, want %d traces with their root, and a mark: %t",
				c.text, got.Search.Traces, got.Gaps(), c.wantTraces, c.wantMark)
		}
	}
}

func TestMetricsInALargeBucketAreMarkedButNotRefused(t *testing.T) {
	a, w := jobsInALargeBucket(t)
	for text, wantMark := range map[string]bool{
		"{ } | rate() by (rootName)": true, "{ } | rate()": false, "{ nestedSetParent < 0 } | rate()": false,
	} {
		s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}, refusePartial: true}
		got, err := s.run(query.Request{Metrics: &metrics.Request{Query: text, Start: w.start, End: w.end}}, w)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if marks := strings.Join(gap.Texts(got.Gaps()), ""); strings.Contains(marks, "outside the time range") != wantMark {
			t.Errorf("%s: got the gaps %q, want a mark: %t", text, marks, wantMark)
		}
	}
}

func TestPagesContinueAfterTheirRootsWereAdded(t *testing.T) {
	a, w := jobsInALargeBucket(t)
	listed := 0
	cursor := ""
	for range 4 {
		s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}}
		page, err := s.searchPage(search.Request{Query: `{ name = "step" } with (order="newest")`, Limit: 1}, w, cursor)
		if err != nil {
			t.Fatal(err)
		}
		listed += len(page.Search.Traces)
		if cursor = page.nextCursor; cursor == "" {
			break
		}
	}
	if listed != 3 || cursor != "" {
		t.Errorf("got %d traces and the cursor %q, want 3 and none", listed, cursor)
	}
}

func TestUnreadableFarBlockOnlyMarksTheResult(t *testing.T) {
	a, w := jobsInALargeBucket(t)
	for _, m := range a.metas {
		m.DataBytes = 1
		delete(a.stored, m.ID)
	}
	for _, text := range []string{`{ name = "step" }`, `{ name = "step" } | count() = 1`} {
		s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}, refusePartial: true}
		got, err := s.search(search.Request{Query: text, Limit: 20}, w)
		if err != nil || len(got.Search.Traces) != 3 || len(got.Gaps()) == 0 {
			t.Errorf("%s: got %+v and the error %v, want 3 traces and a mark", text, got, err)
		}
	}
}
