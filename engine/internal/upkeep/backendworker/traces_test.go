package backendworker

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// TestTraceIndex follows the trace indexes of a tenant while blocks are added and deleted and another worker takes over. A
// reader must open the block of a trace and nearly no other.
func TestTraceIndex(t *testing.T) {
	b := new(catalogtest.Bucket)
	now := time.Date(2026, 1, 10, 0, 0, 0, 0, time.UTC)
	var blocks []*block.Meta
	add := func(n int) {
		for range n {
			i := len(blocks)
			start := now.Add(-time.Duration(100-i) * time.Hour)
			blocks = append(blocks, catalogtest.UploadBlock(t, b, "t", start, start, []catalogtest.Span{{Trace: 1 + i, Number: 1 + i}, {Trace: 1000 + i/2, Number: 5000 + i}}))
		}
	}
	worker := func() *Worker {
		w, err := New(Config{Dir: t.TempDir(), Compaction: compactor.Config{Retention: -1}, Now: func() time.Time { return now }}, b, ownsAll{}, quiet, nil)
		if err != nil {
			t.Fatal(err)
		}
		return w
	}
	w := worker()
	reader, err := catalog.Open(b, catalog.Config{Now: func() time.Time { return now }}, quiet, nil)
	if err != nil {
		t.Fatal(err)
	}
	check := func(indexes int, opened ...int) {
		t.Helper()
		for range 2 { // what IndexTraces builds is in the next index of the tenant
			for _, err := range []error{w.Maintain(t.Context()), w.IndexTraces(t.Context(), "t"), w.Maintain(t.Context())} {
				if err != nil {
					t.Fatal(err)
				}
			}
		}
		now = now.Add(time.Minute)
		if err := reader.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
		if n := len(w.traces["t"]); n != indexes {
			t.Errorf("%d trace indexes, want %d", n, indexes)
		}
		wanted := map[block.ID]bool{}
		for _, m := range reader.Blocks("t") {
			wanted[m.ID] = true
		}
		for _, number := range opened {
			left := maps.Clone(wanted)
			for id := range reader.WithoutTrace(t.Context(), "t", catalogtest.TraceID(number), wanted) {
				delete(left, id)
			}
			var want []string
			for i, m := range blocks {
				if wanted[m.ID] && (i == number-1 || 1000+i/2 == number || i >= 16*(len(blocks)/16)) {
					want = append(want, m.ID)
				}
			}
			if got := slices.Sorted(maps.Keys(left)); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
				t.Errorf("trace %d may be in %d blocks %v, want %v", number, len(got), got, want)
			}
		}
	}
	add(10)
	check(0, 1, 1001)
	add(6)
	check(1, 1, 7, 16, 1003, 9999)
	add(15)
	check(1, 1, 20, 1003)
	add(1)
	check(1, 1, 20, 32, 1003, 9999) // the second index took in the first
	w = worker()                    // after a restart
	check(1, 5, 1003)
	if err := block.Delete(t.Context(), b, "t", blocks[4].ID); err != nil {
		t.Fatal(err)
	}
	check(1, 5, 6, 1003)
	names := 0
	for _, name := range b.Names() {
		if len(name) > len(catalog.TraceIndexPrefix) && name[:len(catalog.TraceIndexPrefix)] == catalog.TraceIndexPrefix {
			names++
		}
	}
	if names > 2 {
		t.Error(fmt.Sprint(names, " objects of trace indexes"))
	}
}
