package backendworker

import (
	"math/rand"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	querymetrics "github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// countRoots returns the number of root spans, and how many blocks the query opens.
func (s *simulation) countRoots() (roots float64, opened int64) {
	o := &countingOpener{Catalog: s.catalog()}
	q := executor.NewQuery(&query.Request{Tenant: "t", Metrics: &querymetrics.Request{
		Query: "{ nestedSetParent < 0 } | count_over_time()", Start: 3600e9, End: launch.UnixNano(), Instant: true,
	}}, o, nil)
	var ids []string
	for _, m := range s.reader.Blocks("t") {
		ids = append(ids, m.ID)
	}
	q.OpenSummarized(s.t.Context(), ids, s.reader.Summaries("t"), 1)
	r, err := q.Run(s.t.Context(), 1)
	if err != nil || len(r.Gaps()) > 0 {
		s.t.Fatalf("got %v and %+v, want a complete result", err, r)
	}
	return r.Metrics.Functions[0].Series[0].Counts[0], o.opened.Load()
}

// Each of eight hours has a block with a root. Two more blocks have the twins of one trace, in any two of these hours.
// The second of them may arrive after the summaries were built.
func TestSummariesShowNoFalseRoot(t *testing.T) {
	const hours = 8
	for seed := range int64(2 + testsize.Of(10)) {
		r, s := rand.New(rand.NewSource(seed)), newSimulation(t, 0).clone(t)
		upload := func(number, hour int, kind trace.SpanKind) {
			at := launch.Truncate(time.Hour).Add(time.Duration(hour-hours-2)*time.Hour + 30*time.Minute)
			var b trace.Builder
			b.AddSpan(&trace.Span{
				TraceID: catalogtest.TraceID(number), SpanID: trace.SpanID{1}, Kind: kind,
				Start: uint64(at.UnixNano()), End: uint64(at.UnixNano()) + 1,
			})
			catalogtest.UploadOTLP(t, s.b, "t", s.now, b.Append(nil))
		}
		summarize := func() {
			w := s.worker()
			w.minSummarized = 0
			for range 8 {
				s.wait(10 * time.Minute)
				if err := w.Maintain(t.Context()); err != nil {
					t.Fatal(err)
				}
				if _, err := w.summarize(t.Context()); err != nil {
					t.Fatal(err)
				}
				for w.MergeOne(t.Context()) {
					s.wait(time.Second)
				}
			}
			s.wait(time.Minute)
		}
		for hour := range hours {
			upload(2+hour, hour, trace.SpanKindServer)
		}
		places, kinds := r.Perm(hours), []trace.SpanKind{trace.SpanKindClient, trace.SpanKindServer}
		upload(1, places[0], kinds[seed/2%2])
		if seed%2 == 1 {
			summarize()
		}
		upload(1, places[1], kinds[1-seed/2%2])
		summarize()
		if roots, opened := s.countRoots(); roots != hours+1 || opened > 4 {
			t.Errorf("seed %d: got %v roots from %d blocks, want %d from at most 4", seed, roots, opened, hours+1)
		}
	}
}
