package recent

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func intField(key any) columnar.Field {
	return columnar.Field{Key: fmt.Sprint(key), Type: columnar.Int}
}

// The heads of a store share their spare columns, with those of other tenants and with cuts that wait.
func TestHeadsShareTheirSpareColumns(t *testing.T) {
	const keys = 1000
	for name, c := range map[string]struct {
		tenants, cuts int
		sealed        bool
		want          int
	}{
		"alone":        {want: maxColumns},
		"many tenants": {tenants: 1000, want: minSpareColumns + 4},
		"many cuts":    {cuts: 1000, want: minSpareColumns + 4},
		"sealed cuts":  {cuts: 40, sealed: true, want: maxColumns},
	} {
		blocks := 0
		s := small(t, Config{BlockID: func(string) block.ID { blocks++; return fmt.Sprint("block", blocks) }})
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		for i := range c.tenants {
			check(s.Push(t.Context(), fmt.Sprint("other", i), spansWithKeys(0, 1, 1)))
		}
		for range c.cuts {
			check(s.Push(t.Context(), "t", spansWithKeys(0, 1, 1)))
			check(s.CutAll(t.Context()))
		}
		if c.sealed {
			check(s.Flush(t.Context()))
		}
		check(s.Push(t.Context(), "t", spansWithKeys(0, 10, keys/10))) // its bytes earn 4 columns
		if got := len(s.tenants["t"].head.order); got != c.want {
			t.Errorf("%s: got %d columns, want %d", name, got, c.want)
		}
		head := s.Sources("t", nil)[0]
		for key := range keys {
			if got := valuesIn(t, head, intField(fmt.Sprint("key-", key))); got != 1 {
				t.Fatalf("%s: got %d values of key-%d, want 1", name, got, key)
			}
		}
	}
}

func TestHeldBackTracesGetNoMoreColumns(t *testing.T) {
	s := small(t, Config{})
	s.cuts.Store(1000)
	if err := s.Push(t.Context(), "t", spansWithKeys(0, 2, 100)); err != nil {
		t.Fatal(err)
	}
	own := s.tenants["t"]
	if err := s.moveHead(own, "block", own.head.ids[:1], 1); err != nil {
		t.Fatal(err)
	}
	if got := len(own.head.order); got != minSpareColumns {
		t.Errorf("got %d columns for a trace with 100 keys, want %d", got, minSpareColumns)
	}
}

func TestHeadEarnsColumnsWithItsSpans(t *testing.T) {
	h, otlp := newHead(), spansWithKeys(0, 500, 8)
	h.spare = 0
	if _, _, err := h.add(otlp, 1); err != nil {
		t.Fatal(err)
	}
	if got, want := len(h.order), len(otlp)/bytesPerColumn+1; got != want { // and one for "late", which is frequent
		t.Errorf("got %d columns for %d bytes, want %d", got, len(otlp), want)
	}
}

// attrColumns returns the number of attribute columns of a block, among the keys from 0 to keys.
func attrColumns(b *block.Block, keys int) (n int) {
	for key := range keys {
		if b.Segments()[0].Columns(nil, columnar.ScopeSpan, fmt.Sprint(key))[0].Stats().Values > 0 {
			n++
		}
	}
	return n
}

// withIntKeys appends the keys from 0 to keys.
func withIntKeys(keys int, attrs ...trace.Attr) []trace.Attr {
	for key := range keys {
		attrs = append(attrs, trace.Attr{Key: fmt.Append(nil, key), Value: trace.IntValue(1)})
	}
	return attrs
}

func blockWith(t *testing.T, dir string, otlp []byte) *block.Block {
	t.Helper()
	cols, err := NewColumns(otlp)
	if err != nil {
		t.Fatal(err)
	}
	return sealed(t, dir, cols, block.WriterOptions{})
}

// Few spans with long text are no small block. Their rare keys would otherwise share the overflow list with that text.
func TestLongTextEarnsColumns(t *testing.T) {
	const keys = 100
	b := blockWith(t, t.TempDir(), spansWith(20, func(i int) []trace.Attr {
		text := bytes.Repeat(fmt.Append(nil, "word", i), 4000)
		return withIntKeys(keys, trace.Attr{Key: []byte("prompt"), Value: trace.StringValue(text)})
	}))
	if got := attrColumns(b, keys); got != keys {
		t.Errorf("got %d columns, want %d", got, keys)
	}
}

func TestMergeGivesRareKeysNoColumn(t *testing.T) {
	const common, spans = 40, 2100
	dir := t.TempDir()
	b := blockWith(t, dir, spansWith(spans, func(i int) []trace.Attr {
		return withIntKeys(common, trace.Attr{Key: fmt.Append(nil, common+i), Value: trace.IntValue(1)})
	}))
	if got := attrColumns(mergeOf(t, dir, b), common+spans); got != common {
		t.Errorf("got %d columns, want %d", got, common)
	}
}

