package recent

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// namesakes returns exports of one span each. All have the same IDs and kind, and each differs from the first in one
// field. With reversed, the attributes have the opposite order, which makes no difference.
func namesakes(reversed bool) (exports [][]byte) {
	attr := func(key, value string) trace.Attr {
		return trace.Attr{Key: []byte(key), Value: trace.StringValue([]byte(value))}
	}
	var s trace.Span
	var resource trace.Resource
	var scope trace.Scope
	for _, change := range []func(){
		func() {},
		func() { s.Start++ },
		func() { s.End++ },
		func() { s.Name = []byte("\xff") },
		func() { s.ParentID[0] = 9 },
		func() { s.StatusCode = trace.StatusError },
		func() { s.StatusMessage = []byte("m") },
		func() { s.TraceState = []byte("m") },
		func() { s.DroppedLinks = 1 },
		func() { s.Attrs = []trace.Attr{attr("a", "2"), attr("b", "1")} },
		func() { s.Attrs[0].Value = trace.IntValue(1) },
		func() { s.Attrs[0].Value = trace.BytesValue([]byte("1")) },
		func() { s.Events = trace.AppendEvent(nil, &trace.Event{Time: 1}) },
		func() { s.Events = trace.AppendEvent(nil, &trace.Event{Time: 1, Attrs: s.Attrs}) },
		func() { s.Links = trace.AppendLink(nil, &trace.Link{SpanID: trace.SpanID{2}}) },
		func() { resource.Attrs[1] = attr("host", "b") },
		func() { scope.Version = []byte("2") },
	} {
		s = trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: 1e9, End: 2e9, Attrs: []trace.Attr{attr("a", "1"), attr("b", "2")}}
		resource, scope = trace.Resource{Attrs: []trace.Attr{attr("service.name", "shop"), attr("host", "a")}}, trace.Scope{}
		if change(); reversed {
			slices.Reverse(s.Attrs)
			slices.Reverse(resource.Attrs)
		}
		var b trace.Builder
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &resource)})
		b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &scope)})
		b.AddSpan(&s)
		exports = append(exports, b.Append(nil))
	}
	return exports
}

// headOf returns a snapshot of a head with the exports.
func headOf(t *testing.T, exports [][]byte) *segment {
	t.Helper()
	h := newHead()
	for _, otlp := range exports {
		if _, _, err := h.add(otlp, 1); err != nil {
			t.Fatal(err)
		}
	}
	cols := h.snapshot()
	return newSegment(cols, 1, h.summarize(cols))
}

// crowd returns exports of one span each, which differ in an attribute and start a step apart. The first two have the
// same [trace.Content].
func crowd(n int, step uint64) (exports [][]byte) {
	span := func(i int) *trace.Span {
		attrs := []trace.Attr{{Key: []byte("n"), Value: trace.IntValue(int64(i))}}
		start := 1e9 + uint64(i)*step
		return &trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: start, End: 2e9, Attrs: attrs}
	}
	add := func(i int) {
		var b trace.Builder
		b.AddSpan(span(i))
		exports = append(exports, b.Append(nil))
	}
	var origin trace.Origin
	seen := map[trace.Content]int{}
	for i := n; len(exports) == 0; i++ {
		content := origin.Content(span(i))
		if twin, ok := seen[content]; ok {
			add(twin)
			add(i)
		}
		seen[content] = i
	}
	for i := range n - 2 {
		add(i)
	}
	return exports
}

// TestOnlyCopiesAreMerged divides different spans with one ID into two places, which may have some of them in common.
func TestOnlyCopiesAreMerged(t *testing.T) {
	few, many, later := namesakes(false), crowd(100, 0), crowd(100, 1)
	for name, d := range map[string]division{
		"a few spans":                 {first: few[:12], second: namesakes(true)[5:], spans: len(few)},
		"equal hashes in one place":   {first: many[:60], second: many[40:], spans: len(many)},
		"equal hashes in both places": {first: many[:60], second: many, spans: len(many)},
		"equal hashes apart":          {first: many[:1], second: many[1:], spans: len(many), oneJob: true},
		"equal hashes, other starts":  {first: later[:60], second: later, spans: len(later)},
		"other starts and places":     {first: later[:1], second: later[1:], spans: len(later), oneJob: true},
	} {
		t.Run(name, d.check)
	}
}

