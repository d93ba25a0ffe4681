package block_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// Span i has resource i and scope i, so the scopes fill several pages, and begin within one.
func TestSpansAmongManySmallResourcesAndScopes(t *testing.T) {
	testsize.OnlyLong(t)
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
	for _, rows := range [][]uint32{{0, 255, 256, spans - 1}, every(1, 15_000), every(300, 0)} {
		open, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{})
		if err != nil {
			t.Fatal(err)
		}
		var found trace.Copier
		err = columnar.VisitSpans(t.Context(), open.Segments()[0], rows, &found)
		if got, want := found.Out.Append(nil), export(rows); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d rows: got %d other bytes and %v, want %d", len(rows), len(got), err, len(want))
		}
	}
}
