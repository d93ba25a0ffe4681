package dedup_test

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// successiveBlocks returns blocks that each have the traces of a minute. Every tenth trace ends in the next block.
// stray may return a span for any other block, given the root of a trace.
func successiveBlocks(
	t testing.TB, rng *rand.Rand, blocks, traces int, stray func(root trace.Span) *trace.Span,
) (out []*watched) {
	t.Helper()
	parts := make([]trace.Builder, blocks)
	for i := range parts {
		parts[i].SetResource(&trace.Group{})
		parts[i].SetScope(&trace.Group{})
	}
	for i := range parts {
		for n := range traces {
			start := uint64(1+i)*60e9 + uint64(n)*1000
			root := trace.Span{SpanID: trace.SpanID{1}, Kind: trace.SpanKindClient, Start: start, End: start + 61e9}
			binary.BigEndian.PutUint64(root.TraceID[:], rng.Uint64())
			parts[i].AddSpan(&root)
			if n%10 == 0 && i+1 < blocks {
				child := trace.Span{TraceID: root.TraceID, SpanID: trace.SpanID{2}, ParentID: root.SpanID}
				child.Start, child.End = start+60e9, start+61e9
				parts[i+1].AddSpan(&child)
			}
			if s := stray(root); s != nil {
				parts[rng.IntN(blocks)].AddSpan(s)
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
		out = append(out, &watched{recalling: recalling{m, map[string]any{}}})
	}
	return out
}

func noStray(trace.Span) *trace.Span { return nil }

func sourcesOf(blocks []*watched) (sources []columnar.Source) {
	for _, b := range blocks {
		sources = append(sources, b)
	}
	return sources
}

// dashboardOptions are the options of a count of all spans, and of a count of the roots.
var dashboardOptions = []dedup.Options{{}, {JoinTraces: true, OnlyRoots: true, SkipsChildren: true}}

func TestAMovingRangeComparesOnlyTheNewBlock(t *testing.T) {
	const window = 8
	for _, o := range dashboardOptions {
		blocks := successiveBlocks(t, rand.New(rand.NewPCG(1, 0)), 20, 30, noStray)
		readBlocks := func(from, to int) (read []int) {
			if _, err := dedup.Units(t.Context(), sourcesOf(blocks[from:to]), o); err != nil {
				t.Fatal(err)
			}
			for i, b := range blocks {
				if b.reads > 0 {
					read = append(read, i)
				}
				b.reads = 0
			}
			return read
		}
		readBlocks(0, window)
		for last := window; last < len(blocks); last++ {
			if got, want := readBlocks(last-window, last+1), []int{last - 1, last}; !slices.Equal(got, want) {
				t.Fatalf("%+v: block %d enters: got reads of the span IDs of %v, want %v", o, last, got, want)
			}
			if got := readBlocks(last-window+1, last+1); got != nil {
				t.Fatalf("%+v: block %d leaves: got reads of the span IDs of %v, want none", o, last-window, got)
			}
		}
	}
}

// Most blocks have no copies, so that later groups rely on earlier comparisons.
func TestChangingGroupsKeepTheInvariants(t *testing.T) {
	for seed := range testsize.Of(uint64(300)) {
		rng := rand.New(rand.NewPCG(seed, 2))
		blocks := successiveBlocks(t, rng, 7, 6, func(root trace.Span) *trace.Span {
			switch rng.IntN(40) {
			case 0, 1, 2:
				return &root
			case 3: // its server side, as in Zipkin
				root.Kind, root.Start = trace.SpanKindServer, root.Start+1
				return &root
			}
			return nil
		})
		for query := range 30 {
			var sources []columnar.Source
			for _, i := range rng.Perm(len(blocks))[:2+rng.IntN(len(blocks)-1)] {
				var source columnar.Source = blocks[i]
				if rng.IntN(10) == 0 {
					source = blocks[i].Memory // as a head
				}
				sources = append(sources, source)
			}
			if rng.IntN(5) == 0 {
				sources = append(sources, sources[0])
			}
			o := dashboardOptions[rng.IntN(2)]
			o.NoRootTest = o.JoinTraces && rng.IntN(3) == 0
			if rng.IntN(3) == 0 {
				o.Tokens = []ring.TokenRange{{First: 0, Last: 1 << 31}}
			}
			if _, err := dedup.CheckedUnits(t.Context(), sources, o, 0, func(trace.ID) bool { return true }); err != nil {
				t.Fatalf("seed %d, query %d, %+v: %v", seed, query, o, err)
			}
		}
	}
}

// BenchmarkDashboard divides 40 blocks and a head for a third of the tokens, while the range stays or moves by a block.
func BenchmarkDashboard(b *testing.B) {
	const window, moves = 40, 10
	blocks := successiveBlocks(b, rand.New(rand.NewPCG(1, 0)), window+moves+1, 10_000, noStray)
	for kind, o := range append(slices.Clone(dashboardOptions), dedup.Options{JoinTraces: true}) {
		o.Tokens = []ring.TokenRange{{First: 0, Last: 1 << 32 / 3}}
		divide := func(b *testing.B, from int) {
			sources := append(sourcesOf(blocks[from:from+window]), blocks[from+window].Memory)
			if _, err := dedup.Units(b.Context(), sources, o); err != nil {
				b.Fatal(err)
			}
		}
		for step, name := range []string{"stays", "moves"} {
			b.Run([]string{"spans", "roots", "traces"}[kind]+"/"+name, func(b *testing.B) {
				for i := 0; b.Loop(); i++ {
					if i%moves == 0 {
						b.StopTimer()
						for _, block := range blocks {
							clear(block.known)
						}
						divide(b, 0)
						b.StartTimer()
					}
					divide(b, step*(1+i%moves))
				}
			})
		}
	}
}
