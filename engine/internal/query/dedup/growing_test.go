package dedup_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// watched is a finished segment that counts how often its span IDs are asked for.
type watched struct {
	recalling
	reads int
}

func (w *watched) Segments() []columnar.Segment { return []columnar.Segment{w} }

func (w *watched) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	if key == columnar.KeySpanID {
		w.reads++
	}
	return w.Memory.Columns(dst, scope, key)
}

// spansAround returns spans of a few traces that start from a minute on, and adds them to want. The ID of a span is
// its start, so segments whose times touch have copies.
func spansAround(t *testing.T, rng *rand.Rand, from int, want map[sentSpan]int) *querytest.Memory {
	t.Helper()
	var otlp trace.Builder
	otlp.SetResource(&trace.Group{})
	otlp.SetScope(&trace.Group{})
	for range 12 {
		start := uint64(from + rng.IntN(3))
		x := sentSpan{trace: trace.ID{byte(1 + rng.IntN(12))}, id: trace.SpanID{1, byte(start), byte(start >> 8)}}
		otlp.AddSpan(&trace.Span{TraceID: x.trace, SpanID: x.id, Start: start * 60e9, End: start * 60e9})
		want[x] = 1
	}
	var b querytest.MemoryBuilder
	if err := trace.Walk(otlp.Append(nil), &b); err != nil {
		t.Fatal(err)
	}
	m, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestGrowingSegmentsAreComparedOnlyWithThoseOfTheirTime(t *testing.T) {
	for seed := range uint64(50) {
		rng, stored := rand.New(rand.NewPCG(seed, 0)), map[sentSpan]int{}
		finished := func(from int) *watched {
			return &watched{recalling: recalling{spansAround(t, rng, from, stored), map[string]any{}}}
		}
		oldest, others := finished(1), []columnar.Source{finished(3), finished(5), finished(5), finished(7)}
		for query := range 4 {
			want := maps.Clone(stored)
			sources := append([]columnar.Source{oldest, spansAround(t, rng, 4+rng.IntN(7), want)}, others...)
			sources = append(sources, spansAround(t, rng, 4+rng.IntN(7), want))
			oldest.reads = 0
			units, err := dedup.Units(t.Context(), sources, dedup.Options{})
			if err != nil || (oldest.reads > 0) != (query == 0) {
				t.Fatalf("seed %d, query %d: got %d reads of the oldest segment and %v, want some only in the first query",
					seed, query, oldest.reads, err)
			}
			if got := countSpans(t, units); !maps.Equal(got, want) {
				t.Fatalf("seed %d, query %d: got the counts %v, want %v", seed, query, got, want)
			}
		}
	}
}

// appending is one snapshot of a head.
type appending struct{ *querytest.Memory }

func (a appending) Segments() []columnar.Segment { return []columnar.Segment{a} }

func (appending) Lineage() uint64 { return 1 }

// A head begins with copies of old spans, and then gets new spans, and now and then another old one.
func TestAHeadIsComparedAgainOnlyAfterAnEarlySpan(t *testing.T) {
	for seed := range uint64(30) {
		rng, want := rand.New(rand.NewPCG(seed, 1)), map[sentSpan]int{}
		blocks := []*watched{
			{recalling: recalling{spansAround(t, rng, 1, want), map[string]any{}}},
			{recalling: recalling{spansAround(t, rng, 3, want), map[string]any{}}},
		}
		var otlp trace.Builder
		otlp.SetResource(&trace.Group{})
		otlp.SetScope(&trace.Group{})
		for query := range 12 {
			early := query == 0 || rng.IntN(3) == 0
			for n := range 5 {
				start := uint64(10 + 5*query + n)
				if early {
					start = uint64(1 + n)
				}
				// The rows of a Memory are sorted by trace, so ascending IDs keep the earlier rows in their places.
				x := sentSpan{trace: trace.ID{byte(1 + query)}, id: trace.SpanID{1, byte(start)}}
				otlp.AddSpan(&trace.Span{TraceID: x.trace, SpanID: x.id, Start: start * 60e9, End: start * 60e9})
				want[x] = 1
			}
			var b querytest.MemoryBuilder
			if err := trace.Walk(otlp.Append(nil), &b); err != nil {
				t.Fatal(err)
			}
			head, err := b.Build()
			if err != nil {
				t.Fatal(err)
			}
			sources := slices.Insert([]columnar.Source{blocks[0], blocks[1]}, int(seed%3), columnar.Source(appending{head}))
			blocks[0].reads, blocks[1].reads = 0, 0
			units, err := dedup.Units(t.Context(), sources, dedup.Options{})
			if reads := blocks[0].reads + blocks[1].reads; err != nil || (!early && reads > 0) {
				t.Fatalf("seed %d, query %d: got %d reads of span IDs and %v, want none", seed, query, reads, err)
			}
			if got := countSpans(t, units); !maps.Equal(got, want) {
				t.Fatalf("seed %d, query %d: got the counts %v, want %v", seed, query, got, want)
			}
		}
	}
}
