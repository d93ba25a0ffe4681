package recent

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// spansWithKeys returns spans with keysPerSpan new attribute keys each, from key-first
// on. The second half of the spans also has the attribute "late".
func spansWithKeys(first, spans, keysPerSpan int) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range spans {
		s := trace.Span{Name: []byte("span"), Start: 1e18, End: 1e18 + 1}
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(first+i+1))
		binary.BigEndian.PutUint64(s.SpanID[:], uint64(first+i+1))
		for k := range keysPerSpan {
			n := first + i*keysPerSpan + k
			s.Attrs = append(s.Attrs, trace.Attr{Key: fmt.Appendf(nil, "key-%d", n), Value: trace.IntValue(int64(n))})
		}
		if i >= spans/2 {
			s.Attrs = append(s.Attrs, trace.Attr{Key: []byte("late"), Value: trace.StringValue([]byte("value"))})
		}
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// countValues returns the number of rows of a segment with a value of a type.
func countValues(t *testing.T, s columnar.Segment, key string, typ columnar.Type) (n int) {
	t.Helper()
	for _, c := range s.Columns(nil, columnar.ScopeSpan, key) {
		if c.Type() != typ {
			continue
		}
		var v columnar.Vector
		if err := c.Read(t.Context(), nil, &v); err != nil {
			t.Fatal(err)
		}
		for row := range s.Info().Rows {
			if _, ok := v.Entry(uint32(row)); ok {
				n++
			}
		}
	}
	return n
}

