package recent

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// spansWith returns traces of one span, of which some are errors.
func spansWith(spans int, attrs func(i int) []trace.Attr) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range spans {
		s := trace.Span{Name: []byte("span"), Start: 1e18, End: 1e18 + 1, SpanID: trace.SpanID{1}, Attrs: attrs(i)}
		s.StatusCode = trace.StatusCode(i % 7 % 3)
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// Numbers count towards the size of a row group if they are in its overflow list, which readers hold whole.
func TestManyNumbersEndARowGroup(t *testing.T) {
	for keys, want := range map[int]int{400: 1, 600: 4} {
		cols, err := NewColumns(spansWith(500, func(i int) (attrs []trace.Attr) {
			for k := range keys {
				attrs = append(attrs, trace.Attr{Key: fmt.Append(nil, k), Value: trace.IntValue(int64(i))})
			}
			return attrs
		}))
		if err != nil {
			t.Fatal(err)
		}
		if got := len(sealed(t, t.TempDir(), cols, block.WriterOptions{GroupBytes: 400_000}).Segments()); got != want {
			t.Errorf("%d keys: got %d row groups, want %d", keys, got, want)
		}
	}
}

// compare() labels long values without a column: those that it keeps while it reads, those beyond that, and all of
// them when it finds their counts in the cache.
func TestCompareLongLabelsOfRareKeys(t *testing.T) {
	testsize.OnlyLong(t)
	sent := map[[2]string]bool{} // attribute and encoded value
	otlp := [][]byte{spansWithKeys(5000, 1, maxKeys), spansWith(900, func(i int) []trace.Attr {
		text := bytes.Repeat(fmt.Appendf(nil, "<%d>", i%800), 1000)
		entry := trace.AppendAttr(nil, 1, &trace.Attr{Key: []byte("content"), Value: trace.StringValue(text)})
		values := []trace.Value{trace.StringValue(text), trace.BytesValue(text), {Kind: trace.KindMap, Bytes: entry}}
		a := trace.Attr{Key: fmt.Append(nil, "text.", i%451), Value: values[i%800%3]}
		sent[[2]string{"span." + string(a.Key), string(trace.AppendValue(nil, &a.Value))}] = true
		return []trace.Attr{a}
	})}
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		t.Fatal(err)
	}
	req := metrics.Request{Start: 1e18 - 1, End: 1e18 + 1, Instant: true}
	req.Query = "{ span.late = nil } | compare({ status = error })"
	for place, sources := range placesOf(t, otlp) {
		t.Run(place, func(t *testing.T) {
			reference.CheckCompare(t, sources, req, 10_000) // it does not tell the labels of maps and bytes apart
			again, err := querytest.RunMetrics(t.Context(), sources, req)
			if err != nil {
				t.Fatal(err)
			}
			missing := maps.Clone(sent)
			for _, s := range again.Functions[0].Series {
				delete(missing, [2]string{s.Labels[1].Key, string(trace.AppendValue(nil, &s.Labels[1].Value))})
			}
			if len(missing) > 0 {
				t.Errorf("got no series for %d of %d values, want one for each", len(missing), len(sent))
			}
		})
	}
}

// Values keep their rows when their column turns out to be unique in the middle of a push.
func TestColumnBecomesUnique(t *testing.T) {
	keys := []string{"a", "b", "c"}
	const spans = uniqueSample + 200
	cols, err := NewColumns(spansWith(spans, func(i int) (attrs []trace.Attr) {
		for _, key := range keys[:min(i+1, len(keys))] {
			attrs = append(attrs, trace.Attr{Key: []byte(key), Value: trace.StringValue(fmt.Append(nil, key, i))})
		}
		return attrs
	}))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range cols.Attrs {
		if want := spans - slices.Index(keys, c.Key); !c.Plain || len(c.Codes) != want {
			t.Fatalf("%s: got %d values, unique: %v, want %d unique ones", c.Key, len(c.Codes), c.Plain, want)
		}
		for i, row := range c.Rows {
			if got, want := string(c.Dict.Entry(int(c.Codes[i]-1))), fmt.Sprint(c.Key, row); got != want {
				t.Fatalf("row %d: got %q, want %q", row, got, want)
			}
		}
	}
}

// Beyond the keys that a head lists, a key with a column is read without the overflow list unless that has values of
// it, also from before the column.
func TestColumnKeysOfAGrowingHead(t *testing.T) {
	h := newHead()
	add := func(otlp []byte) columnar.Segment {
		if _, _, err := h.add(otlp, 1); err != nil {
			t.Fatal(err)
		}
		cols := h.snapshot()
		return newSegment(cols, 1, h.summarize(cols))
	}
	with := func(key string, v trace.Value, spans int) []byte {
		return spansWith(spans, func(int) []trace.Attr { return []trace.Attr{{Key: []byte(key), Value: v}} })
	}
	add(with("early", trace.IntValue(1), 1))
	if got := add(spansWithKeys(0, 1000, 30)).Columns(nil, columnar.ScopeSpan, "early"); len(got) != 1 {
		t.Errorf("got %d columns for a key of integers, want 1", len(got))
	}
	want := map[columnar.Type]int{}
	for i, step := range []struct {
		value trace.Value
		spans int
	}{
		{trace.IntValue(1), 2}, {trace.BytesValue([]byte("x")), 1}, {trace.StringValue([]byte("x")), 61},
		{trace.StringValue([]byte("x")), 5}, // the first in a column
		{trace.BoolValue(true), 1}, {trace.StringValue([]byte("\xff")), 1},
	} {
		s := add(with("mixed", step.value, step.spans))
		want[block.TypeOf(&step.value)] += step.spans
		for typ, want := range want {
			if got := countValues(t, s, "mixed", typ); got != want {
				t.Errorf("step %d: got %d values of type %v, want %d", i, got, typ, want)
			}
		}
	}
}