// A small block has few columns. Attributes that lose theirs in every such block get one when enough are merged.
func TestColumnsFollowTheSizeOfABlock(t *testing.T) {
	const keys, spans, blocks = 100, 20, 30
	dir := t.TempDir()
	var inputs []*block.Block
	for n := range blocks {
		var b trace.Builder
		for i := range spans {
			s := trace.Span{TraceID: trace.ID{1, byte(n), byte(i)}, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18}
			s.Attrs = withIntKeys(keys)
			b.AddSpan(&s)
		}
		inputs = append(inputs, blockWith(t, dir, b.Append(nil)))
	}
	for _, c := range []struct {
		name               string
		block              *block.Block
		spans, least, most int
	}{
		{"one block", inputs[0], spans, 32, 40},
		{"two merged", mergeAll(t, dir, inputs[:2], 0), 2 * spans, 40, 55},
		{"all merged", mergeAll(t, dir, inputs, 0), blocks * spans, keys, keys},
	} {
		if got := attrColumns(c.block, keys); got < c.least || got > c.most {
			t.Errorf("%s: got %d columns, want %d to %d", c.name, got, c.least, c.most)
		}
		for key := range keys {
			if got := valuesIn(t, c.block, intField(key)); got != c.spans {
				t.Fatalf("%s: got %d values of the key %d, want %d", c.name, got, key, c.spans)
			}
		}
	}
}

// Long values of rare keys stay out of the overflow list, which queries for all other rare keys read.
func TestBulkyAttributesGetAColumn(t *testing.T) {
	testsize.OnlyLong(t)
	const spans = 2100
	for name, c := range map[string]struct {
		frequent, rare, size int // keys in every tenth span; keys in one span each, and the least size of their text
		headColumns, want    int
	}{
		"rare":                 {rare: 3, size: 70_000, headColumns: maxKeys, want: 3},
		"too short":            {rare: 3, size: 60_000, headColumns: maxKeys},
		"behind frequent keys": {frequent: 450, rare: 3, size: 70_000, headColumns: maxKeys, want: 3},
		"overflow of the head": {frequent: 450, rare: 3, size: 70_000, headColumns: -maxKeys, want: 3},
		"only the bulkiest":    {frequent: 450, rare: 103, size: 70_000, headColumns: maxKeys, want: 100},
	} {
		h, dir := newHead(), t.TempDir()
		h.spare = c.headColumns
		_, _, err := h.add(spansWith(spans, func(i int) (attrs []trace.Attr) {
			if i%10 == 0 {
				attrs = withIntKeys(c.frequent)
			}
			if i < c.rare {
				text := bytes.Repeat([]byte{'a'}, c.size+100*i)
				attrs = append(attrs, trace.Attr{Key: fmt.Append(nil, "body", i), Value: trace.StringValue(text)})
			}
			return attrs
		}), 1)
		if err != nil {
			t.Fatal(err)
		}
		first := sealed(t, dir, h.snapshot(), block.WriterOptions{})
		for place, b := range map[string]*block.Block{"sealed": first, "merged": mergeOf(t, dir, first)} {
			for i := range c.rare {
				f := columnar.Field{Key: fmt.Sprint("body", i), Type: columnar.String}
				hasColumn := b.Segments()[0].Columns(nil, columnar.ScopeSpan, f.Key)[0].Stats().Values > 0
				if values, want := valuesIn(t, b, f), i >= c.rare-c.want; values != 1 || hasColumn != want {
					t.Errorf("%s, %s, %s: got %d values and column = %t, want 1 and %t", name, place, f.Key, values, hasColumn, want)
				}
			}
		}
	}
}

// A head counts its attributes before it knows which traces a cut holds back.
func TestABulkyAttributeOfOnlyOmittedRowsIsSealed(t *testing.T) {
	for name, value := range map[string]trace.Value{
		"text": trace.StringValue(bytes.Repeat([]byte{'a'}, 70_000)),
		"list": {Kind: trace.KindArray, Bytes: trace.AppendElement(nil, new(trace.StringValue(make([]byte, 70_000))))},
	} {
		h := newHead()
		h.spare = -maxKeys // the value goes into the overflow list
		var spans trace.Builder
		spans.SetResource(&trace.Group{})
		spans.SetScope(&trace.Group{})
		spans.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}})
		body := []trace.Attr{{Key: []byte("body"), Value: value}}
		spans.AddSpan(&trace.Span{TraceID: trace.ID{2}, SpanID: trace.SpanID{1}, Attrs: body})
		if _, _, err := h.add(spans.Append(nil), 1); err != nil {
			t.Fatal(err)
		}
		cols := h.snapshot()
		cols.Excluded = []bool{false, true}
		dir, field := t.TempDir(), columnar.Field{Key: "body", Type: block.TypeOf(&value)}
		first := sealed(t, dir, cols, block.WriterOptions{})
		for _, b := range []*block.Block{first, mergeOf(t, dir, first)} {
			if spans, values := b.Meta().Spans, valuesIn(t, b, field); spans != 1 || values != 0 {
				t.Errorf("%s: got %d spans with %d values, want 1 with none", name, spans, values)
			}
		}
	}
}