// TestManyAttributeKeys checks that every attribute can be searched, in recent data and
// in blocks, when there are more keys than columns and than listed fields.
func TestManyAttributeKeys(t *testing.T) {
	testsize.NotShort(t)
	const spans, keysPerSpan = 1500, 16
	dir := t.TempDir()
	b, err := local.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	w, err := block.NewWriter(block.WriterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	check := func(where string, segments []columnar.Segment, keys, late int) {
		t.Helper()
		for _, key := range []int{0, 1, maxColumns - 1, maxColumns, 19999, 20000, 20001, keys - 1} {
			n := 0
			for _, s := range segments {
				n += countValues(t, s, fmt.Sprintf("key-%d", key), columnar.Int)
			}
			if n != 1 {
				t.Errorf("%s: key-%d has %d values, want 1", where, key, n)
			}
		}
		n := 0
		for _, s := range segments {
			n += countValues(t, s, "late", columnar.String)
		}
		if n != late {
			t.Errorf("%s: late has %d values, want %d", where, n, late)
		}
	}
	var inputs []*block.Block
	for i := range 2 {
		h := newHead()
		if _, _, err := h.add(spansWithKeys(i*spans*keysPerSpan, spans, keysPerSpan), 1); err != nil {
			t.Fatal(err)
		}
		if !h.overLimit() || len(h.order) > maxColumns+1 {
			t.Errorf("%d columns", len(h.order))
		}
		cols := h.snapshot()
		id := fmt.Sprint("input", i)
		if _, err := w.Seal(filepath.Join(dir, "t", id), cols, block.SealOptions{Tenant: "t", ID: id}); err != nil {
			t.Fatal(err)
		}
		in, err := block.Open(t.Context(), b, "t", id, block.OpenOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if inputs = append(inputs, in); i == 0 {
			check("recent data", []columnar.Segment{newSegment(cols, 1, h.summarize(cols))}, spans*keysPerSpan, spans/2)
			check("block", in.Segments(), spans*keysPerSpan, spans/2)
		}
	}
	if _, err := w.Merge(t.Context(), filepath.Join(dir, "t", "merged"), inputs, block.MergeOptions{Tenant: "t", ID: "merged"}); err != nil {
		t.Fatal(err)
	}
	merged, err := block.Open(t.Context(), b, "t", "merged", block.OpenOptions{})
	if err != nil {
		t.Fatal(err)
	}
	check("merged block", merged.Segments(), 2*spans*keysPerSpan, spans)
	if cols := merged.Segments()[0].Columns(nil, columnar.ScopeSpan, "late"); len(cols) == 0 || cols[0].Stats().Values != spans {
		t.Error("a frequent attribute has no column of its own")
	}
}

func TestOverColumnLimit(t *testing.T) {
	s := small(t, Config{})
	for _, id := range []string{"few", "many"} {
		keys := 1
		if id == "many" {
			keys = 100
		}
		if err := s.Push(t.Context(), id, spansWithKeys(0, 50, keys)); err != nil {
			t.Fatal(err)
		}
	}
	for _, when := range []string{"before", "after"} {
		if got := s.OverColumnLimit(); len(got) != 1 || got[0] != "many" {
			t.Errorf("%s the flush: %v", when, got)
		}
		if err := s.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// compare() agrees with the slow evaluator wherever the spans are, when most keys have no column.
func TestCompareManyKeys(t *testing.T) {
	testsize.OnlyLong(t)
	for seed := range testsize.Of(int64(3)) {
		// The first spans use up the columns of a head, so that it has an overflow list too.
		otlp := append([][]byte{spansWithKeys(1000, 50, maxKeys/50)}, querytest.RandomKeys(seed, 150, 2000)...)
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		for place, sources := range placesOf(t, otlp) {
			t.Run(fmt.Sprint(seed, place), func(t *testing.T) {
				for _, c := range []struct {
					query            string
					step             int64
					maxSeries, limit int
					cut              bool
				}{
					{"{ } | compare({ status = error })", 600e9, 0, 10_000, false},
					{"{ trace:duration != 1ns } | compare({ status = error })", 600e9, 0, 10_000, false}, // joins traces
					{"{ nestedSetParent < 0 } | compare({ span.k3 != nil }, 2)", 600e9, 150, 150, true},
					{"{ } | compare({ status = error }, 3)", 1e9, 0, metrics.MaxValues / 4 / 3601, true},
				} {
					req := metrics.Request{
						Query: c.query, Start: querytest.Epoch, End: querytest.Epoch + 3600e9, Step: c.step, MaxSeries: c.maxSeries,
					}
					if left := reference.CheckCompare(t, sources, req, c.limit); (left > 0) != c.cut {
						t.Errorf("%s: got %d attributes left out, want some: %v", c.query, left, c.cut)
					}
				}
			})
		}
	}
}

// compare() and the keys of some spans read the overflow list once, even if no cache keeps it.
func TestAllKeysReadOverflowOnce(t *testing.T) {
	reads := func(keysPerSpan int) [2]int64 {
		cols, err := NewColumns(spansWithKeys(0, 100, keysPerSpan))
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		id := sealed(t, dir, cols, block.WriterOptions{}).Meta().ID
		b, err := block.Open(t.Context(), folder{dir: dir}, "t", id, block.OpenOptions{Cache: block.NewCache(1)})
		if err != nil {
			t.Fatal(err)
		}
		req := metrics.Request{Query: "{ } | compare({ status = error })", Start: 1e18 - 1, End: 1e18 + 1, Instant: true}
		r, err := querytest.RunMetrics(t.Context(), []columnar.Source{b}, req)
		if err != nil {
			t.Fatal(err)
		}
		keys, err := tags.Keys(t.Context(), []columnar.Source{b}, tags.Request{Query: "{ span.late != nil }"})
		if err != nil {
			t.Fatal(err)
		}
		if got, want := len(keys.Scopes[0].Tags), 50*keysPerSpan+1; got != want {
			t.Errorf("got %d keys of spans, want %d", got, want)
		}
		return [2]int64{r.Stats.Reads, keys.Stats.Reads}
	}
	const furtherColumns = 20 // the larger block has some more, and each takes a read
	if few, many := reads(10), reads(40); many[0] > few[0]+furtherColumns || many[1] > few[1]+furtherColumns {
		t.Errorf("got %d reads for 4,000 keys, want about the %d for 1,000", many, few)
	}
}

// compare() counts keys beyond the 20,000 that a block lists, and reports a gap beyond 50,000.
func TestCompareUnlistedKeys(t *testing.T) {
	testsize.OnlyLong(t)
	req := metrics.Request{
		Query: "{ } | compare({ span.late != nil })", Start: 1e18 - 1, End: 1e18 + 1, Instant: true, MaxSeries: 4,
	}
	inBlock := func(otlp []byte) []columnar.Source {
		cols, err := NewColumns(otlp)
		if err != nil {
			t.Fatal(err)
		}
		return []columnar.Source{sealed(t, t.TempDir(), cols, block.WriterOptions{})}
	}
	otlp := spansWithKeys(0, 1000, 30)
	reference, err := querytest.NewReference([][]byte{otlp})
	if err != nil {
		t.Fatal(err)
	}
	if left := reference.CheckCompare(t, inBlock(otlp), req, req.MaxSeries); left < 30_000 {
		t.Errorf("got %d attributes left out, want more than the 30,000 keys", left)
	}
	r, err := querytest.RunMetrics(t.Context(), inBlock(spansWithKeys(0, 1000, 51)), req)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := strings.Join(gap.Texts(r.Partial),
		"; "), "the spans have more than 50000 keys"; !strings.Contains(got, want) {
		t.Errorf("got the gaps %q, want %q", got, want)
	}
}

// Long values end the pages of the overflow list earlier than those of its keys.
func TestLongValuesWithoutAColumn(t *testing.T) {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	const spans = 1500
	for i := range spans {
		s := trace.Span{Name: []byte("span"), Start: 1e18, End: 1e18 + 1, SpanID: trace.SpanID{1}}
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
		value := bytes.Repeat(fmt.Appendf(nil, "<%d>", i), 300)
		s.Attrs = []trace.Attr{{Key: []byte("body"), Value: trace.Value{Kind: trace.KindBytes, Bytes: value}}}
		b.AddSpan(&s)
	}
	cols, err := NewColumns(b.Append(nil))
	if err != nil {
		t.Fatal(err)
	}
	stored := sealed(t, t.TempDir(), cols, block.WriterOptions{})
	for _, i := range []int{0, spans / 2, spans - 1} {
		var id trace.ID
		binary.BigEndian.PutUint64(id[:], uint64(i+1))
		got, err := stored.Find(t.Context(), id)
		if n := bytes.Count(got, fmt.Appendf(nil, "<%d>", i)); err != nil || n != 300 {
			t.Errorf("trace %d: got %d parts of its value and %v, want 300", i, n, err)
		}
	}
}

// compare() agrees with the slow evaluator when services have keys of their own, and when keys need quotes.
func TestCompareKeysOfServices(t *testing.T) {
	testsize.OnlyLong(t)
	var b trace.Builder
	for i := range 600 {
		own := trace.Attr{Key: fmt.Append(nil, "label.", i%150), Value: trace.IntValue(int64(i % 4))}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{own}})})
		b.SetScope(&trace.Group{})
		s := trace.Span{Name: []byte("span"), Start: 1e18, End: 1e18 + 1, SpanID: trace.SpanID{1}}
		s.StatusCode = trace.StatusCode(i % 7 % 3)
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
		s.Attrs = []trace.Attr{{Key: []byte("a \"b\" \\\n"), Value: trace.IntValue(int64(i * i % 401))}}
		b.AddSpan(&s)
	}
	otlp := [][]byte{spansWithKeys(1000, 1, maxKeys), b.Append(nil)} // the first uses up the columns of a head
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		t.Fatal(err)
	}
	req := metrics.Request{Query: "{ } | compare({ status = error })", Start: 1e18 - 1, End: 1e18 + 1, Instant: true}
	for place, sources := range placesOf(t, otlp) {
		t.Run(place, func(t *testing.T) { reference.CheckCompare(t, sources, req, 10_000) })
	}
}

