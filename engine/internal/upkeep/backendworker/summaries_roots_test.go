package backendworker

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	querymetrics "github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// countRoots returns the number of root spans, and how many blocks the query opens.
func (s *simulation) countRoots(summaries []string) (roots float64, opened int64) {
	o := &countingOpener{Catalog: s.catalog()}
	q := executor.NewQuery(&query.Request{Tenant: "t", Metrics: &querymetrics.Request{
		Query: "{ nestedSetParent < 0 } | count_over_time()", Start: 3600e9, End: launch.UnixNano(), Instant: true,
	}}, o, nil)
	var ids []string
	for _, m := range s.reader.Blocks("t") {
		ids = append(ids, m.ID)
	}
	q.OpenSummarized(s.t.Context(), ids, summaries, 1)
	r, err := q.Run(s.t.Context(), 1)
	if err != nil || len(r.Gaps()) > 0 {
		s.t.Fatalf("got %v and %+v, want a complete result", err, r)
	}
	return r.Metrics.Functions[0].Series[0].Counts[0], o.opened.Load()
}

// A client span and a server span without a parent have one ID, and lie in different hours and blocks. The second of
// them arrives when the hour of the first has a summary. The roots must be right before and after the next summary.
func TestSummariesCountRootsWithSharedIDs(t *testing.T) {
	border := launch.Truncate(time.Hour).Add(-8 * time.Hour)
	for distance, want := range map[time.Duration]float64{
		time.Minute: 1, -time.Minute: 1, time.Minute + 1: 1, -time.Minute - 1: 1, 6 * time.Hour: 2,
	} {
		starts := map[trace.SpanKind]time.Time{trace.SpanKindClient: border.Add(-distance / 2)}
		starts[trace.SpanKindServer] = starts[trace.SpanKindClient].Add(distance)
		for _, kinds := range [][]trace.SpanKind{
			{trace.SpanKindClient, trace.SpanKindServer}, {trace.SpanKindServer, trace.SpanKindClient},
		} {
			s := newSimulation(t, 0).clone(t)
			upload := func(kind trace.SpanKind) {
				var b trace.Builder
				at := uint64(starts[kind].UnixNano())
				b.AddSpan(&trace.Span{
					TraceID: catalogtest.TraceID(1), SpanID: trace.SpanID{1}, Kind: kind, Start: at, End: at + 1,
				})
				catalogtest.UploadOTLP(t, s.b, "t", s.now, b.Append(nil))
			}
			upload(kinds[0])
			outdated := s.currentSummaries()
			upload(kinds[1])
			s.maintain(s.worker())
			if roots, _ := s.countRoots(outdated); roots != want || len(outdated) == 0 {
				t.Errorf("%v, %v: got %v roots with the summaries %v, want %v", distance, kinds, roots, outdated, want)
			}
			if roots, opened := s.countRoots(s.currentSummaries()); roots != want || opened != 0 {
				t.Errorf("%v, %v: got %v roots from %d blocks, want %v from none", distance, kinds, roots, opened, want)
			}
		}
	}
}

// maintain lets a worker and the reader see all blocks.
func (s *simulation) maintain(w *Worker) {
	s.wait(10 * time.Minute)
	if err := w.Maintain(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	s.wait(time.Minute)
}

// currentSummaries lets a worker summarize every hour, and returns the summaries that readers see afterwards.
func (s *simulation) currentSummaries() []string {
	w := s.worker()
	w.minSummarized = 0
	for range 8 {
		s.maintain(w)
		if _, err := w.summarize(s.t.Context()); err != nil {
			s.t.Fatal(err)
		}
		for w.MergeOne(s.t.Context()) {
			s.wait(time.Second)
		}
	}
	s.wait(time.Minute)
	return s.reader.Summaries("t")
}
