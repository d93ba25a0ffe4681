package backendworker

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	querymetrics "github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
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

// asOfEarlierRelease returns a summary without the bit that says that its builder has looked for twins.
func asOfEarlierRelease(t *testing.T, name string, data []byte) (string, []byte) {
	t.Helper()
	host, rest, _ := strings.Cut(name, "/")
	const format = summary.Prefix + "1-%x-%x-%x-%x-%x"
	var hour, blocks, contents, size, sum uint64
	_, err := fmt.Sscanf(rest, format, &hour, &blocks, &contents, &size, &sum)
	header, ofHeader := zstd.DecodeTo(nil, data[:size])
	if err := errors.Join(err, ofHeader); err != nil {
		t.Fatal(err)
	}
	start := func(contents uint64) []byte { return binary.AppendUvarint(binary.AppendUvarint(nil, hour), contents) }
	header = zstd.EncodeTo(nil, append(start(contents&^(1<<19)), header[len(start(contents)):]...))
	rest = fmt.Sprintf(format, hour, blocks, contents&^(1<<19), len(header), checksum.Of(header))
	return host + "/" + rest, append(header, data[size:]...)
}

func TestSummariesOfEarlierReleasesAreReplaced(t *testing.T) {
	s, ctx := newSimulation(t, 0).clone(t), t.Context()
	var b trace.Builder
	at := uint64(launch.Truncate(time.Hour).Add(-210 * time.Minute).UnixNano())
	b.AddSpan(&trace.Span{TraceID: catalogtest.TraceID(1), SpanID: trace.SpanID{1}, Start: at, End: at + 1})
	catalogtest.UploadOTLP(t, s.b, "t", s.now, b.Append(nil))
	// cycle returns the summaries that readers see afterwards, and how many blocks a test for roots then opens.
	cycle := func(minSummarized int64) (names []string, opened int64) {
		w := s.worker()
		w.minSummarized = minSummarized
		for range 3 {
			s.wait(10 * time.Minute)
			err := w.Maintain(ctx)
			if _, ofSummaries := w.summarize(ctx); errors.Join(err, ofSummaries) != nil {
				t.Fatal(err, ofSummaries)
			}
		}
		s.wait(time.Minute)
		roots, opened := s.countRoots()
		if roots != 1 {
			t.Errorf("got %v roots, want 1", roots)
		}
		return s.reader.Summaries("t"), opened
	}
	current, opened := cycle(0)
	if len(current) != 1 || opened != 0 {
		t.Fatalf("got the summaries %v and %d opened blocks, want one and none", current, opened)
	}
	data, err := bucket.ReadAll(ctx, s.b, "t/"+current[0], maxSummary)
	if err != nil {
		t.Fatal(err)
	}
	old, data := asOfEarlierRelease(t, current[0], data)
	err = errors.Join(s.b.Delete(ctx, "t/"+current[0]), s.b.Put(ctx, "t/"+old, bytes.NewReader(data), int64(len(data))))
	if err != nil {
		t.Fatal(err)
	}
	if names, opened := cycle(minSummarized); !slices.Equal(names, []string{old}) || opened != 1 {
		t.Errorf("before the hour is due: got %v and %d opened blocks, want %s and a scan", names, opened, old)
	}
	if names, opened := cycle(0); !slices.Equal(names, current) || opened != 0 {
		t.Errorf("got %v and %d opened blocks, want %v and none", names, opened, current)
	}
}