// division has the exports of two places.
type division struct {
	first, second [][]byte
	spans         int  // different ones
	oneJob        bool // two jobs cannot tell the spans apart, because they exchange only stored hashes
}

func (d division) check(t *testing.T) {
	dir, first, second, want := t.TempDir(), d.first, d.second, d.spans
	a, b, both := headOf(t, first), headOf(t, second), headOf(t, slices.Concat(first, second))
	seal := func(s *segment) *block.Block { return sealed(t, dir, s.cols, block.WriterOptions{}) }
	merge := func(inputs ...*block.Block) *block.Block { return mergeAll(t, dir, inputs, 0) }
	plainA, plainB := merge(seal(a)), merge(seal(b))
	if len(plainA.Segments()[0].Columns(nil, columnar.ScopeIntrinsic, columnar.KeyContent)) > 0 {
		t.Fatal("a merge without copies has kept the hashes")
	}
	for name, sources := range map[string][]columnar.Source{
		"one head":              {one{both}},
		"two heads":             {one{a}, one{b}},
		"one block":             {seal(both)},
		"head and block":        {one{a}, seal(b)},
		"merged":                {merge(seal(a), seal(b)), one{b}},
		"one without hashes":    {one{a}, plainB},
		"both without hashes":   {plainA, plainB},
		"merged without hashes": {merge(plainA, seal(b))},
	} {
		var found trace.Builder
		for _, s := range sources {
			if err := block.AppendTrace(t.Context(), s.Segments()[0], trace.ID{1}, &found); err != nil {
				t.Fatal(err)
			}
		}
		if got := searchAll(t, sources...).Traces[0].Sets[0].Matched; got != want || found.Spans() != want {
			t.Errorf("%s: a search matches %d spans and a lookup finds %d, want %d", name, got, found.Spans(), want)
		}
	}
	if d.oneJob {
		return
	}
	for name, jobs := range map[string][2]columnar.Source{"with hashes": {one{a}, seal(b)}, "without hashes": {plainA, one{both}}} {
		sum := searchAll(t, jobs[0])
		sum.Merge(searchAll(t, jobs[1]), 10, 100)
		if tr := sum.Traces[0]; tr.Sets[0].Matched != want || tr.Services[0].Spans != want {
			t.Errorf("two jobs %s match %d of %d spans, want %d", name, tr.Sets[0].Matched, tr.Services[0].Spans, want)
		}
	}
}

// A server span without a parent is a root only if no client has its ID. The client lies in another head here, and
// the trace is crowded, so that the comparison of the heads does not see equal IDs.
func TestAServerFindsItsClientInACrowdedTrace(t *testing.T) {
	call := func(kind trace.SpanKind, start uint64) []byte {
		var b trace.Builder
		b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{2}, Kind: kind, Start: start, End: 2e9})
		return b.Append(nil)
	}
	client := headOf(t, append(crowd(100, 1), call(trace.SpanKindClient, 1e9)))
	server := headOf(t, [][]byte{call(trace.SpanKindServer, 1e9+5)})
	req := metrics.Request{Query: "{ nestedSetParent < 0 } | count_over_time()", Start: 1, End: 4e9, Step: 4e9}
	r, err := querytest.RunMetrics(t.Context(), []columnar.Source{one{client}, one{server}}, req)
	if err != nil {
		t.Fatal(err)
	}
	got := 0.0
	for _, n := range r.Functions[0].Series[0].Counts {
		got += n
	}
	if got != 101 {
		t.Errorf("got %v roots, want 101: the crowd and the client", got)
	}
}

