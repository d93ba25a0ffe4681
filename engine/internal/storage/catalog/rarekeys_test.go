package catalog_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"math/rand"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const spansWithBodies = 5000

// uploadBodies adds a block with some random bytes in each span. They share the overflow list with the key "early" in
// one of the first spans, "late" in one of the last, and "both" in these two.
func uploadBodies(t *testing.T, b bucket.Bucket, seed int64, size int) *block.Meta {
	var spans trace.Builder
	spans.SetResource(querytest.Service("gateway"))
	spans.SetScope(&trace.Group{})
	r, body := rand.New(rand.NewSource(seed)), make([]byte, size)
	rare := map[uint64][]string{7: {"early", "both"}, spansWithBodies - 7: {"late", "both"}}
	for i := range uint64(spansWithBodies) {
		r.Read(body)
		s := trace.Span{SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch + 1), End: uint64(querytest.Epoch + 1)}
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(seed)<<32|(i+1))
		s.Attrs = []trace.Attr{{Key: []byte("body"), Value: trace.BytesValue(body)}}
		for _, key := range rare[i] {
			s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(key), Value: trace.StringValue([]byte("is " + key))})
		}
		spans.AddSpan(&s)
	}
	return catalogtest.UploadOTLP(t, b, "t", time.Unix(0, querytest.Epoch), spans.Append(nil))
}

func countOf(filter string) *query.Request {
	return &query.Request{Tenant: "t", Metrics: &metrics.Request{
		Query: filter + " | count_over_time()", Start: querytest.Epoch, End: querytest.Epoch + 1e9, Instant: true,
	}}
}

// spanCounter returns a function that counts the spans of a block. Its calls share a cache of values but not of bytes.
func spanCounter(t *testing.T, b bucket.Bucket, m *block.Meta) func(filter string) (spans float64, partial bool) {
	uncached := rangecache.New(rangecache.StoreOf(b), rangecache.Config{AheadBytes: 64 << 20})
	open, err := block.Open(t.Context(), uncached, "t", m.ID, block.OpenOptions{Cache: block.NewCache(64 << 20)})
	if err != nil {
		t.Fatal(err)
	}
	return func(filter string) (spans float64, partial bool) {
		q := executor.NewQuery(countOf(filter), querytest.Blocks(oneBlock{open}.Open), nil)
		q.Open(t.Context(), []string{m.ID}, dedup.UseAll)
		response, err := q.Run(t.Context(), 1)
		if err != nil {
			t.Fatalf("%s: %v", filter, err)
		}
		for _, series := range response.Metrics.Functions[0].Series {
			spans += series.Counts[0]
		}
		return spans, len(response.Gaps()) > 0
	}
}

func TestRareKeysAmongLongValuesTakeOnePass(t *testing.T) {
	testsize.OnlyLong(t)
	b := &countingBucket{Bucket: new(catalogtest.Bucket)}
	m := uploadBodies(t, b, 1, 4000) // two row groups, each without one of the keys
	most := m.Bytes() + 1<<20
	for _, c := range []struct {
		filter string
		spans  float64
	}{
		{`{ span.early = "is early" }`, 1},
		{`{ .late = nil }`, spansWithBodies - 1},
		{`{ span.both =~ "is.*" }`, 2},
		{`{ span.early != nil || span.late != nil }`, 2},
		{`{ span.body != nil }`, spansWithBodies},
		{`{ span.late != nil || span.body = nil }`, 1},
	} {
		count := spanCounter(t, b, m)
		b.bytes.Store(0)
		if got, partial := count(c.filter); got != c.spans || partial || b.bytes.Load() > most {
			t.Errorf("%s: got %g spans from %d bytes, partial = %t; want %g from at most %d",
				c.filter, got, b.bytes.Load(), partial, c.spans, most)
		}
	}
}

// The lists must not take a round trip for each block.
func TestLongListsAreReadAhead(t *testing.T) {
	testsize.OnlyLong(t)
	const blocks, most = 10, 6
	b := new(catalogtest.Bucket)
	for seed := range int64(blocks) {
		uploadBodies(t, b, seed, 300)
	}
	for _, filter := range []string{`{ span.both =~ "is.*" }`, `{ span.body != nil }`} {
		want, _ := firstRun(t, b, countOf(filter), nil)
		got, roundTrips := firstRun(t, b, countOf(filter), &rangecache.Config{MemoryBytes: 1 << 20, AheadBytes: 32 << 20})
		if got != want || roundTrips > most {
			t.Errorf("%s: got %s in %d round trips, want %s in at most %d", filter, got, roundTrips, want, most)
		}
	}
}

// flippingBucket changes a text wherever a read has it.
type flippingBucket struct {
	bucket.Bucket
	text []byte // nil: none
}

func (b *flippingBucket) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	n, err := b.Bucket.ReadAt(ctx, name, p, off)
	if at := bytes.Index(p[:n], b.text); b.text != nil && at >= 0 {
		p[at] ^= 1
	}
	return n, err
}

// What a query finds in a damaged list must not be cached as all values of its key.
func TestDamageOfARareKeyStaysVisible(t *testing.T) {
	b := &flippingBucket{Bucket: new(catalogtest.Bucket)}
	m := uploadBodies(t, b, 1, 2000)
	damage := func(text []byte) {
		synctest.Wait() // a read ahead may outlive its query
		b.text = text
	}
	for part, text := range map[string]string{"value": "is late", "key": "\x04\x00\x00\x00late"} {
		synctest.Test(t, func(t *testing.T) {
			count := spanCounter(t, b, m)
			damage([]byte(text))
			filters := []string{`{ span.both != nil }`, `{ span.both =~ "is.*" }`}
			for _, filter := range slices.Repeat(filters, 2) {
				if got, partial := count(filter); !partial {
					t.Errorf("damaged %s, %s: got %g spans without a gap, want a partial result", part, filter, got)
				}
			}
			damage(nil)
			if got, partial := count(filters[0]); got != 2 || partial {
				t.Errorf("repaired %s: got %g spans, partial = %t; want exactly 2", part, got, partial)
			}
		})
	}
}
