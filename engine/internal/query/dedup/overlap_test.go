package dedup_test

import (
	"bytes"
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// recalling is a source of one segment that keeps results, as a row group does.
type recalling struct {
	*querytest.Memory
	known map[string]any
}

func (r *recalling) Segments() []columnar.Segment            { return []columnar.Segment{r} }
func (r *recalling) Remember(key string, value any, _ int64) { r.known[key] = value }
func (r *recalling) Recall(key string) any                   { return r.known[key] }

// sentSpan identifies a span of sendToSources.
type sentSpan struct {
	trace trace.ID
	id    trace.SpanID
	kind  trace.SpanKind
	name  string
}

// sendToSources gives each of some random spans to one of 20 sources. Many are copies, or share only their id.
func sendToSources(t *testing.T, rng *rand.Rand, spans int) (sources []*recalling, sent [][]sentSpan) {
	t.Helper()
	for range 20 {
		var otlp trace.Builder
		otlp.SetResource(&trace.Group{})
		otlp.SetScope(&trace.Group{})
		var list []sentSpan
		for range spans / 20 {
			x := sentSpan{id: trace.SpanID{byte(1 + rng.IntN(20))}, name: []string{"a", "b"}[rng.IntN(2)]}
			x.kind = trace.SpanKindServer + trace.SpanKind(rng.IntN(2))
			binary.BigEndian.PutUint32(x.trace[:], uint32(1+rng.IntN(spans/40)))
			otlp.AddSpan(&trace.Span{TraceID: x.trace, SpanID: x.id, Kind: x.kind, Name: []byte(x.name), Start: 1, End: 2})
			list = append(list, x)
		}
		var b querytest.MemoryBuilder
		if err := trace.Walk(otlp.Append(nil), &b); err != nil {
			t.Fatal(err)
		}
		m, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		sources, sent = append(sources, &recalling{m, map[string]any{}}), append(sent, list)
	}
	return sources, sent
}

// countSpans returns how often each span counts in the units.
func countSpans(t *testing.T, units []*dedup.Unit) map[sentSpan]int {
	t.Helper()
	counts := map[sentSpan]int{}
	var scan eval.Scan
	defer scan.End()
	for _, u := range units {
		seg, err := u.Segment(t.Context())
		if err == nil {
			err = u.Begin(t.Context(), &scan)
		}
		if err == nil {
			err = seg.Spans(t.Context(), scan.Rows().Append(nil), func(r columnar.RawSpan) error {
				var s trace.Span
				err := trace.DecodeSpan(r.Span, &s)
				counts[sentSpan{s.TraceID, s.SpanID, s.Kind, string(s.Name)}]++
				return err
			})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return counts
}

// The identities of all spans together would take 960 kB. Each second query hides some rows, so that it must
// not recall the copies that the query before has found.
func TestSplitTracesCountOnceInLittleMemory(t *testing.T) {
	segments, sent := sendToSources(t, rand.New(rand.NewPCG(1, 2)), 40_000)
	for query := range 4 {
		var sources []columnar.Source
		want := map[sentSpan]int{}
		for i, s := range segments {
			sources = append(sources, s)
			visible := sent[i]
			if i == 0 && query%2 == 1 {
				ids := []trace.ID{visible[0].trace, visible[1].trace}
				slices.SortFunc(ids, func(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) })
				rows, err := columnar.RowsOfTraces(t.Context(), s, ids)
				if err != nil {
					t.Fatal(err)
				}
				sources[i] = dedup.WithHidden(s, columnar.Hidden{s: rows})
				visible = slices.DeleteFunc(slices.Clone(visible), func(x sentSpan) bool { return slices.Contains(ids, x.trace) })
			}
			for _, x := range visible {
				want[x] = 1
			}
		}
		ctx := budget.NewContext(t.Context(), (*budget.Budget)(nil).Query(512<<10, "key"))
		units, err := dedup.Units(ctx, sources, dedup.Options{JoinTraces: query >= 2})
		if err != nil {
			t.Fatalf("query %d: %v", query, err)
		}
		if got := countSpans(t, units); !maps.Equal(got, want) {
			t.Errorf("query %d: got %d different spans, want %d, each once", query, len(got), len(want))
		}
	}
}
