package dedup_test

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// scattered holds random traces whose spans are split, copied and repeated over a few sources.
type scattered struct {
	sources []columnar.Source
	ids     []trace.ID
	hits    int                     // of the caches of the sources
	named   []map[trace.ID][]string // by source: the names of the spans that are not hidden
}

func scatter(t *testing.T, rng *rand.Rand) *scattered {
	t.Helper()
	s := new(scattered)
	parts := make([]trace.Builder, 2+rng.IntN(3))
	hidden := make([][]trace.ID, len(parts))
	for i := range parts {
		s.named = append(s.named, map[trace.ID][]string{})
		parts[i].SetResource(&trace.Group{})
		parts[i].SetScope(&trace.Group{})
	}
	for n := range 30 {
		id, home, deleted := trace.ID{byte(8 * n), 1}, rng.IntN(len(parts)), rng.IntN(10) == 0
		s.ids = append(s.ids, id)
		for k := range 1 + rng.IntN(4) {
			name := []string{"a", "a", "a", "b", "b", "rare"}[rng.IntN(6)]
			start := uint64(1+rng.IntN(100))*1e9 + uint64(k)
			span := trace.Span{TraceID: id, SpanID: trace.SpanID{7: byte(1 + k)}, Name: []byte(name)}
			span.Start, span.End, span.Kind = start, start+uint64(1+rng.IntN(9))*1e9, trace.SpanKindClient
			switch rng.IntN(8) {
			case 0: // a further root
			case 1: // the server side of the first span, as in Zipkin
				span.SpanID[7], span.Kind = 1, trace.SpanKindServer
			default:
				span.ParentID[7] = byte(k)
			}
			for _, part := range []int{home, rng.IntN(len(parts)), rng.IntN(len(parts))}[:1+rng.IntN(3)] {
				parts[part].AddSpan(&span)
				if !deleted {
					s.named[part][id] = append(s.named[part][id], name)
				}
			}
			if rng.IntN(4) == 0 {
				home = rng.IntN(len(parts))
			}
		}
		for i := range hidden {
			if deleted {
				hidden[i] = append(hidden[i], id)
			}
		}
	}
	for i := range parts {
		var b querytest.MemoryBuilder
		if err := trace.Walk(parts[i].Append(nil), &b); err != nil {
			t.Fatal(err)
		}
		m, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		rows, err := columnar.RowsOfTraces(t.Context(), m, hidden[i])
		if err != nil {
			t.Fatal(err)
		}
		var source columnar.Source = m
		if rng.IntN(4) > 0 { // the others stand for heads
			source = &finished{m, map[string]any{}, &s.hits}
		}
		s.sources = append(s.sources, dedup.WithHidden(source, columnar.Hidden{source.Segments()[0]: rows}))
	}
	return s
}

// finished is a source of one segment that keeps results.
type finished struct {
	columnar.Segment
	results map[string]any
	hits    *int
}

func (*finished) Name() string                          { return "memory" }
func (f *finished) Segments() []columnar.Segment        { return []columnar.Segment{f} }
func (f *finished) Remember(key string, v any, _ int64) { f.results[key] = v }

func (f *finished) Recall(key string) any {
	if _, isSerial := f.results[key].(uint64); f.results[key] != nil && !isSerial {
		*f.hits++
	}
	return f.results[key]
}

// firstThree is a ranker that selects the three traces with the lowest ids.
type firstThree struct{ ids []trace.ID }

func (r *firstThree) Offer(traces []dedup.TimedTrace) {
	for _, t := range traces {
		r.ids = append(r.ids, t.ID)
	}
}

func (r *firstThree) Best() []trace.ID {
	slices.SortFunc(r.ids, func(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) })
	return r.ids[:min(3, len(r.ids))]
}

// randomRequest returns options that take one of the ways through a division, and sources, perhaps with uses.
func (s *scattered) randomRequest(rng *rand.Rand) (sources []columnar.Source, o dedup.Options, limit int) {
	coin := func() bool { return rng.IntN(2) == 0 }
	sources = slices.Clone(s.sources[:max(2, len(s.sources)-rng.IntN(2))])
	o = dedup.Options{JoinTraces: rng.IntN(3) > 0, RareShare: float64(rng.IntN(2))}
	if o.JoinTraces && rng.IntN(3) > 0 {
		o.OnlyRoots, o.RootNames, o.TraceTimes, o.SkipsChildren, o.NoRootTest = true, coin(), coin(), coin(), coin()
	}
	switch rng.IntN(12) {
	case 0:
		limit = 1 + rng.IntN(5)
	case 1:
		o.Ranker = new(firstThree)
	case 2:
		o.IDs = dedup.DivideStoredIDs(2, nil)[rng.IntN(2)]
	case 3:
		o.IDs = []dedup.IDRange{{First: s.ids[3], Last: s.ids[3]}, {First: s.ids[9], Last: s.ids[9]}}
	case 4:
		o.Tokens = []ring.TokenRange{{First: 0, Last: 1 << 31}}
	case 5:
		o.RecentBlockTokens = []ring.TokenRange{{First: 1 << 30, Last: 3 << 30}}
		sources[1] = dedup.WithUse(sources[1], dedup.UseRecentBlock)
	case 6:
		sources[0] = dedup.WithUse(sources[0], dedup.UseUnlessExcluded)
		sources[1] = dedup.WithUse(sources[1], []dedup.Use{dedup.UseToComplete, dedup.UseToExclude}[rng.IntN(2)])
	}
	return sources, o, limit
}

func TestDivisionsKeepTheirInvariants(t *testing.T) {
	queries := map[string]func(names map[string]bool) bool{
		`{ }`:                                 func(n map[string]bool) bool { return n["a"] || n["b"] || n["rare"] },
		`{ name = "rare" }`:                   func(n map[string]bool) bool { return n["rare"] },
		`{ name = "rare" } && { name = "b" }`: func(n map[string]bool) bool { return n["rare"] && n["b"] },
	}
	texts, joined, hits := slices.Sorted(maps.Keys(queries)), 0, 0
	for seed := range testsize.Of(uint64(300)) {
		rng := rand.New(rand.NewPCG(seed, 1))
		s := scatter(t, rng)
		for range 12 { // later requests meet what earlier ones with other options have cached
			text := texts[rng.IntN(len(texts))]
			matches := queries[text]
			sources, o, limit := s.randomRequest(rng)
			q, err := traceql.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			o.Candidates, err = dedup.NewCandidates(q.Pipeline)
			if err != nil {
				t.Fatal(err)
			}
			units, err := dedup.CheckedUnits(t.Context(), sources, o, limit, func(id trace.ID) bool {
				names := map[string]bool{}
				for _, named := range s.named[:len(sources)] {
					for _, name := range named[id] {
						names[name] = true
					}
				}
				return matches(names)
			})
			if err != nil {
				t.Fatalf("seed %d, %s, limit %d, %+v: %v", seed, text, limit, o, err)
			}
			if slices.ContainsFunc(units, func(u *dedup.Unit) bool { return u.Source != "memory" }) {
				joined++
			}
		}
		hits += s.hits
	}
	if want := testsize.Of(500); joined < want || hits < want {
		t.Errorf("got %d divisions with joined traces and %d cached results, want at least %d of each", joined, hits, want)
	}
}
