package catalog_test

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"math/rand"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/reads/rangecache"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/metrics"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/internal/testsize"
)

// blockOfText returns a bucket with 64 MB of random text in one row group, as earlier releases wrote it.
func blockOfText(t *testing.T) *catalogtest.Bucket {
	var spans trace.Builder
	spans.SetResource(querytest.Service("chat"))
	spans.SetScope(&trace.Group{})
	r, noise := rand.New(rand.NewSource(1)), make([]byte, 6000)
	for i := range uint64(8000) {
		r.Read(noise)
		s := trace.Span{SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch + 1), End: uint64(querytest.Epoch + 1)}
		binary.BigEndian.PutUint64(s.TraceID[:], i+1)
		s.Attrs = []trace.Attr{{Key: []byte("note"), Value: trace.StringValue(base64.StdEncoding.AppendEncode(nil, noise))}}
		spans.AddSpan(&s)
	}
	columns, err1 := recent.NewColumns(spans.Append(nil))
	w, err2 := block.NewWriter(block.WriterOptions{GroupBytes: 1 << 40})
	id, err3 := block.NewID()
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
	b, dir := new(catalogtest.Bucket), filepath.Join(t.TempDir(), id)
	m, err := w.Seal(dir, columns, block.SealOptions{Tenant: "t", ID: id})
	if err == nil {
		err = block.Upload(t.Context(), b, dir, m)
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return b
}

// A column that is too large to request at once is read in about 30 batches, which must not each take a round trip.
func TestBatchesOfLongTextAreReadAhead(t *testing.T) {
	testsize.NotShort(t)
	b := blockOfText(t)
	req := &query.Request{Metrics: &metrics.Request{
		Query: `{ span.note =~ "A.*" } | count_over_time()`,
		Start: querytest.Epoch, End: querytest.Epoch + 1e9, Instant: true,
	}}
	want, _ := firstRun(t, b, req, nil)
	got, roundTrips := firstRun(t, b, req, &rangecache.Config{MemoryBytes: 1 << 20, AheadBytes: 32 << 20})
	if got != want || roundTrips > 12 {
		t.Errorf("got %s in %d round trips, want %s in at most 12", got, roundTrips, want)
	}
}
