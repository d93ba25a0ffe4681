package recent

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// scatteredTraces gives the spans of some traces to parts, a third of them twice. A trace has any number of roots,
// which may lack a name or a service. In one of five, clients and servers share IDs.
func scatteredTraces(r *rand.Rand, parts int) (otlp [][]byte) {
	builders := make([]trace.Builder, parts)
	for id := range byte(60) {
		for i, start := range r.Perm(1 + r.IntN(6)) {
			s := trace.Span{TraceID: trace.ID{1, id}, SpanID: trace.SpanID{byte(1 + i)}, Kind: trace.SpanKindClient}
			s.Name, s.StatusCode = []byte([]string{"", "a", "b", "c"}[r.IntN(4)]), trace.StatusCode(r.IntN(3))
			s.Start = uint64(querytest.Epoch + 1 + int64(start))
			s.End, s.ParentID = s.Start, trace.SpanID{byte(r.IntN(i + 1))}
			if r.IntN(6) == 0 {
				s.ParentID = trace.SpanID{99}
			}
			if id%5 == 0 && i == 1 {
				s.SpanID, s.Kind, s.ParentID = trace.SpanID{1}, trace.SpanKindServer, trace.SpanID{}
			}
			resource := []*trace.Group{{}, querytest.Service("web"), querytest.Service("db")}[r.IntN(3)]
			for _, part := range r.Perm(parts)[:1+r.IntN(3)/2] {
				builders[part].SetResource(resource)
				builders[part].SetScope(&trace.Group{})
				builders[part].AddSpan(&s)
			}
		}
	}
	for i := range builders {
		otlp = append(otlp, builders[i].Append(nil))
	}
	return otlp
}

func blockOf(t *testing.T, otlp []byte) columnar.Source {
	t.Helper()
	cols, err := NewColumns(otlp)
	if err != nil {
		t.Fatal(err)
	}
	return sealed(t, t.TempDir(), cols, block.WriterOptions{GroupRows: 30})
}

func seriesText(t *testing.T, sources []columnar.Source, req metrics.Request) (lines []string) {
	t.Helper()
	plan, err := metrics.Prepare(req)
	if err != nil {
		t.Fatal(err)
	}
	r, err := querytest.RunMetrics(t.Context(), sources, req)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range querytest.Series(t, plan, r) {
		lines = append(lines, fmt.Sprint(s.Labels, s.Values))
	}
	slices.Sort(lines)
	return lines
}

// Traces whose parts stay in their segments show the roots that they have as a whole. Each query runs on more and more
// sources, so that the blocks have cached results with other roots.
func TestRootsOfScatteredTraces(t *testing.T) {
	const whole = " | { trace:duration >= 0 }" // joins all traces
	for seed := range testsize.Of(int64(4)) {
		otlp := scatteredTraces(rand.New(rand.NewPCG(uint64(seed), 1)), 4)
		head, err := NewSource("head", otlp[2])
		if err != nil {
			t.Fatal(err)
		}
		all := []columnar.Source{blockOf(t, otlp[0]), blockOf(t, otlp[1]), head, blockOf(t, otlp[3])}
		for n := range len(all) {
			reference, err := querytest.NewReference(otlp[:n+1])
			if err != nil {
				t.Fatal(err)
			}
			req, sources := metrics.Request{Start: querytest.Epoch, End: querytest.Epoch + 60e9, Step: 60e9}, all[:n+1]
			for _, spans := range []string{"{ }", `{ name = "a" }`, "{ nestedSetParent < 0 }", "{ nestedSetParent >= 0 }"} {
				t.Run(fmt.Sprint(seed, n, spans), func(t *testing.T) {
					for _, selection := range []string{"{ status = error }", "{ nestedSetParent < 0 }"} {
						req.Query = spans + " | compare(" + selection + ")"
						reference.CheckCompare(t, sources, req, 10_000)
					}
					req.Query = spans + whole + " | compare({ status = error })"
					reference.CheckCompare(t, sources, req, 10_000)
					for _, by := range []string{"trace:rootName", "trace:rootService, name"} {
						req.Query = spans + " | count_over_time() by (" + by + ")"
						got := seriesText(t, sources, req)
						req.Query = spans + whole + " | count_over_time() by (" + by + ")"
						if want := seriesText(t, sources, req); !slices.Equal(got, want) {
							t.Errorf("by (%s):\ngot  %v\nwant %v", by, got, want)
						}
					}
				})
			}
		}
	}
}

// Only a test for roots joins traces, and only those in which a client and a server share an ID. A trace with too
// many spans of one ID counts as such.
func TestRootsJoinFewTraces(t *testing.T) {
	const crowd, first, all = 100, 2 + 2*100, 20 + 2*100
	var sources []columnar.Source
	for part, kind := range []trace.SpanKind{trace.SpanKindClient, trace.SpanKindServer} {
		var b trace.Builder
		b.SetResource(querytest.Service("web"))
		b.SetScope(&trace.Group{})
		for id := range byte(10) { // each has two roots, which share their ID in the first
			s := trace.Span{TraceID: trace.ID{1, id}, SpanID: trace.SpanID{1, id * byte(part)}, Kind: kind}
			s.Name, s.Start, s.End = fmt.Append(nil, part), uint64(querytest.Epoch+1), uint64(querytest.Epoch+1)
			b.AddSpan(&s)
		}
		for i := range uint64(crowd) {
			start := uint64(querytest.Epoch) + 1 + 2*i + uint64(part)
			b.AddSpan(&trace.Span{TraceID: trace.ID{1, 0}, SpanID: trace.SpanID{2}, Start: start, End: start})
		}
		sources = append(sources, blockOf(t, b.Append(nil)))
	}
	for query, want := range map[string]int{
		"{ } | compare({ status = error })":                     0,
		"{ } | rate() by (trace:rootService)":                   0,
		"{ nestedSetParent < 0 } | rate()":                      first,
		"{ nestedSetParent < 0 } | compare({ status = error })": first,
		"{ } | compare({ nestedSetParent < 0 })":                first,
		`{ } | compare({ trace:rootName = "0" })`:               0,
		`{ trace:rootService = "web" } | rate()`:                0,
		"{ trace:rootName = parent.name } | rate()":             all,
	} {
		plan, err := metrics.Prepare(metrics.Request{Query: query, Start: querytest.Epoch, End: querytest.Epoch + 60e9})
		if err != nil {
			t.Fatal(err)
		}
		units, err := plan.Units(t.Context(), sources, nil)
		got := 0
		for _, u := range slices.DeleteFunc(units, func(u *dedup.Unit) bool { return !u.IsJoined() }) {
			got += u.Info().Rows
		}
		if err != nil || got != want {
			t.Errorf("%s: got %d joined spans, %v; want %d", query, got, err, want)
		}
	}
}
