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

// uploadLargeOldBlock makes the bucket large by a block that has none of the other traces.
func (a *arrivals) uploadLargeOldBlock() {
	const at = 1e18
	var old trace.Builder
	old.AddSpan(&trace.Span{TraceID: trace.ID{15: 1}, SpanID: trace.SpanID{1}, Start: at, End: at})
	a.upload(time.Unix(0, at), old.Append(nil))
	a.metas[len(a.metas)-1].DataBytes = 2 * smallScan
}

// jobsInALargeBucket has three jobs with a root five hours before their step, and an older block too large to list.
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
	a.uploadLargeOldBlock()
	return a, timeRange{querytest.Epoch - int64(time.Hour), querytest.Epoch}
}

func TestSearchInALargeBucketIsExact(t *testing.T) {
	a, w := jobsInALargeBucket(t)
	for text, want := range map[string]int{
		`{ name = "step" }`:                        3,
		`{ name = "step" } with (order="newest")`:  3,
		`{ name = "step" } with (order="slowest")`: 3,
		`{ name = "job" }`:                         0,
		`{ name = "job" } >> { name = "step" }`:    3,
		`{ name = "job" } !>> { name = "step" }`:   0,
		`{ rootName = "job" }`:                     3,
		`{ trace:duration > 4h }`:                  3,
		`{ name = "step" } | count() = 1`:          3,
	} {
		s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}}
		got, err := s.search(search.Request{Query: text, Limit: 20}, w)
		if err != nil {
			t.Fatal(err)
		}
		lacksRoot := slices.ContainsFunc(got.Search.Traces, func(t search.Trace) bool { return t.RootName != "job" })
		if len(got.Search.Traces) != want || lacksRoot || len(got.Gaps()) > 0 {
			t.Errorf("%s: got %+v and the gaps %v, want %d traces with their root", text, got.Search.Traces, got.Gaps(), want)
		}
	}
}

// randomTrees returns traces with a span in a range. Each span begins after its parent, at once or hours later.
func randomTrees(r *rand.Rand, w timeRange, traces int) []byte {
	var b trace.Builder
	for id := range traces {
		starts := []int64{w.start + r.Int63n(w.end-w.start)}
		for range r.Intn(4) {
			reach := []time.Duration{time.Second, 6 * time.Hour}[r.Intn(2)]
			starts = append(starts, min(starts[0]+r.Int63n(int64(2*reach))-int64(reach), querytest.Epoch))
		}
		slices.Sort(starts)
		for i, at := range starts {
			s := trace.Span{
				TraceID: trace.ID{byte(13 * id), byte(id), 1}, SpanID: trace.SpanID{byte(i + 1)},
				Name: []byte([]string{"query", "step"}[r.Intn(2)]), Kind: trace.SpanKind(r.Intn(3)),
				Start: uint64(at), End: uint64(at + int64(r.Intn(1000))),
			}
			if i > 0 {
				s.ParentID[0] = byte(1 + r.Intn(i))
			}
			b.AddSpan(&s)
		}
	}
	return b.Append(nil)
}

func TestTreesInALargeBucketAreWhole(t *testing.T) {
	for seed := range int64(4 + testsize.Of(20)) {
		r := rand.New(rand.NewSource(seed))
		a := newArrivals(t, r)
		a.local = seed%3 == 0
		a.uploadLargeOldBlock()
		end := querytest.Epoch - seed%2*int64(2*time.Hour)
		w := timeRange{end - int64(time.Hour), end}
		a.send([][]byte{randomTrees(r, w, 20)})
		for _, req := range wholeTraceRequests(w) {
			a.expect(textOf(&req), wholeResult(t, &req, a.query(req, w)), wholeResult(t, &req, a.inOnePlace(req)))
		}
		for _, order := range []search.Order{search.Slowest, search.Newest, search.Oldest} {
			text := fmt.Sprintf("{ } with (order=%q)", order)
			req := query.Request{Search: &search.Request{Query: text, Start: w.start, End: w.end, Limit: 5, Order: order}}
			a.expect(text, traceLines(a.query(req, w).Search), traceLines(a.inOnePlace(req).Search))
		}
	}
}

func TestTooMuchFarWorkMarksButDoesNotRefuse(t *testing.T) {
	a, now := jobsInALargeBucket(t)
	past := timeRange{now.start - int64(5*time.Hour), now.end - int64(5*time.Hour)}
	var rootless trace.Builder
	for id := range maxLookedUp {
		at := uint64(now.end - int64(time.Second))
		rootless.AddSpan(&trace.Span{
			TraceID: trace.ID{2, byte(id), byte(id >> 8)}, SpanID: trace.SpanID{2}, ParentID: trace.SpanID{1},
			Start: at, End: at + 1,
		})
	}
	a.upload(time.Unix(0, now.end), rootless.Append(nil))
	newest := a.metas[len(a.metas)-1]
	for _, c := range []struct {
		text     string
		w        timeRange
		wantMark string
	}{
		{"{ } | rate() by (rootName)", now, "too many to look up"},
		{"{ } | rate()", now, ""},
		{"{ nestedSetParent < 0 } | rate()", now, ""},
		{"{ } | rate() by (rootName)", past, ""},
		{"{ trace:duration > 1h } | rate()", past, "has been stored since then"},
	} {
		if c.w == past {
			newest.DataBytes = 100 * smallScan
		}
		s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}, refusePartial: true}
		got, err := s.run(query.Request{Metrics: &metrics.Request{Query: c.text, Start: c.w.start, End: c.w.end}}, c.w)
		if err != nil {
			t.Fatalf("%s: %v", c.text, err)
		}
		marks := strings.Join(gap.Texts(got.Gaps()), "")
		if !strings.Contains(marks, c.wantMark) || (marks == "") != (c.wantMark == "") {
			t.Errorf("%s: got the gaps %q, want %q", c.text, marks, c.wantMark)
		}
	}
}

func TestListedTraceGetsItsEarlierRoot(t *testing.T) {
	a, w := jobsInALargeBucket(t)
	var second trace.Builder
	at := uint64(w.end - int64(time.Second))
	second.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{9}, Name: []byte("again"), Start: at, End: at})
	a.upload(time.Unix(0, w.end), second.Append(nil))
	for isQuick, want := range map[bool]string{false: "job", true: "again"} {
		s := &session{f: a.f, ctx: t.Context(), tenants: []string{""}, isQuick: isQuick}
		got, err := s.search(search.Request{Query: `{ name = "again" }`, Limit: 1}, w)
		if err != nil || len(got.Search.Traces) != 1 || got.Search.Traces[0].RootName != want {
			t.Errorf("quick %t: got %+v and the error %v, want the root %s", isQuick, got.Search, err, want)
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
