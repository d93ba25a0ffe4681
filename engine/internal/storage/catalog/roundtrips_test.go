package catalog_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/bucketio"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const (
	roundTrip  = 30 * time.Millisecond // on the virtual clock of synctest
	testBlocks = 30
)

// scatteredBlocks returns a bucket whose blocks each share a trace with the next. Every other block
// has small row groups with clustered columns.
func scatteredBlocks(t *testing.T) (b *catalogtest.Bucket, someTrace trace.ID) {
	const each = 8
	b, traces := new(catalogtest.Bucket), querytest.Random(1, each*testBlocks+1)
	w, err := block.NewWriter(block.WriterOptions{GroupRows: 20, Clustered: true})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	for i := range testBlocks {
		m := catalogtest.UploadOTLP(t, b, "t", time.Unix(0, querytest.Epoch), bytes.Join(traces[i*each:][:each+1], nil))
		if someTrace = trace.ID(m.MinTrace); i%2 == 0 {
			continue
		}
		in, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{})
		id, idErr := block.NewID()
		dir := filepath.Join(t.TempDir(), id)
		if err = errors.Join(err, idErr); err == nil {
			m, err = w.Merge(t.Context(), dir, []*block.Block{in}, block.MergeOptions{Tenant: "t", ID: id})
		}
		if err == nil {
			err = block.Upload(t.Context(), b, dir, m)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return b, someTrace
}

type sourceOpener struct{ *catalog.Catalog }

func (o sourceOpener) Open(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	return o.OpenSource(ctx, tenantID, id)
}

// firstRun runs a request with empty caches. Without ranges it reads the bucket directly.
func firstRun(t *testing.T, b *catalogtest.Bucket, req *query.Request, ranges *rangecache.Config) (result string, roundTrips int) {
	synctest.Test(t, func(t *testing.T) {
		log, cfg := slog.New(slog.DiscardHandler), catalog.Config{}
		if ranges != nil {
			slow := b.Clone()
			slow.Before = func(string, string) error { <-time.After(roundTrip); return nil }
			scheduler := bucketio.New(slow, bucketio.Config{}, log, nil)
			defer func() { <-time.After(roundTrip); scheduler.Close() }() // cancelled requests end too
			cfg.Reads, cfg.FewReads = rangecache.New(scheduler, *ranges), true
		}
		c, err := catalog.Open(b, cfg, log, nil)
		if err != nil || c.Refresh(t.Context()) != nil {
			t.Fatal(err, c.Ready())
		}
		var ids []string
		for _, m := range c.Blocks("t") {
			ids = append(ids, m.ID)
		}
		req := *req
		req.Tenant = "t"
		began, q := time.Now(), executor.NewQuery(&req, querytest.Blocks(sourceOpener{c}.Open), nil)
		q.Open(t.Context(), ids, dedup.UseAll)
		r, err := q.Run(t.Context(), 1)
		result, roundTrips = fmt.Sprint(err), int(time.Since(began)/roundTrip)
		if err == nil {
			result += responseText(r)
		}
	})
	return result, roundTrips
}

func responseText(r *query.Response) string {
	text := fmt.Sprint(gap.Texts(r.Gaps()), r.Trace)
	switch {
	case r.Search != nil:
		return text + fmt.Sprint(r.Search.Traces)
	case r.Tags != nil:
		return text + fmt.Sprint(r.Tags.Scopes)
	case r.TagValues != nil:
		return text + fmt.Sprint(r.TagValues.Values)
	case r.Metrics != nil:
		for _, f := range r.Metrics.Functions {
			text += fmt.Sprint(f.Series)
		}
	}
	return text
}

// A column that no plan names would cost a round trip for each block.
func TestQueriesTakeFewRoundTrips(t *testing.T) {
	testsize.OnlyLong(t)
	const most = testBlocks * 2 / 3
	b, id := scatteredBlocks(t)
	series := func(text string) *metrics.Request {
		return &metrics.Request{Query: text, Start: querytest.Epoch, End: querytest.Epoch + 3600e9, Step: 600e9, Exemplars: 5}
	}
	requests := []query.Request{{TraceID: &id}, {Tags: &tags.Request{}}, {Metrics: series("{ nestedSetParent < 0 } | compare({ status = error })")}}
	r, names := rand.New(rand.NewSource(1)), []string{"name", "resource.service.name", "rootName", "event:name"}
	for i := range 12 {
		requests = append(requests,
			query.Request{Search: &search.Request{Query: querytest.RandomQuery(r), Limit: 3}},
			query.Request{Search: &search.Request{Query: querytest.RandomQuery(r), Limit: 5000, SpanKeys: true}},
			query.Request{Metrics: series(querytest.RandomMetrics(r))},
			query.Request{Tags: &tags.Request{Query: querytest.RandomQuery(r)}},
			query.Request{TagValues: &tags.ValuesRequest{Tag: names[i%len(names)], Query: querytest.RandomQuery(r)}})
	}
	for _, req := range requests {
		name, _ := json.Marshal(req)
		want, _ := firstRun(t, b, &req, nil)
		got, roundTrips := firstRun(t, b, &req, &rangecache.Config{MemoryBytes: 64 << 20, AheadBytes: 64 << 20})
		if got != want || roundTrips > most {
			t.Errorf("%s\n%d round trips, want at most %d\ngot  %.300s\nwant %.300s", name, roundTrips, most, got, want)
		}
		if got, _ := firstRun(t, b, &req, &rangecache.Config{AheadBytes: 4 << 10}); got != want {
			t.Errorf("%s without memory\ngot  %.300s\nwant %.300s", name, got, want)
		}
	}
}

// The columns of these blocks are too large to come with their neighbours. Opening them takes the first round trip.
func TestRoundTripsOfSmallQueries(t *testing.T) {
	b, r := new(catalogtest.Bucket), rand.New(rand.NewSource(1))
	s := trace.Span{Name: []byte("a")}
	for range 2 {
		var spans trace.Builder
		spans.SetResource(querytest.Service("shop"))
		spans.SetScope(&trace.Group{})
		for range 40_000 {
			r.Read(s.TraceID[:])
			r.Read(s.SpanID[:])
			s.Start, s.StatusCode = uint64(querytest.Epoch+1+r.Int63n(50e9)), trace.StatusCode(r.Intn(3))
			s.End = s.Start + uint64(r.Int63n(1e9))
			s.Attrs = []trace.Attr{{Key: []byte("id"), Value: trace.StringValue(fmt.Append(nil, r.Int63()))}}
			spans.AddSpan(&s)
		}
		catalogtest.UploadOTLP(t, b, "t", time.Unix(0, querytest.Epoch), spans.Append(nil))
	}
	rate := &metrics.Request{Query: "{ status = error } | rate()", Start: querytest.Epoch, End: querytest.Epoch + 60e9}
	for name, c := range map[string]struct {
		req  query.Request
		want int
	}{
		"trace":   {query.Request{TraceID: &s.TraceID}, 3},
		"search":  {query.Request{Search: &search.Request{Query: "{ status = error }", Limit: 3}}, 2},
		"metrics": {query.Request{Metrics: rate}, 2},
		"tags":    {query.Request{Tags: &tags.Request{}}, 1},
	} {
		want, _ := firstRun(t, b, &c.req, nil)
		got, roundTrips := firstRun(t, b, &c.req, &rangecache.Config{MemoryBytes: 64 << 20, AheadBytes: 64 << 20})
		if got != want || roundTrips != c.want {
			t.Errorf("%s: %d round trips, want %d\ngot  %.300s\nwant %.300s", name, roundTrips, c.want, got, want)
		}
	}
}

// The three blocks have a part of every trace, and more bytes than the cache.
func TestCompareReadsJoinedTracesInFewRoundTrips(t *testing.T) {
	const attrs, most = 200, 40
	b, r := new(catalogtest.Bucket), rand.New(rand.NewSource(1))
	for part := range byte(3) {
		var spans trace.Builder
		spans.SetResource(querytest.Service("meter"))
		spans.SetScope(&trace.Group{})
		for i := range 400 {
			s := trace.Span{TraceID: trace.ID{1, byte(i >> 8), byte(i)}, SpanID: trace.SpanID{7: part + 1}}
			s.Start, s.End = uint64(querytest.Epoch+1), uint64(querytest.Epoch+1)
			for k := range attrs {
				s.Attrs = append(s.Attrs, trace.Attr{Key: fmt.Append(nil, "m", k), Value: trace.DoubleValue(r.Float64())})
			}
			spans.AddSpan(&s)
		}
		catalogtest.UploadOTLP(t, b, "t", time.Unix(0, querytest.Epoch), spans.Append(nil))
	}
	req := query.Request{Metrics: &metrics.Request{
		Query: "{ trace:duration >= 0 } | compare({ status = error })", Start: querytest.Epoch, End: querytest.Epoch + 60e9,
		Instant: true, Tally: true,
	}}
	want, _ := firstRun(t, b, &req, nil)
	got, roundTrips := firstRun(t, b, &req, &rangecache.Config{MemoryBytes: 768 << 10, AheadBytes: 1 << 20})
	if got != want || roundTrips > most {
		t.Errorf("%d round trips, want at most %d\ngot  %.300s\nwant %.300s", roundTrips, most, got, want)
	}
}
