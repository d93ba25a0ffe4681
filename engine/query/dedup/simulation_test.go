package dedup_test

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// scattered holds random traces whose spans are split, copied and repeated over a few sources.
type scattered struct {
	sources []columnar.Source
	ids     []trace.ID
	named   map[trace.ID]map[string]bool // the names of the spans of each trace that are not hidden
}

func scatter(t *testing.T, rng *rand.Rand) *scattered {
	t.Helper()
	s := &scattered{named: map[trace.ID]map[string]bool{}}
	parts := make([]trace.Builder, 2+rng.IntN(3))
	hidden := make([][]trace.ID, len(parts))
	for i := range parts {
		parts[i].SetResource(&trace.Group{})
		parts[i].SetScope(&trace.Group{})
	}
	for n := range 30 {
		id, home, deleted := trace.ID{byte(8 * n), 1}, rng.IntN(len(parts)), rng.IntN(10) == 0
		s.ids, s.named[id] = append(s.ids, id), map[string]bool{}
		for k := range 1 + rng.IntN(4) {
			name := []string{"a", "a", "a", "b", "b", "rare"}[rng.IntN(6)]
			start := uint64(1+rng.IntN(100)) * 1e9
			span := trace.Span{TraceID: id, SpanID: trace.SpanID{7: byte(1 + k)}, Name: []byte(name)}
			span.Start, span.End = start, start+1
			parts[home].AddSpan(&span)
			for range rng.IntN(3) {
				parts[rng.IntN(len(parts))].AddSpan(&span)
			}
			if rng.IntN(4) == 0 {
				home = rng.IntN(len(parts))
			}
			s.named[id][name] = !deleted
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
		s.sources = append(s.sources, dedup.WithHidden(m, columnar.Hidden{m: rows}))
	}
	return s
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

// randomOptions returns options that take one of the ways through a division, and may give the sources uses.
func (s *scattered) randomOptions(rng *rand.Rand) (o dedup.Options, limit int) {
	o = dedup.Options{JoinTraces: rng.IntN(2) == 0, RareShare: float64(rng.IntN(2))}
	switch rng.IntN(8) {
	case 0:
		limit = 1 + rng.IntN(5)
	case 1:
		o.Ranker = new(firstThree)
	case 2:
		o.IDs = dedup.DivideIDs(2)[rng.IntN(2)]
	case 3:
		o.IDs = []dedup.IDRange{{First: s.ids[3], Last: s.ids[3]}, {First: s.ids[9], Last: s.ids[9]}}
	case 4:
		o.Tokens = []dedup.TokenRange{{First: 0, Last: 1 << 31}}
	case 5:
		o.RecentBlockTokens = []dedup.TokenRange{{First: 1 << 30, Last: 3 << 30}}
		s.sources[1] = dedup.WithUse(s.sources[1], dedup.UseRecentBlock)
	case 6:
		s.sources[0] = dedup.WithUse(s.sources[0], dedup.UseUnlessExcluded)
		s.sources[1] = dedup.WithUse(s.sources[1], []dedup.Use{dedup.UseToComplete, dedup.UseToExclude}[rng.IntN(2)])
	}
	return o, limit
}

func TestDivisionsKeepTheirInvariants(t *testing.T) {
	queries := map[string]func(names map[string]bool) bool{
		`{ }`:                                 func(n map[string]bool) bool { return n["a"] || n["b"] || n["rare"] },
		`{ name = "rare" }`:                   func(n map[string]bool) bool { return n["rare"] },
		`{ name = "rare" } && { name = "b" }`: func(n map[string]bool) bool { return n["rare"] && n["b"] },
	}
	joined := 0
	for seed := range uint64(200) {
		for text, matches := range queries {
			rng := rand.New(rand.NewPCG(seed, 1))
			s := scatter(t, rng)
			o, limit := s.randomOptions(rng)
			q, err := traceql.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			o.Candidates, err = dedup.NewCandidates(q.Pipeline)
			if err != nil {
				t.Fatal(err)
			}
			units, err := dedup.CheckedUnits(t.Context(), s.sources, o, limit, func(id trace.ID) bool {
				return matches(s.named[id])
			})
			if err != nil {
				t.Fatalf("seed %d, %s, limit %d, %+v: %v", seed, text, limit, o, err)
			}
			if slices.ContainsFunc(units, func(u *dedup.Unit) bool { return u.Source != "memory" }) {
				joined++
			}
		}
	}
	if joined < 100 {
		t.Errorf("%d divisions have joined traces, want at least 100", joined)
	}
}
