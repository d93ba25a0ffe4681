package recent

import (
	"encoding/binary"
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/metrics"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/query/search"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// spansWithText returns two export requests with a root or a child of each trace. Nine in ten spans have a text of
// 4 kB on average, which put adds to the span. The first texts repeat, so that a head has to copy its column.
func spansWithText(traces int, put func(s *trace.Span, text trace.Value)) (otlp [][]byte) {
	r := rand.New(rand.NewSource(1))
	for child := range byte(2) {
		var b trace.Builder
		b.SetResource(querytest.Service("chat"))
		b.SetScope(&trace.Group{})
		for i := range traces {
			s := trace.Span{SpanID: trace.SpanID{7: child + 1}, ParentID: trace.SpanID{7: child}}
			binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
			s.Start = uint64(querytest.Epoch + 1 + r.Int63n(60e9))
			s.End = s.Start
			if r.Intn(50) == 0 {
				s.StatusCode = trace.StatusError
			}
			text := fmt.Sprint(r.Int63(), strings.Repeat(" word", r.Intn(1600)))
			if i < 3 {
				text = "again"
			} else if r.Intn(100) == 0 {
				text = "QUOTA " + text
			}
			if i < 3 || r.Intn(10) > 0 {
				put(&s, trace.StringValue([]byte(text)))
			}
			b.AddSpan(&s)
		}
		otlp = append(otlp, b.Append(nil))
	}
	return otlp
}

// Queries over 36 MB of text agree with the slow evaluator, within a budget of half as much.
func TestLongTextStreams(t *testing.T) {
	for _, c := range []struct {
		name, attr string
		put        func(s *trace.Span, text trace.Value)
	}{
		{"string", "span.note", func(s *trace.Span, text trace.Value) {
			s.Attrs = []trace.Attr{{Key: []byte("note"), Value: text}}
		}},
		{"array", ".note", func(s *trace.Span, text trace.Value) {
			list := trace.AppendElement(trace.AppendElement(nil, &text), new(trace.StringValue([]byte("last"))))
			s.Attrs = []trace.Attr{{Key: []byte("note"), Value: trace.Value{Kind: trace.KindArray, Bytes: list}}}
		}},
		{"event", "event.note", func(s *trace.Span, text trace.Value) {
			s.Events = trace.AppendEvent(nil, &trace.Event{Attrs: []trace.Attr{{Key: []byte("note"), Value: text}}})
		}},
	} {
		otlp := spansWithText(5000, c.put)
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		for place, sources := range placesOfText(t, otlp) {
			t.Run(c.name+" in "+place, func(t *testing.T) { checkLongText(t, reference, sources, c.attr) })
		}
	}
}

// placesOfText puts the spans into a head, a block, and two blocks that share all traces.
func placesOfText(t *testing.T, otlp [][]byte) map[string][]columnar.Source {
	dir, all := t.TempDir(), append(append([]byte{}, otlp[0]...), otlp[1]...)
	seal := func(otlp []byte) columnar.Source {
		cols, err := NewColumns(otlp)
		if err != nil {
			t.Fatal(err)
		}
		return sealed(t, dir, cols, block.WriterOptions{})
	}
	head, err := NewSource("head", all)
	if err != nil {
		t.Fatal(err)
	}
	return map[string][]columnar.Source{"head": {head}, "block": {seal(all)}, "several": {seal(otlp[0]), seal(otlp[1])}}
}

func checkLongText(t *testing.T, reference *querytest.Reference, sources []columnar.Source, attr string) {
	const limit = 18 << 20
	req := metrics.Request{Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true}
	run := func(query string) *metrics.Result {
		t.Helper()
		req.Query = strings.ReplaceAll(query, "NOTE", attr)
		r, err := metrics.Run(budget.NewContext(t.Context(), budget.New(0, "").Query(limit, "limit")), sources, req)
		if err != nil || len(r.Partial) > 0 {
			t.Fatalf("%s: got %v, %v, want a complete result", req.Query, r, err)
		}
		return r
	}
	for _, spans := range []string{
		`{ NOTE =~ "QUOTA.*" }`, `{ NOTE !~ "QUOTA.*" }`, `{ NOTE = nil }`, `{ NOTE > name }`,
		`{ status = error && NOTE > "5" }`, `{ NOTE = "again" || NOTE < "11" }`, `{ NOTE != nil } > { NOTE =~ "QUOTA.*" }`,
	} {
		got := run(spans + " | count_over_time()").Functions[0].Series
		q, err := traceql.Parse(req.Query)
		if err != nil {
			t.Fatal(err)
		}
		want, err := reference.Metrics(q.Metric.(*traceql.MetricPipe), req.Start, req.End-req.Start, 1)
		if n := want["__name__=count_over_time"]; err != nil || len(got) != 1 || got[0].Counts[0] != n[0] {
			t.Errorf("%s: got %v, want %v (%v)", req.Query, got, n, err)
		}
	}
	run("{ } | compare({ status = error })")
	reference.CheckCompare(t, sources, req, 10_000)

	query := fmt.Sprintf(`{ %s =~ "QUOTA.*" }`, attr)
	ctx := budget.NewContext(t.Context(), budget.New(0, "").Query(limit, "limit"))
	found, err := search.Run(ctx, sources, search.Request{Query: query, Limit: 1000})
	if err != nil || len(found.Traces) == 0 {
		t.Fatalf("%s: got %v, %v, want traces", query, found, err)
	}
	for _, x := range found.Traces {
		if shown := x.Sets[0].Spans[0].Attrs; len(shown) != 1 || !strings.HasPrefix(string(shown[0].Value.Bytes), "QUOTA ") {
			t.Fatalf("%s: got the attributes %.50v, want the matching text", query, shown)
		}
	}
}
