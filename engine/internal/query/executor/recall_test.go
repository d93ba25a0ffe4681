package executor_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// TestRecalledBlock repeats a metrics query on a sound block, which must not read it again, and on a damaged one, which must
// report the damage every time.
func TestRecalledBlock(t *testing.T) {
	dir := t.TempDir()
	writeBlock(t, dir, "a", 0)
	path := filepath.Join(dir, "t", "a", block.DataName)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	run := func(src columnar.Source) (spans float64, r *query.Response) {
		t.Helper()
		req := metrics.Request{Query: "{ .even = true } | count_over_time()", Start: 1e18 - int64(time.Minute), End: 1e18 + int64(time.Minute), Step: int64(time.Second)}
		r, err := executor.NewQuery(&query.Request{Metrics: &req}, nil, []columnar.Source{src}).Run(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range r.Metrics.Functions[0].Series {
			for _, n := range s.Counts {
				spans += n
			}
		}
		return spans, r
	}
	open := func() *block.Block {
		b, err := local.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		src, err := block.Open(t.Context(), b, "t", "a", block.OpenOptions{})
		if err != nil {
			t.Fatal(err)
		}
		return src
	}
	sound := open()
	for i := range 3 {
		if n, r := run(sound); n != blockSpans/2 || (r.Metrics.Stats.Reads > 0) != (i == 0) {
			t.Errorf("run %d: %g spans, %+v", i, n, r.Metrics.Stats)
		}
	}
	for at := len(data) / 4; at < len(data)*9/10; at += len(data) / 100 {
		data[at] ^= 0x10
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	damaged := open()
	first, _ := run(damaged)
	for range 2 {
		if n, r := run(damaged); n != first || len(r.Missing) == 0 {
			t.Errorf("%g spans after %g, missing %q", n, first, r.Missing)
		}
	}
}
