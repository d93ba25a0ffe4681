package recent

import (
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/metrics"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/trace"
)

// compare() on blocks agrees with the reference for any range and step, and only its first run reads the blocks.
// One root span has no service.name.
func TestCompareReusesBlocks(t *testing.T) {
	for seed := range int64(4) {
		var nameless trace.Builder
		nameless.SetResource(&trace.Group{})
		nameless.SetScope(&trace.Group{})
		start := uint64(querytest.Epoch + int64(30*time.Minute))
		nameless.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: start, End: start})
		otlp := append(querytest.Random(seed, 200), nameless.Append(nil))
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		cols, err := NewColumns(slices.Concat(otlp...))
		if err != nil {
			t.Fatal(err)
		}
		sources := []columnar.Source{sealed(t, t.TempDir(), cols, block.WriterOptions{GroupRows: 400})}
		for run := range int64(4) {
			req := metrics.Request{
				Query: "{ nestedSetParent < 0 } | compare({ status = error })", Step: (run + 1) * int64(time.Minute),
				Start: querytest.Epoch + run*int64(7*time.Minute), End: querytest.Epoch + int64(40*time.Minute),
			}
			r, err := metrics.Run(t.Context(), sources, req)
			if err != nil || (r.Stats.Reads > 0) != (run == 0) {
				t.Fatalf("seed %d, run %d: got %+v, %v, want reads only in the first run", seed, run, r.Stats, err)
			}
			reference.CheckCompare(t, sources, req, 10_000)
		}
	}
}
