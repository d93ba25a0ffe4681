package frontend

import (
	"fmt"
	"math/rand"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// straddler copies a trace with new times. Its first span lies within a range, and the others anywhere in that range or
// its margin, often just beside an end.
type straddler struct {
	r   *rand.Rand
	w   timeRange
	n   int
	out trace.Builder
}

func (d *straddler) Resource(g *trace.Group) error {
	d.out.SetResource(g)
	return nil
}

func (d *straddler) Scope(g *trace.Group) error {
	d.out.SetScope(g)
	return nil
}

func (d *straddler) Span(raw []byte) error {
	var s trace.Span
	if err := trace.DecodeSpan(raw, &s); err != nil {
		return err
	}
	reach := []int64{int64(search.Margin), int64(20 * time.Second)}[d.r.Intn(2)]
	d.n++
	if d.n == 1 {
		reach = 0
	}
	length := d.w.end - d.w.start
	s.Start = uint64(d.w.start - reach + d.r.Int63n(length+2*reach))
	// A test for roots looks for a client only near the range.
	if s.Kind == trace.SpanKindClient && reach > int64(columnar.PairMargin) {
		near := int64(columnar.PairMargin)
		s.Start = uint64(d.w.start - near + d.r.Int63n(length+2*near))
	}
	s.End = s.Start + uint64(d.r.Intn(1000))
	d.out.AddSpan(&s)
	return nil
}

// The range ends or begins where a block does, so the other spans of its traces are in blocks or heads that it misses.
func TestTracesAreWholeBeyondTheRange(t *testing.T) {
	testsize.NotShort(t)
	for seed := range int64(12 + testsize.Of(36)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewSource(seed))
			a, edge := newArrivals(t, r), querytest.Epoch-(1+seed/2%6)*int64(arrivalPeriod)
			w := timeRange{edge + 1e9, edge + 31e9}
			if seed%2 == 1 {
				w = timeRange{edge - 31e9, edge - 1e9}
			}
			var moved [][]byte
			for _, otlp := range querytest.Unusual(seed, 30) {
				d := &straddler{r: r, w: w}
				if err := trace.Walk(otlp, d); err != nil {
					t.Fatal(err)
				}
				moved = append(moved, d.out.Append(nil))
			}
			a.send(moved)
			for _, req := range wholeTraceRequests(w) {
				a.expect(textOf(&req), wholeResult(t, &req, a.query(req, w)), wholeResult(t, &req, a.inOnePlace(req)))
			}
			req := query.Request{Search: &search.Request{Query: "{ } | count() > 0", Start: w.start, End: w.end, Limit: 100}}
			a.expect("roots and times", traceLines(a.query(req, w).Search), traceLines(a.inOnePlace(req).Search))
		})
	}
}

func wholeTraceRequests(w timeRange) (all []query.Request) {
	for _, text := range []string{
		"{ } | count() < 4", "{ } | count() > 6", "{ kind = server } >> { }", "{ } !> { status = error }",
		"{ nestedSetParent < 0 }", `{ rootName = "query" }`, "{ trace:duration > 40m }",
	} {
		all = append(all,
			query.Request{Search: &search.Request{Query: text, Start: w.start, End: w.end, Limit: 100}},
			query.Request{Metrics: &metrics.Request{
				Query: text + " | count_over_time() by (name)", Start: w.start, End: w.end, Step: 1e9,
			}},
			query.Request{TagValues: &tags.ValuesRequest{Tag: "duration", Query: text, Start: w.start, End: w.end}})
	}
	return all
}

func TestSearchFindsTheRootBeforeTheRange(t *testing.T) {
	for seed := range int64(4) {
		a, start := newArrivals(t, rand.New(rand.NewSource(seed))), querytest.Epoch-int64(arrivalPeriod)
		a.allOnTime = true
		var spans trace.Builder
		spans.SetResource(&trace.Group{})
		spans.SetScope(&trace.Group{})
		for i, name := range []string{"submit", "consume"} {
			at := uint64(start + int64(2*i-1)*int64(10*time.Minute))
			spans.AddSpan(&trace.Span{
				TraceID: trace.ID{1}, SpanID: trace.SpanID{byte(i + 1)}, ParentID: trace.SpanID{byte(i)},
				Name: []byte(name), Start: at, End: at + 1,
			})
		}
		a.send([][]byte{spans.Append(nil)})
		w := timeRange{start, querytest.Epoch}
		req := query.Request{Search: &search.Request{Query: `{ name = "consume" }`, Start: w.start, End: w.end, Limit: 20}}
		if got := a.query(req, w).Search.Traces; len(got) != 1 || got[0].RootName != "submit" {
			t.Errorf("got %+v, want one trace with the root submit", got)
		}
	}
}
