package recent

import (
	"context"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const roundTrip = 30 * time.Millisecond // on the virtual clock of synctest

// distant is a bucket whose reads take a round trip. A seed decides the order of the answers to parallel reads, which
// the scheduler would otherwise change only now and then.
type distant struct {
	counted
	seed uint32
}

func (d *distant) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	random := rand.NewPCG(uint64(d.seed), uint64(crc32.ChecksumIEEE([]byte(name)))+uint64(off))
	if err := clock.Sleep(ctx, roundTrip+time.Duration(random.Uint64()%1000)); err != nil {
		return 0, err
	}
	return d.counted.ReadAt(ctx, name, p, off)
}

// conversations writes eight blocks, newest first, with a span of each of 200 traces. Every span has a prompt and every
// other one a reply, which take a megabyte each in a block.
func conversations(t *testing.T, dir string) (metas []*block.Meta) {
	t.Helper()
	random := rand.NewChaCha8([32]byte{})
	noise := func(key string, size int) trace.Attr {
		text := make([]byte, size)
		for i := range text {
			text[i] = byte(random.Uint64() % 128)
		}
		return trace.Attr{Key: []byte(key), Value: trace.Value{Kind: trace.KindString, Bytes: text}}
	}
	for n := range byte(8) {
		var b trace.Builder
		b.SetResource(querytest.Service("chat"))
		b.SetScope(&trace.Group{})
		for i := range byte(200) {
			start := uint64(querytest.Epoch) + uint64(n)*1e9
			attrs := []trace.Attr{noise("prompt", 6000), noise("reply", 12_000)}[:1+i%2]
			events := trace.AppendEvent(nil, &trace.Event{Attrs: []trace.Attr{noise("token", 4)}})
			b.AddSpan(&trace.Span{TraceID: trace.ID{i, 1}, SpanID: trace.SpanID{n, 1}, Name: []byte("ask"),
				Start: start, End: start + uint64(i), Attrs: attrs, Events: events})
		}
		columns, err := NewColumns(b.Append(nil))
		if err != nil {
			t.Fatal(err)
		}
		metas = slices.Insert(metas, 0, sealed(t, dir, columns, block.WriterOptions{}).Meta())
	}
	return metas
}

func TestRoundTripsAndBytesOfFirstQueries(t *testing.T) {
	testsize.OnlyLong(t)
	dir := t.TempDir()
	metas := conversations(t, dir)
	count := func(spans string) query.Request {
		return query.Request{Metrics: &metrics.Request{Query: spans + " | count_over_time()", Instant: true,
			Start: querytest.Epoch - 1, End: querytest.Epoch + 1e10}}
	}
	for name, c := range map[string]struct {
		request               query.Request
		roundTrips, megabytes int
	}{
		"joined results":       {query.Request{Search: &search.Request{Query: "{ }"}}, 4, 0},
		"a join with services": {count(`{ duration > 5ns } && { resource.service.name = "chat" }`), 2, 0},
		"a key of no event":    {count("{ event.reply != nil }"), 0, 0},
		"a key of all spans":   {count("{ span.prompt != nil }"), 2, 0},
		"keys of some spans":   {query.Request{Tags: &tags.Request{Query: "{ duration > 5ns }"}}, 2, 1},
	} {
		run := func(t *testing.T, seed uint32) {
			b := &distant{counted{folder: folder{dir: dir}}, seed}
			ranges := rangecache.New(rangecache.StoreOf(b), rangecache.Config{MemoryBytes: 64 << 20, AheadBytes: 64 << 20})
			var sources []columnar.Source
			for _, m := range metas {
				open, err := block.Open(t.Context(), ranges, "t", m.ID, block.OpenOptions{Meta: m})
				if err != nil {
					t.Fatal(err)
				}
				sources = append(sources, open)
			}
			began := time.Now()
			r, err := executor.NewQuery(&c.request, nil, sources).Run(t.Context(), 1)
			if err != nil || len(r.Gaps()) > 0 {
				t.Fatalf("got %+v and the error %v, want a whole result", r, err)
			}
			synctest.Wait()
			if trips, size := int(time.Since(began)/roundTrip), int(b.bytes()/1e6); trips > c.roundTrips || size > c.megabytes {
				t.Fatalf("got %d round trips and %d MB, want at most %d and %d", trips, size, c.roundTrips, c.megabytes)
			}
		}
		t.Run(name, func(t *testing.T) {
			for seed := range uint32(30) {
				synctest.Test(t, func(t *testing.T) { run(t, seed) })
			}
		})
	}
}
