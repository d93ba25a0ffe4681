package catalog_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/readahead"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// blockWithFilters has one row group, in which span i has the attributes a = "a<i>" and b = "b<i>".
func blockWithFilters(t *testing.T, b *countingBucket) block.ID {
	t.Helper()
	var spans trace.Builder
	spans.SetResource(querytest.Service("shop"))
	spans.SetScope(&trace.Group{})
	for i := range uint64(20_000) {
		s := trace.Span{SpanID: trace.SpanID{1}, Start: 1, End: 1}
		binary.BigEndian.PutUint64(s.TraceID[:], i+1)
		for _, key := range []string{"a", "b"} {
			s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(key), Value: trace.StringValue(fmt.Append(nil, key, i))})
		}
		spans.AddSpan(&s)
	}
	m := catalogtest.UploadOTLP(t, b, "t", time.Now(), spans.Append(nil))
	in, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{})
	w, ofWriter := block.NewWriter(block.WriterOptions{Blooms: true, Scratch: true})
	id, ofID := block.NewID()
	dir := filepath.Join(t.TempDir(), id)
	if err = errors.Join(err, ofWriter, ofID); err == nil {
		m, err = w.Merge(t.Context(), dir, []*block.Block{in}, block.MergeOptions{Tenant: "t", ID: id})
	}
	if err == nil {
		err = block.Upload(t.Context(), b, dir, m)
	}
	if err != nil {
		t.Fatal(err)
	}
	return id
}

// No cache has room for a filter, as in a search over thousands of row groups.
func TestAFilterThatAPlanHasTestedIsNotFetchedAgain(t *testing.T) {
	b := &countingBucket{Bucket: new(catalogtest.Bucket)}
	uncached := rangecache.New(rangecache.StoreOf(b), rangecache.Config{AheadBytes: 1 << 20})
	options := block.OpenOptions{Cache: block.NewCache(64 << 10)}
	open, err := block.Open(t.Context(), uncached, "t", blockWithFilters(t, b), options)
	if err != nil {
		t.Fatal(err)
	}
	s := open.Segments()[0]
	for _, c := range []struct {
		key, value string
		excluded   bool
	}{{"a", "b7", true}, {"b", "b7", false}, {"a", "a7", false}} {
		column := readplan.Column{Scope: columnar.ScopeSpan, Key: c.key, Equals: []byte(c.value)}
		s.(readahead.Segment).PlannedRanges(t.Context(), &readplan.Needs{Columns: []readplan.Column{column}}, nil)
		b.bytes.Store(0)
		got := s.Columns(nil, column.Scope, c.key)[0].(columnar.Excluder).Excludes(t.Context(), column.Equals)
		if read := b.bytes.Load(); got != c.excluded || read != 0 {
			t.Errorf("%s = %q: got %t after %d bytes, want %t without a read", c.key, c.value, got, read, c.excluded)
		}
	}
}
