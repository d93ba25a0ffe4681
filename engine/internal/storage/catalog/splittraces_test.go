package catalog_test

import (
	"encoding/hex"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// blocksOfSpans returns a bucket with a block for each range of spans, [from, to), of some traces. So much text lies
// between the IDs of the spans and their content hashes that no request reads both.
func blocksOfSpans(t *testing.T, traces int, ranges ...[2]byte) *catalogtest.Bucket {
	b := new(catalogtest.Bucket)
	for _, spanIDs := range ranges {
		var spans trace.Builder
		spans.SetResource(querytest.Service("chat"))
		spans.SetScope(&trace.Group{})
		for n := range traces {
			for id := spanIDs[0]; id < spanIDs[1]; id++ {
				s := trace.Span{TraceID: catalogtest.TraceID(n + 1), SpanID: trace.SpanID{7: id + 1}}
				s.Start, s.End = uint64(querytest.Epoch+1), uint64(querytest.Epoch+1)
				text := make([]byte, (400<<10)/traces)
				_, _ = rand.NewChaCha8([32]byte{byte(n), byte(n >> 8), id}).Read(text) // it cannot fail
				s.Attrs = []trace.Attr{{Key: []byte("prompt"), Value: trace.StringValue(hex.AppendEncode(nil, text))}}
				spans.AddSpan(&s)
			}
		}
		catalogtest.UploadOTLP(t, b, "t", time.Unix(0, querytest.Epoch), spans.Append(nil))
	}
	return b
}

func TestOnlyRepeatedSpansCostARoundTripForTheirHashes(t *testing.T) {
	testsize.OnlyLong(t)
	count := query.Request{Metrics: &metrics.Request{
		Query: "{} | count_over_time()", Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true,
	}}
	for _, c := range []struct {
		name       string
		traces     int
		blocks     [][2]byte
		same       [2]byte // the spans of one block with the same result
		roundTrips int     // the first opens the blocks
	}{
		{"split traces", 100, [][2]byte{{0, 2}, {2, 5}}, [2]byte{0, 5}, 2},
		{"split traces with a repeated span", 100, [][2]byte{{0, 2}, {1, 5}}, [2]byte{0, 5}, 3},
		{"replicas, whose span IDs do not come with their trace IDs", 15_000, [][2]byte{{0, 3}, {0, 3}}, [2]byte{0, 3}, 3},
	} {
		want, _ := firstRun(t, blocksOfSpans(t, c.traces, c.same), &count, nil)
		b := blocksOfSpans(t, c.traces, c.blocks...)
		got, roundTrips := firstRun(t, b, &count, &rangecache.Config{MemoryBytes: 64 << 20, AheadBytes: 64 << 20})
		if got != want || roundTrips != c.roundTrips {
			t.Errorf("%s: %d round trips, want %d\ngot  %s\nwant %s", c.name, roundTrips, c.roundTrips, got, want)
		}
	}
}
