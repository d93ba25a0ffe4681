package recent

import (
	"encoding/binary"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/metrics"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/trace"
)

// A block with a resource for each span gives right results, and does not keep a table that its cache has no room for.
func TestManyResources(t *testing.T) {
	var b trace.Builder
	for i := range 5000 {
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{
			{Key: []byte("service.name"), Value: trace.StringValue(fmt.Append(nil, "s", i%7))},
			{Key: []byte("instance"), Value: trace.IntValue(int64(i))},
			{Key: []byte("command"), Value: trace.StringValue([]byte(strings.Repeat("-v ", 200)))},
		}})})
		b.SetScope(&trace.Group{})
		s := trace.Span{SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch + 1e9), End: uint64(querytest.Epoch + 1e9)}
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
		b.AddSpan(&s)
	}
	otlp, dir := b.Append(nil), t.TempDir()
	reference, err := querytest.NewReference([][]byte{otlp})
	if err != nil {
		t.Fatal(err)
	}
	cols, err := NewColumns(otlp)
	if err != nil {
		t.Fatal(err)
	}
	id := sealed(t, dir, cols, block.WriterOptions{}).Name()
	for cacheBytes, wantKept := range map[int64]bool{1 << 20: false, 64 << 20: true} {
		open, err := block.Open(t.Context(), folder{dir: dir}, "t", id, block.OpenOptions{Cache: block.NewCache(cacheBytes)})
		if err != nil {
			t.Fatal(err)
		}
		var meter columnar.Meter
		for range 2 {
			_, err := open.Segments()[0].Table(columnar.WithMeter(t.Context(), &meter), columnar.ScopeResource)
			if err != nil {
				t.Fatal(err)
			}
			runtime.GC()
		}
		if _, reads := meter.Total(); (reads == 1) != wantKept {
			t.Errorf("with a cache of %d bytes: got %d reads, want the table kept: %v", cacheBytes, reads, wantKept)
		}
		req := metrics.Request{Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true}
		req.Query = `{ resource.instance > 4000 && resource.service.name = "s3" && resource.no = nil } | count_over_time()`
		checkCount(t.Context(), t, reference, []columnar.Source{open}, req)
	}
}