func searchAll(t *testing.T, sources ...columnar.Source) *search.Result {
	t.Helper()
	res, err := querytest.RunSearch(t.Context(), sources, search.Request{Query: "{ }", Limit: 10, SpansPerSet: 100,
		SpanKeys: true})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// TestContentSurvivesBlocks compares the hashes of random spans at their arrival with those computed from a block.
func TestContentSurvivesBlocks(t *testing.T) {
	for seed := range uint64(5) {
		dir, h := t.TempDir(), headOf(t, [][]byte{newGen(seed).otlp(300)})
		var got []trace.Content
		for _, s := range mergeAll(t, dir, []*block.Block{sealed(t, dir, h.cols, block.WriterOptions{})}, 0).Segments() {
			contents, err := arrived{Segment: s}.contents(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, contents...)
		}
		for row, c := range h.cols.Content {
			if !slices.Contains(got, c) {
				t.Fatalf("seed %d: no span of the block has the hash %08x of row %d", seed, c, row)
			}
		}
	}
}

// TestContentIsStable guards the hash function, whose results are stored.
func TestContentIsStable(t *testing.T) {
	var sum trace.Content
	for _, c := range headOf(t, namesakes(false)).cols.Content {
		sum += c
	}
	if want := trace.Content(0x92f15dad); sum != want {
		t.Errorf("the hashes add up to %#x, want %#x", sum, want)
	}
}

// TestOddTimesHarmNoOtherSpan puts one span with a missing or wrong time into a trace and its block.
func TestOddTimesHarmNoOtherSpan(t *testing.T) {
	const now, day = uint64(1_800_000_000e9), uint64(24 * time.Hour)
	for name, odd := range map[string][2]uint64{
		"no times": {0, 0}, "no start": {0, now}, "no end": {now, 0}, "future": {now + 3650*day, now + 3650*day},
		"endless": {now, now + 3650*day}, "negative": {math.MaxUint64, math.MaxUint64}, "overflow": {now, 1<<63 + 5},
	} {
		var spans trace.Builder
		spans.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: now, End: now + 5})
		spans.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{2}, Start: odd[0], End: odd[1]})
		dir := t.TempDir()
		first := sealed(t, dir, headOf(t, [][]byte{spans.Append(nil)}).cols, block.WriterOptions{})
		for _, b := range []*block.Block{first, mergeAll(t, dir, []*block.Block{first}, 0)} {
			m := *b.Meta()
			for at, want := range map[uint64]bool{now - day: false, now: true, now + day: name == "endless"} {
				if got := m.Within(int64(at), int64(at)+1e9) != nil; got != want {
					t.Errorf("%s: a query at %d opens the block: %v, want %v", name, at, got, want)
				}
			}
			if m.Received = time.Unix(0, int64(now)+1e9); m.Received.Sub(m.Latest()).Abs() > time.Second {
				t.Errorf("%s: retention counts from %s, want %s", name, m.Latest(), m.Received)
			}
			if got := searchAll(t, b).Traces[0].Start; got != int64(now) {
				t.Errorf("%s: the trace starts at %d, want %d", name, got, now)
			}
		}
	}
}

func TestLongSpanIsFoundInItsMiddle(t *testing.T) {
	const now, day = int64(1_800_000_000e9), int64(24 * time.Hour)
	var spans trace.Builder
	const start = uint64(now - 40*day)
	spans.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: start, End: uint64(now)})
	spans.AddSpan(&trace.Span{TraceID: trace.ID{2}, SpanID: trace.SpanID{1}, Start: uint64(day), End: uint64(day)})
	dir := t.TempDir()
	first := sealed(t, dir, headOf(t, [][]byte{spans.Append(nil)}).cols, block.WriterOptions{})
	earlier := *first.Meta()
	earlier.LongSpans = nil
	for name, m := range map[string]*block.Meta{
		"new": first.Meta(), "merged": mergeAll(t, dir, []*block.Block{first}, 0).Meta(), "of 0.7.0": &earlier,
	} {
		for age, want := range map[int64]bool{20: true, 50: m == &earlier} {
			if got := m.Within(now-age*day, now-age*day+1) != nil; got != want {
				t.Errorf("a query of %d days ago opens the %s block: %t, want %t", age, name, got, want)
			}
		}
	}
}