// Beyond the keys that a block lists, a key with a column is still read without the overflow list, unless that has
// values of it.
func TestColumnKeysSpareTheOverflowList(t *testing.T) {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	others := []trace.Value{trace.IntValue(1), trace.BytesValue([]byte("x")), trace.StringValue([]byte("\xff"))}
	for i, v := range others {
		s := trace.Span{TraceID: trace.ID{9, byte(i)}, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18 + 1}
		s.Attrs = []trace.Attr{{Key: []byte("late"), Value: v}}
		b.AddSpan(&s)
	}
	dir := t.TempDir()
	seal := func(otlp ...[]byte) *block.Block {
		cols, err := NewColumns(bytes.Join(otlp, nil))
		if err != nil {
			t.Fatal(err)
		}
		return sealed(t, dir, cols, block.WriterOptions{})
	}
	plain, mixed := seal(spansWithKeys(0, 1000, 30)), seal(spansWithKeys(30_000, 1000, 30), b.Append(nil))
	if got := plain.Segments()[0].Columns(nil, columnar.ScopeSpan, "late"); len(got) != 1 {
		t.Errorf("got %d columns for a key of strings, want 1", len(got))
	}
	merged := mergeOf(t, dir, plain, mixed)
	for in, texts := range map[*block.Block]int{mixed: 501, merged: 1001} {
		stored, err := block.ReadMeta(t.Context(), folder{dir: dir}, "t", in.Name())
		if err != nil || !reflect.DeepEqual(in.Meta(), stored) {
			t.Errorf("block %s: got metadata with %d fields, and %v, want that of its file",
				in.Name(), len(in.Meta().Fields), err)
		}
		for typ, want := range map[columnar.Type]int{columnar.String: texts, columnar.Int: 1, columnar.Other: 1} {
			if got := countValues(t, in.Segments()[0], "late", typ); got != want || !in.Meta().FieldsTruncated {
				t.Errorf("block %s: got %d values of type %v, want %d, and truncated fields", in.Name(), got, typ, want)
			}
		}
	}
}

