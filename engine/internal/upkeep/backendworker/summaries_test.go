package backendworker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	querymetrics "github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// countingOpener notes how many blocks a query opens.
type countingOpener struct {
	*catalog.Catalog
	opened atomic.Int64
}

func (o *countingOpener) Open(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	return o.OpenWithoutFields(ctx, tenantID, id)
}

func (o *countingOpener) OpenWithoutFields(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	o.opened.Add(1)
	return o.OpenSource(ctx, tenantID, id)
}

func (*countingOpener) Deleted(context.Context, string, string) (func(string) []trace.ID, error) {
	return nil, errors.New("the test deletes no trace")
}

// uploadMinutes uploads a block with a span for each of some minutes, which count from six hours before the launch.
func (s *simulation) uploadMinutes(minutes ...int) {
	var list []catalogtest.Span
	for _, m := range minutes {
		list, s.spans = append(list, catalogtest.Span{Trace: 1 + m%3, Number: m * 60_000}), append(s.spans, m)
	}
	s.spans = slices.Compact(slices.Sorted(slices.Values(s.spans)))
	catalogtest.UploadBlock(s.t, s.b, "t", launch.Add(-6*time.Hour), s.now, list)
}

// count checks that a querier without caches counts each span once, from the list of the reader. It returns the number
// of blocks that this opens.
func (s *simulation) count(when string) int64 {
	s.t.Helper()
	o := &countingOpener{Catalog: s.catalog()}
	s.withoutFaults(func() {
		q := executor.NewQuery(&query.Request{Tenant: "t", Metrics: &querymetrics.Request{
			Query: "{ } | count_over_time()", Start: 3600e9, End: launch.UnixNano(), Instant: true, Exemplars: 1,
		}}, o, nil)
		var ids []string
		for _, m := range s.reader.Blocks("t") {
			ids = append(ids, m.ID)
		}
		q.OpenSummarized(s.t.Context(), ids, s.reader.Summaries("t"), 1)
		r, err := q.Run(s.t.Context(), 1)
		if err != nil || len(r.Gaps()) > 0 {
			s.t.Fatalf("%s: got %v and %+v, want a complete result", when, err, r)
		}
		if got := r.Metrics.Functions[0]; got.Series[0].Counts[0] != float64(len(s.spans)) || len(got.Exemplars) != 1 {
			s.t.Fatalf("%s: got %+v, want %d spans and an exemplar", when, got, len(s.spans))
		}
	})
	return o.opened.Load()
}

func (s *simulation) storedSummaries() []string {
	return slices.DeleteFunc(s.objects(), func(o string) bool { return !strings.Contains(o, summary.Prefix) })
}

// summarizeAll lets a new worker run until it has had time for all its work, or fails.
func (s *simulation) summarizeAll(when string) error {
	w, ctx := s.worker(), s.t.Context()
	w.minSummarized = 0
	for range 5 {
		if err := w.Maintain(ctx); err != nil {
			return err
		}
		s.wait(4 * time.Minute)
		for w.MergeOne(ctx) {
			s.count(when + ", after a merge")
		}
		_, err := w.summarize(ctx)
		s.count(when)
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *simulation) wantOnlySummaries(when string) {
	s.t.Helper()
	err := s.summarizeAll(when)
	if opened, stored := s.count(when), s.storedSummaries(); err != nil || opened > 0 || len(stored) != 3 {
		s.t.Fatalf("%s: got %v, %d opened blocks and %v; want no block and 3 summaries", when, err, opened, stored)
	}
}

// newReplicated returns three summarized hours. Replicas cut at different times, so merged blocks share spans.
func newReplicated(t *testing.T) *simulation {
	s := newSimulation(t, 0).clone(t)
	for _, minutes := range [][]int{{10, 50, 58}, {10, 50}, {60, 70, 118}, {58, 60, 70}, {118, 130}, {130, 150}} {
		s.uploadMinutes(minutes...)
	}
	s.wantOnlySummaries("at first")
	return s
}

// A late block makes a summary outdated. Whenever the worker dies, counts stay exact and the next one finishes.
func TestCrashesWhileSummarizing(t *testing.T) {
	origin := newReplicated(t)
	origin.uploadMinutes(70, 75)
	for n, died := int64(1), true; died; n += int64(testsize.Pick(11, 1)) {
		s, when := origin.clone(t), fmt.Sprint("death at operation ", n)
		s.now = origin.now
		var ops atomic.Int64
		s.b.Before = func(_, _ string) error { return map[bool]error{true: errDied}[ops.Add(1) > n] }
		s.b.After = func(_, _ string) error { return map[bool]error{true: errDied}[ops.Load() >= n] }
		died = errors.Is(s.summarizeAll(when), errDied)
		s.b.Before, s.b.After = nil, nil
		s.wantOnlySummaries(when)
	}
}

func TestLostSummariesAreBuiltAgain(t *testing.T) {
	s := newReplicated(t)
	stored := s.storedSummaries()
	err := errors.Join(s.b.Delete(t.Context(), stored[0]), s.b.Put(t.Context(), stored[1], strings.NewReader("x"), 1))
	if opened := s.count("after the loss"); err != nil || opened == 0 {
		t.Fatalf("got %v and %d opened blocks, want a scan", err, opened)
	}
	s.wantOnlySummaries("after the repair")
}

func TestBlockAroundAnHourKeepsItsSummary(t *testing.T) {
	s := newReplicated(t)
	before := s.storedSummaries()
	s.uploadMinutes(58, 122)
	s.wantOnlySummaries("after the block")
	kept := slices.DeleteFunc(s.storedSummaries(), func(name string) bool { return !slices.Contains(before, name) })
	if len(kept) != 1 {
		t.Errorf("got %v left of %v, want that of the second hour", kept, before)
	}
}

func TestNewReaderFindsSummariesThatTheIndexLacks(t *testing.T) {
	s := newReplicated(t)
	err := catalog.PutIndex(t.Context(), s.b, catalog.Index{Tenant: "t", Built: s.now,
		Blocks: s.reader.Blocks("t")}) // as earlier releases do
	s.reader = s.catalog()
	s.refresh()
	if opened := s.count("after an upgrade"); err != nil || opened > 0 {
		t.Errorf("got %v and %d opened blocks, want none", err, opened)
	}
}

func TestLateSpansRebuildFewSummaries(t *testing.T) {
	s := newReplicated(t)
	w, ctx := s.worker(), t.Context()
	w.minSummarized = 0
	var built atomic.Int64
	s.b.Before = func(op, name string) error {
		if op == "put" && strings.Contains(name, summary.Prefix) {
			built.Add(1)
		}
		return nil
	}
	for step := range 80 { // a late span every 24 minutes, and then none for two hours
		if step%6 == 1 && step < 50 {
			s.uploadMinutes(20 + step/6)
		}
		err := w.Maintain(ctx)
		s.wait(4 * time.Minute)
		for w.MergeOne(ctx) {
		}
		if _, failure := w.summarize(ctx); err != nil || failure != nil {
			t.Fatal(err, failure)
		}
	}
	if opened := s.count("at the end"); opened > 0 || built.Load() > 5 {
		t.Errorf("got %d summaries for 9 late spans and %d opened blocks, want at most 5 and none", built.Load(), opened)
	}
}
