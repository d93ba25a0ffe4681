package query_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// minuteSources returns a source for each minute. Each has a trace every half second, and a copy of the last trace of
// the minute before.
func minuteSources(t *testing.T, minutes int) (sources []columnar.Source) {
	t.Helper()
	for minute := range minutes {
		var text strings.Builder
		for i := max(120*minute, 1); i <= 120*(minute+1); i++ {
			fmt.Fprintf(&text, "trace %d\n1 shop buy %dms+1ms\n", i, 500*i-250)
		}
		otlp, err := querytest.ParseSpans(text.String())
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, memory(t, otlp...))
	}
	return sources
}

func overMinutes(text string, minutes int) metrics.Request {
	end := querytest.Epoch + int64(minutes)*int64(time.Minute)
	return metrics.Request{Query: text, Start: querytest.Epoch, End: end, Step: int64(20 * time.Second), Exemplars: 100}
}

func TestExemplarsCoverTheRange(t *testing.T) {
	for _, minutes := range []int{30, 200} {
		sources, req := minuteSources(t, minutes), overMinutes("{ } | rate()", minutes)
		got, err := answer(t, sources, req)
		if err != nil {
			t.Fatal(err)
		}
		var tenths [10]int
		for _, e := range got.Series[0].Exemplars {
			tenths[10*(e.Time-req.Start)/(req.End-req.Start)]++
		}
		if slices.Min(tenths[:]) < 8 {
			t.Errorf("%d minutes: got %v exemplars in the tenths of the range, want about 10 in each", minutes, tenths)
		}
	}
}

// watchedSegment counts the reads of its trace ids.
type watchedSegment struct {
	*recallingSegment
	reads int
}

func (s *watchedSegment) Traces(ctx context.Context) (*columnar.Traces, error) {
	s.reads++
	return s.Segment.Traces(ctx)
}

// The ids of a long range do not fit into the cache, so each refresh of a dashboard would fetch them again.
func TestRepeatedMetricsReadNoOldTraceIDs(t *testing.T) {
	const minutes = 6
	for _, c := range []struct {
		spans   string
		growing int // sources
	}{{"{ }", 0}, {"{ }", 1}, {"{ nestedSetParent < 0 }", 0}} {
		sources := minuteSources(t, minutes)
		var watched []*watchedSegment
		for i, source := range sources[:minutes-c.growing] {
			s := &watchedSegment{recallingSegment: &recallingSegment{source.Segments()[0], map[string]any{}, new(int)}}
			watched, sources[i] = append(watched, s), &recallingSource{source, []columnar.Segment{s}}
		}
		for _, repeated := range []bool{false, true} {
			count := countSpans(t, sources, overMinutes(c.spans+" | count_over_time()", minutes))
			if count != 120*minutes {
				t.Errorf("%+v: got %g spans, want %d", c, count, 120*minutes)
			}
			for i, s := range watched[:minutes-2] {
				if (s.reads == 0) != repeated {
					t.Errorf("%+v, repeated: %t: got %d reads of source %d, want some only at first", c, repeated, s.reads, i)
				}
				s.reads = 0
			}
		}
	}
}

// Queries share what segments recall, but differ in the traces that they count, and in whether they join parts.
func TestRecalledCopiesServeOnlyTheirOwnQueries(t *testing.T) {
	var plain []columnar.Source
	for _, part := range []string{ // the client and the server of trace 1 share an ID, so only the client is a root
		"trace 1\n1 a call 1s+9ms client\ntrace 2\n1 a x 2s+1ms\ntrace 3\n1 a x 3s+1ms\n",
		"trace 1\n1 b serve 1001ms+1ms server\ntrace 2\n1 a x 2s+1ms\ntrace 3\n1 a x 3s+1ms\n",
	} {
		otlp, err := querytest.ParseSpans(part)
		if err != nil {
			t.Fatal(err)
		}
		plain = append(plain, memory(t, otlp...))
	}
	sources, firstTwo := withRecall(plain, new(int)), []dedup.IDRange{{Last: trace.ID{15: 2}}}
	for i, c := range slices.Repeat([]struct {
		spans string
		ids   []dedup.IDRange
		want  float64
	}{{"{ }", firstTwo, 3}, {"{ }", nil, 4}, {"{ nestedSetParent < 0 }", nil, 3}}, 2) {
		req := overMinutes(c.spans+" | count_over_time()", 1)
		req.IDs = c.ids
		if got := countSpans(t, sources, req); got != c.want {
			t.Errorf("query %d, %s: got %g spans, want %g", i, c.spans, got, c.want)
		}
	}
}

func countSpans(t *testing.T, sources []columnar.Source, req metrics.Request) (count float64) {
	t.Helper()
	got, err := answer(t, sources, req)
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range got.Series[0].Values {
		count += v
	}
	return count
}
