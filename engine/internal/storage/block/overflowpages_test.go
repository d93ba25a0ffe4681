package block_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// longAttr has a value that no column stores, and a key or a value of 16 kB. Those of longSpans exceed a dictionary.
func longAttr(i int, longKey, longValue bool) trace.Attr {
	a := trace.Attr{Key: fmt.Append(nil, "body", i%3), Value: trace.BytesValue(fmt.Append(nil, i))}
	if longKey {
		a.Key = bytes.Repeat(fmt.Appendf(nil, "%04d", i), 1000*(3+i%3))
	}
	if longValue {
		a.Value.Bytes = bytes.Repeat(fmt.Appendf(nil, "%04d", i), 4000)
	}
	return a
}

const longSpans = 1100

func longColumns(t *testing.T, longKey, longValue bool) *block.Columns {
	t.Helper()
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range longSpans {
		b.AddSpan(&trace.Span{
			TraceID: trace.ID{1, byte(i >> 8), byte(i)}, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18 + 1,
			Attrs: []trace.Attr{longAttr(i, longKey, longValue)},
		})
	}
	cols, err := recent.NewColumns(b.Append(nil))
	if err != nil {
		t.Fatal(err)
	}
	return cols
}

// pageRows returns the number of rows in each page of a column.
func pageRows(t *testing.T, dir string, b *block.Block, leaf int) (rows []int) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, b.Meta().Tenant, b.Name(), block.DataName))
	if err != nil {
		t.Fatal(err)
	}
	f, _, err := parquet.ParseTail(data, int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	for g := range f.Groups {
		for _, p := range orPanic(f.Pages(g, leaf, data, 0)) {
			rows = append(rows, p.Rows)
		}
	}
	return rows
}

// Released readers fail to look up a trace otherwise, during an upgrade and after a rollback.
func TestOverflowPagesEndAtTheSameRows(t *testing.T) {
	testsize.OnlyLong(t)
	for _, long := range []struct{ key, value bool }{{true, false}, {false, true}, {true, true}} {
		dir := t.TempDir()
		b := seal(t, dir, "b", longColumns(t, long.key, long.value), block.WriterOptions{})
		keys, values := pageRows(t, dir, b, block.ColOverflowKey), pageRows(t, dir, b, block.ColOverflowValue)
		if !slices.Equal(keys, values) || slices.Max(keys) > 70 {
			t.Errorf("%+v: got pages of %v keys and %v values, want equal ones of about 1 MiB", long, keys, values)
		}
	}
}

// The release f8b4636 wrote this block from longColumns with long values. Today's writer cannot make such pages.
func TestUnevenOverflowPagesOfARelease(t *testing.T) {
	dir := filepath.Join("testdata", "golden", "uneven")
	b := open(t, dir, goldenID)
	if keys := pageRows(t, dir, b, block.ColOverflowKey); slices.Equal(keys, pageRows(t, dir, b, block.ColOverflowValue)) {
		t.Fatalf("got pages of %v keys and values, want different ones", keys)
	}
	s := b.Segments()[0]
	for _, row := range []int{0, 7, 8, 500, longSpans - 1} {
		rows := columnar.NewBitmap(longSpans)
		rows.Set(uint32(row))
		var got [][]byte
		add := func(_ uint32, key []byte, v *trace.Value) { got = append(got, slices.Concat(key, v.Bytes)) }
		if err := s.(columnar.Overflower).EachOverflow(t.Context(), rows, add); err != nil {
			t.Fatal(err)
		}
		err := s.Spans(t.Context(), []uint32{uint32(row)}, func(raw columnar.RawSpan) error {
			var span trace.Span
			err := trace.DecodeSpan(raw.Span, &span)
			for _, a := range span.Attrs {
				add(0, a.Key, &a.Value)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		a := longAttr(row, false, true)
		if want := slices.Concat(a.Key, a.Value.Bytes); !slices.EqualFunc(got, [][]byte{want, want}, bytes.Equal) {
			t.Errorf("row %d: got %.20s from the list and the span, want %.20s from each", row, got, want)
		}
	}
}
