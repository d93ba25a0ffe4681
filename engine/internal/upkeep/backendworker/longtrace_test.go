package backendworker

import (
	"errors"
	"runtime/debug"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Five blocks have parts of one trace, and the memory is enough for two of them.
func TestATraceThatDoesNotFitIsMergedInParts(t *testing.T) { synctest.Test(t, mergeInParts) }

func mergeInParts(t *testing.T) {
	const blocks, spans, memoryOfTwo = 5, 1000, 900_000
	b, now := new(catalogtest.Bucket), time.Now()
	var want []int
	for range blocks {
		var part []catalogtest.Span
		for range spans {
			want = append(want, len(want)+1)
			part = append(part, catalogtest.Span{Trace: 1, Number: len(want)})
		}
		catalogtest.UploadBlock(t, b, "t", now, now, part)
	}
	w, err := New(Config{Dir: t.TempDir()}, b, ownsAll{}, quiet, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(2 * memoryOfTwo))
	for range 48 {
		if err := errors.Join(clock.Sleep(t.Context(), time.Hour), w.Maintain(t.Context())); err != nil {
			t.Fatal(err)
		}
		for merges := 0; w.MergeOne(t.Context()); merges++ {
			if merges > blocks {
				t.Fatalf("got %d merges in a row, want an end", merges)
			}
		}
	}
	if got := testutil.ToFloat64(w.m.jobs.WithLabelValues("postponed")); got == 0 || got > 12 {
		t.Errorf("got %v postponed merges in 48 hours, want ever longer pauses and 1 to 12", got)
	}
	if got := testutil.ToFloat64(w.m.errors); got > 0 {
		t.Errorf("got %v errors, want none", got)
	}
	reader, err := catalog.Open(b, catalog.Config{}, quiet, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := reader.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	var sizes []int64
	for _, m := range reader.Blocks("t") {
		sizes = append(sizes, m.Spans/spans)
	}
	if slices.Sort(sizes); !slices.Equal(sizes, []int64{1, 2, 2}) {
		t.Errorf("got blocks of %v parts, want [1 2 2]", sizes)
	}
	got, err := catalogtest.Read(t.Context(), reader, "t", reader.Blocks("t"), []int{1})
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %d spans and the error %v, want each of %d once", len(got), err, len(want))
	}
}
