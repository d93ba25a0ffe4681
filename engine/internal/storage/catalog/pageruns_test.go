package catalog_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/rand"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

type countingBucket struct {
	bucket.Bucket
	bytes atomic.Int64
}

func (b *countingBucket) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	b.bytes.Add(int64(len(p)))
	return b.Bucket.ReadAt(ctx, name, p, off)
}

type oneBlock struct{ *block.Block }

func (b oneBlock) Open(context.Context, string, string) (columnar.Source, error) { return b.Block, nil }

// Each trace has 8 kB of text in one row group. Only two texts repeat, one near each end of the column.
func TestFewLongValuesAreReadFromTheirPages(t *testing.T) {
	const traces, page = 1500, 1 << 20
	for name, kind := range map[string]trace.ValueKind{"column": trace.KindString, "overflow": trace.KindBytes} {
		var spans trace.Builder
		spans.SetResource(querytest.Service("chat"))
		spans.SetScope(&trace.Group{})
		r, noise, values := rand.New(rand.NewSource(1)), make([]byte, 6000), make([][]byte, traces)
		s := trace.Span{SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch + 1), End: uint64(querytest.Epoch + 1)}
		for i := range values {
			r.Read(noise)
			values[i] = base64.StdEncoding.AppendEncode(nil, noise)
		}
		values[11], values[traces-1] = values[10], values[traces-2]
		for i, v := range values {
			binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
			s.Attrs = []trace.Attr{{Key: []byte("body"), Value: trace.Value{Kind: kind, Bytes: v}}}
			spans.AddSpan(&s)
		}
		b := &countingBucket{Bucket: new(catalogtest.Bucket)}
		m := catalogtest.UploadOTLP(t, b, "t", time.Unix(0, querytest.Epoch), spans.Append(nil))
		uncached := rangecache.New(rangecache.StoreOf(b), rangecache.Config{AheadBytes: 64 << 20})
		open, err := block.Open(t.Context(), uncached, "t", m.ID, block.OpenOptions{Cache: block.NewCache(8 << 20)})
		if err != nil {
			t.Fatal(err)
		}
		run := func(what string, req query.Request, most int64) *query.Response {
			req.Tenant = "t"
			b.bytes.Store(0)
			q := executor.NewQuery(&req, querytest.Blocks(oneBlock{open}.Open), nil)
			q.Open(t.Context(), []string{m.ID}, dedup.UseAll)
			response, err := q.Run(t.Context(), 1)
			if got := b.bytes.Load(); err != nil || got > most {
				t.Fatalf("%s, %s: got %d of %d bytes and the error %v, want at most %d", name, what, got, m.Bytes(), err, most)
			}
			return response
		}
		if got := run("lookup", query.Request{TraceID: &s.TraceID}, 2*page).Trace; !bytes.Contains(got, values[traces-1]) {
			t.Errorf("%s: got a trace of %d bytes without its value", name, len(got))
		}
		req := metrics.Request{
			Query: "{} | compare({ status = error }, 1)", Start: querytest.Epoch, End: querytest.Epoch + 1e9,
			Instant: true, Tally: true,
		}
		plan, err := metrics.Prepare(req)
		if err != nil {
			t.Fatal(err)
		}
		result := run("first pass", query.Request{Metrics: &req}, m.Bytes()+page).Metrics
		err = plan.Recount(t.Context(), result, func(req metrics.Request) (*metrics.Result, error) {
			return run("second pass", query.Request{Metrics: &req}, m.Bytes()+page).Metrics, nil
		})
		var counts []float64
		for _, series := range result.Functions[0].Series {
			if v := series.Labels[1].Value.Bytes; bytes.HasSuffix(v, values[10]) || bytes.HasSuffix(v, values[traces-1]) {
				counts = append(counts, series.Counts...)
			}
		}
		if got := fmt.Sprint(counts); err != nil || got != "[2 2]" {
			t.Errorf("%s: got the counts %s of the repeated values and the error %v, want [2 2]", name, got, err)
		}
	}
}
