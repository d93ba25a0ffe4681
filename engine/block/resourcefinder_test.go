package block_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

// Span i is in row i, and has a resource of 100 kB of its own. So 42 resources fill a row group of their file.
func TestFewSpansNeedFewResources(t *testing.T) {
	const size, perGroup = 100_000, 42
	export := func(rows []uint32) []byte {
		var b trace.Builder
		for _, i := range rows {
			id := trace.Attr{Key: []byte("id"), Value: trace.StringValue(fmt.Appendf(nil, "%*d", size, i))}
			b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{id}})})
			b.SetScope(&trace.Group{Raw: []byte{}, SchemaURL: fmt.Append(nil, i%3)})
			b.AddSpan(&trace.Span{TraceID: trace.ID{1, byte(i)}, SpanID: trace.SpanID{1}, Start: 1, End: 1})
		}
		return b.Append(nil)
	}
	// With the second number, the last row group has only scopes.
	for _, resources := range []uint32{3*perGroup + 5, 3 * perGroup} {
		var all []uint32
		for i := range resources {
			all = append(all, i)
		}
		b := new(catalogtest.Bucket)
		m := catalogtest.UploadOTLP(t, b, "t", time.Now(), export(all))
		for _, c := range []struct {
			rows   []uint32
			groups int64
		}{{[]uint32{0, 7}, 1}, {[]uint32{perGroup - 1, perGroup}, 2}, {[]uint32{resources - 1}, 1}, {all, 7}} {
			cache := block.NewCache(256 << 20)
			open, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{Cache: cache})
			if err != nil {
				t.Fatal(err)
			}
			for _, visit := range []string{"first", "cached"} {
				var spans trace.Copier
				err := columnar.VisitSpans(t.Context(), open.Segments()[0], c.rows, &spans)
				if got, want := spans.Out.Append(nil), export(c.rows); err != nil || !bytes.Equal(got, want) {
					t.Errorf("%v of %d, %s: got %d other bytes and %v, want %d", c.rows, resources, visit, len(got), err, len(want))
				}
				if got, most := cache.Bytes(), (c.groups*perGroup+1)*size; got > most {
					t.Errorf("%v of %d, %s: got %d bytes in the cache, want at most %d", c.rows, resources, visit, got, most)
				}
			}
		}
	}
}

// Span i has resource i and scope i, so the scopes fill several pages, and begin within one.
func TestSpansAmongManySmallResourcesAndScopes(t *testing.T) {
	const spans = 20_000
	export := func(rows []uint32) []byte {
		var b trace.Builder
		for _, i := range rows {
			id := trace.Attr{Key: []byte("id"), Value: trace.StringValue(fmt.Appendf(nil, "%250d", i))}
			resource := trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{id}})
			b.SetResource(&trace.Group{Raw: resource, SchemaURL: fmt.Append(nil, i%7)})
			b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &trace.Scope{Name: fmt.Append(nil, i)})})
			b.AddSpan(&trace.Span{TraceID: trace.ID{1, byte(i >> 8), byte(i)}, SpanID: trace.SpanID{1}, Start: 1, End: 1})
		}
		return b.Append(nil)
	}
	every := func(step, from uint32) (rows []uint32) {
		for i := from; i < spans; i += step {
			rows = append(rows, i)
		}
		return rows
	}
	b := new(catalogtest.Bucket)
	m := catalogtest.UploadOTLP(t, b, "t", time.Now(), export(every(1, 0)))
	for _, c := range []struct {
		rows      []uint32
		wantTable bool
	}{{[]uint32{0, 255, 256, spans - 1}, false}, {every(1, 15_000), false}, {every(300, 0), true}} {
		cache := block.NewCache(256 << 20)
		open, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{Cache: cache})
		if err != nil {
			t.Fatal(err)
		}
		var found trace.Copier
		err = columnar.VisitSpans(t.Context(), open.Segments()[0], c.rows, &found)
		if got, want := found.Out.Append(nil), export(c.rows); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d rows: got %d other bytes and %v, want %d", len(c.rows), len(got), err, len(want))
		}
		if got := cache.Bytes(); (got > 250*spans) != c.wantTable {
			t.Errorf("%d rows: got %d bytes in the cache, want the table among them: %t", len(c.rows), got, c.wantTable)
		}
	}
}
