package recent

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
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
	testsize.OnlyLong(t)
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

// placesOfText puts the spans into a head, a block, and two blocks that share all traces. The blocks have one row
// group, as in earlier releases.
func placesOfText(t *testing.T, otlp [][]byte) map[string][]columnar.Source {
	dir, all := t.TempDir(), append(append([]byte{}, otlp[0]...), otlp[1]...)
	seal := func(otlp []byte) columnar.Source {
		cols, err := NewColumns(otlp)
		if err != nil {
			t.Fatal(err)
		}
		return sealed(t, dir, cols, block.WriterOptions{GroupBytes: 1 << 40})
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
	limited := func() context.Context { return budget.NewContext(t.Context(), budget.New(0, "").Query(limit, "limit")) }
	for _, spans := range []string{
		`{ NOTE =~ "QUOTA.*" }`, `{ NOTE !~ "QUOTA.*" }`, `{ NOTE = nil }`, `{ NOTE > name }`,
		`{ status = error && NOTE > "5" }`, `{ NOTE = "again" || NOTE < "11" }`, `{ NOTE != nil } > { NOTE =~ "QUOTA.*" }`,
		`{ parent.span.note =~ "QUOTA.*" }`,
	} {
		req.Query = strings.ReplaceAll(spans, "NOTE", attr) + " | count_over_time()"
		checkCount(limited(), t, reference, sources, req)
	}
	req.Query = "{ } | compare({ status = error })"
	if r, err := querytest.RunMetrics(limited(), sources, req); err != nil || len(r.Partial) > 0 {
		t.Fatalf("%s: got %.50v, %v, want a complete result", req.Query, r, err)
	}
	reference.CheckCompare(t, sources, req, 10_000)

	req.Query = fmt.Sprintf("{ } | sum_over_time(%s)", attr)
	if r, err := querytest.RunMetrics(limited(), sources, req); err != nil || len(r.Partial) > 0 {
		t.Fatalf("%s: got %.50v, %v, want a complete result", req.Query, r, err)
	}
	checkTagsOfLongText(limited, t, sources, attr)

	summed := search.Request{Query: fmt.Sprintf(`{ } | max(%s * 2) > 0`, attr), Limit: 10}
	if found, err := querytest.RunSearch(limited(), sources, summed); err != nil || len(found.Traces) != 0 {
		t.Fatalf("%s: got %.50v, %v, want no traces", summed.Query, found, err)
	}

	grouped := search.Request{Query: fmt.Sprintf(`{ } | by(%s > "5")`, attr), Limit: 10}
	found, err := querytest.RunSearch(limited(), sources, grouped)
	if err != nil || len(found.Traces) != grouped.Limit {
		t.Fatalf("%s: got %.50v, %v, want %d traces", grouped.Query, found, err, grouped.Limit)
	}

	query := fmt.Sprintf(`{ %s =~ "QUOTA.*" }`, attr)
	found, err = querytest.RunSearch(limited(), sources, search.Request{Query: query, Limit: 1000})
	if err != nil || len(found.Traces) == 0 {
		t.Fatalf("%s: got %v, %v, want traces", query, found, err)
	}
	for _, x := range found.Traces {
		if shown := x.Sets[0].Spans[0].Attrs; len(shown) != 1 || !strings.HasPrefix(string(shown[0].Value.Bytes), "QUOTA ") {
			t.Fatalf("%s: got the attributes %.50v, want the matching text", query, shown)
		}
	}
}

func checkTagsOfLongText(limited func() context.Context, t *testing.T, sources []columnar.Source, attr string) {
	const filter = `{ status != error }`
	values, err := tags.Values(limited(), sources, tags.ValuesRequest{Tag: attr, Query: filter, Limit: 10})
	if err != nil || len(values.Values) != 10 {
		t.Fatalf("values of %s: got %.50v, %v, want 10", attr, values, err)
	}
	for maxBytes, stops := range map[int]bool{100 << 10: true, 4 << 20: false} {
		values, err = tags.Values(t.Context(), sources, tags.ValuesRequest{Tag: attr, MaxBytes: maxBytes})
		if err != nil || !values.Cut || len(values.Values) == 0 || (len(values.Partial) == 1) != stops {
			t.Fatalf("values of %s within %d bytes: got %.50v, %v, want a cut list that ends early: %t",
				attr, maxBytes, values, err, stops)
		}
	}
	values, err = tags.Values(t.Context(), sources, tags.ValuesRequest{Tag: attr, Limit: 2, MaxBytes: 100 << 10})
	if err != nil || len(values.Values) != 2 || len(values.Partial) != 1 {
		t.Fatalf("two values of %s: got %.50v, %v, want a list that ends early", attr, values, err)
	}
	keys, err := tags.Keys(limited(), sources, tags.Request{Query: filter})
	if err != nil || !strings.Contains(fmt.Sprint(keys), "note") {
		t.Fatalf("tags: got %v, %v, want the key note", keys, err)
	}
}

// Long text of an attribute without a column streams too, and merges end their row groups at a number of bytes.
func TestLongTextInOverflowAndMerges(t *testing.T) {
	testsize.OnlyLong(t)
	r := rand.New(rand.NewSource(2))
	otlp := spansWithText(5000, func(s *trace.Span, text trace.Value) {
		s.Attrs = []trace.Attr{{Key: fmt.Append(nil, "note", r.Intn(3000)), Value: text}}
	})
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	cols, err := NewColumns(slices.Concat(otlp...))
	if err != nil {
		t.Fatal(err)
	}
	whole := sealed(t, dir, cols, block.WriterOptions{GroupBytes: 1 << 40})
	w, err := block.NewWriter(block.WriterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	options := block.MergeOptions{Tenant: "t", ID: "merged", StripeBytes: 8 << 20}
	chances := 0 // to give way to queries
	ctx := pause.NewContext(t.Context(), func() bool { chances++; return false }, time.Minute)
	if _, err := w.Merge(ctx, filepath.Join(dir, "t", options.ID), []*block.Block{whole}, options); err != nil {
		t.Fatal(err)
	}
	if least := 5 * block.ColOverflowKey; chances < least {
		t.Errorf("got %d chances to pause the merge, want one for each column of each stripe, at least %d", chances, least)
	}
	merged, err := block.Open(t.Context(), folder{dir: dir}, "t", options.ID, block.OpenOptions{})
	if err != nil {
		t.Fatal(err)
	}
	for groups, b := range map[int]*block.Block{1: whole, 2: sealed(t, dir, cols, block.WriterOptions{}), 5: merged} {
		if got := len(b.Segments()); got != groups {
			t.Errorf("got %d row groups of 36 MB of text, want %d", got, groups)
		}
		for key := range 10 {
			req := metrics.Request{Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true}
			req.Query = fmt.Sprintf(`{ span.note%d > "3" || span.note%d != nil } | count_over_time()`, key, 10+key)
			checkCount(t.Context(), t, reference, []columnar.Source{b}, req)
		}
	}
}

// checkCount compares the result of an instant query for one count with that of the reference.
func checkCount(
	ctx context.Context, t *testing.T, reference *querytest.Reference, sources []columnar.Source, req metrics.Request,
) {
	t.Helper()
	r, err := querytest.RunMetrics(ctx, sources, req)
	if err != nil || len(r.Partial) > 0 {
		t.Fatalf("%s: got %v, %v, want a complete result", req.Query, r, err)
	}
	q, err := traceql.Parse(req.Query)
	if err != nil {
		t.Fatal(err)
	}
	got := 0.0
	for _, s := range r.Functions[0].Series {
		got += s.Counts[0]
	}
	want, err := reference.Metrics(q.Metric.(*traceql.MetricPipe), req.Start, req.End-req.Start, 1)
	if n := want["__name__=count_over_time"]; err != nil || got != n[0] {
		t.Errorf("%s: got %v, want %v (%v)", req.Query, got, n, err)
	}
}

// A prompt that is half of every value takes little space.
func TestRepeatedTextIsStoredAboutOnce(t *testing.T) {
	testsize.OnlyLong(t)
	r := rand.New(rand.NewSource(3))
	letters := func(n int) []byte {
		b := make([]byte, n)
		for i := range b {
			b[i] = byte('a' + r.Intn(26))
		}
		return b
	}
	prompt, sizes := letters(8000), map[bool]int64{}
	for _, withPrompt := range []bool{false, true} {
		cols, err := NewColumns(slices.Concat(spansWithText(500, func(s *trace.Span, _ trace.Value) {
			text := letters(8000)
			if withPrompt {
				text = slices.Concat(prompt, text)
			}
			s.Attrs = []trace.Attr{{Key: []byte("prompt"), Value: trace.StringValue(text)}}
		})...))
		if err != nil {
			t.Fatal(err)
		}
		sizes[withPrompt] = sealed(t, t.TempDir(), cols, block.WriterOptions{}).Meta().DataBytes
	}
	if got, most := sizes[true], sizes[false]+sizes[false]/5; got > most {
		t.Errorf("got %d bytes with a prompt and %d without, want at most %d", got, sizes[false], most)
	}
}

// Long values without a column, such as bodies as bytes, are counted page by page. Their labels cost a page each.
func TestCompareLongValuesWithoutAColumn(t *testing.T) {
	testsize.OnlyLong(t)
	r := rand.New(rand.NewSource(4))
	otlp := spansWithText(5000, func(s *trace.Span, text trace.Value) {
		s.Attrs = []trace.Attr{{Key: []byte("body"), Value: trace.BytesValue(text.Bytes)}}
		if r.Intn(100) == 0 {
			s.Attrs = append(s.Attrs, trace.Attr{Key: fmt.Append(nil, "rare", r.Intn(3000)), Value: s.Attrs[0].Value})
		}
	})
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		t.Fatal(err)
	}
	places := placesOfText(t, otlp)
	cols, err := NewColumns(slices.Concat(otlp...))
	if err != nil {
		t.Fatal(err)
	}
	places["row groups"] = []columnar.Source{sealed(t, t.TempDir(), cols, block.WriterOptions{})}
	req := metrics.Request{Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true}
	for place, sources := range places {
		t.Run(place, func(t *testing.T) {
			for _, spans := range []string{"{ }", "{ nestedSetParent < 0 }", "{ status = error }", "{ trace:duration >= 0 }"} {
				req.Query = spans + " | compare({ status = error }, 2)"
				reference.CheckCompare(t, sources, req, 10_000)
			}
		})
	}
}

func TestAHeadKeepsOnlyTheMemoryThatItUses(t *testing.T) {
	long := spansWithText(500, func(s *trace.Span, text trace.Value) { s.Name = text.Bytes })
	short := spansWithText(500, func(*trace.Span, trace.Value) {})
	h := newHead()
	for i, c := range []struct {
		otlp  []byte
		keeps bool
	}{{long[0], true}, {long[1], true}, {short[0], false}} {
		if _, _, err := h.add(c.otlp, 1); err != nil {
			t.Fatal(err)
		}
		h.reset()
		if kept := cap(h.name.dict.Arena); (kept > 500e3) != c.keeps {
			t.Errorf("after export %d: got %d bytes for names, want those of long ones: %t", i, kept, c.keeps)
		}
	}
}