// spansWithUnlistedKeys returns spans whose events use up the keys that a block lists. Each has a resource of its own,
// with a repeated key, an array and an empty value. Only the last spans have keys that start with "last".
func spansWithUnlistedKeys(spans int) []byte {
	attr := func(key string, v trace.Value) trace.Attr { return trace.Attr{Key: []byte(key), Value: v} }
	var b trace.Builder
	for i := range spans {
		n := trace.IntValue(int64(i % 3))
		list := trace.Value{Kind: trace.KindArray, Bytes: trace.AppendElement(nil, &n)}
		resource := []trace.Attr{
			attr("instance", trace.IntValue(int64(i))), attr("twice", n), attr("empty", trace.Value{}), attr("list", list),
			attr("twice", trace.IntValue(7)), attr("empty", n), attr(fmt.Sprint("label.", i%20), n),
		}
		s := trace.Span{Name: []byte("span"), Start: 1e18, End: 1e18 + 1, SpanID: trace.SpanID{1}}
		s.StatusCode = trace.StatusCode(i % 7 % 3)
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
		var event trace.Event
		for k := range 21_000/spans + 1 {
			event.Attrs = append(event.Attrs, attr(fmt.Sprint("event-", i, "-", k), n))
			s.Attrs = append(s.Attrs, attr(fmt.Sprint("span-", i, "-", k), n))
		}
		if i >= spans-3 {
			s.Name, s.Attrs = []byte("last"), append(s.Attrs, attr("last.span", n))
			resource, event.Attrs = append(resource, attr("last.resource", n)), append(event.Attrs, attr("last.event", n))
		}
		s.Events = trace.AppendEvent(nil, &event)
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: resource})})
		b.SetScope(&trace.Group{})
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// A key that a segment has no room to list is still found, or the result says that keys are missing.
func TestUnlistedKeysOfAllScopes(t *testing.T) {
	testsize.OnlyLong(t)
	for _, spans := range []int{300, 4200} { // a memo of parts has 4,096 places
		otlp := [][]byte{spansWithUnlistedKeys(spans)}
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		cols, err := NewColumns(otlp[0])
		if err != nil {
			t.Fatal(err)
		}
		head, err := NewSource("head", otlp[0])
		if err != nil {
			t.Fatal(err)
		}
		stored := sealed(t, t.TempDir(), cols, block.WriterOptions{})
		for place, source := range map[string]columnar.Source{"head": head, "block": stored} {
			t.Run(fmt.Sprint(spans, place), func(t *testing.T) {
				sources := []columnar.Source{source}
				req := metrics.Request{Start: 1e18 - 1, End: 1e18 + 1, Instant: true}
				for _, spans := range []string{`{ name = "last" }`, "{ resource.instance < 200 }"} {
					req.Query = spans + " | compare({ status = error })"
					reference.CheckCompare(t, sources, req, 10_000)
				}
				checkUnlistedTags(t, sources)
			})
		}
	}
}

func checkUnlistedTags(t *testing.T, sources []columnar.Source) {
	some, err := tags.Keys(t.Context(), sources, tags.Request{Query: `{ name = "last" }`})
	if err != nil || len(some.Partial) > 0 {
		t.Fatalf("keys of some spans: got %.50v, %v, want a complete result", some, err)
	}
	if got := strings.Count(fmt.Sprint(some.Scopes), "last."); got != 3 {
		t.Errorf("got %d keys that start with last, want those of span, resource and event", got)
	}
	for _, filter := range []string{"", `{ name != "" }`} {
		all, err := tags.Keys(t.Context(), sources, tags.Request{Query: filter})
		if err != nil {
			t.Fatal(err)
		}
		if len(all.Partial) != 1 || all.Partial[0].Code != gap.Rare {
			t.Errorf("keys of %q: got the gaps %v, want one for rare keys", filter, all.Partial)
		}
	}
	values, err := tags.Values(t.Context(), sources, tags.ValuesRequest{Tag: "event.last.event"})
	if err != nil || len(values.Values) != 3 {
		t.Errorf("values of an unlisted key: got %v, %v, want 3", values, err)
	}
}
