package search_test

import (
	"math/rand"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// scattered stores each span in some of several places, at least in one.
type scattered struct {
	r      *rand.Rand
	places [3]querytest.MemoryBuilder
	all    querytest.MemoryBuilder
}

func (d *scattered) each(f func(*querytest.MemoryBuilder) error) error {
	for i := range d.places {
		if err := f(&d.places[i]); err != nil {
			return err
		}
	}
	return f(&d.all)
}

// Resource implements trace.Visitor.
func (d *scattered) Resource(g *trace.Group) error {
	return d.each(func(b *querytest.MemoryBuilder) error { return b.Resource(g) })
}

// Scope implements trace.Visitor.
func (d *scattered) Scope(g *trace.Group) error {
	return d.each(func(b *querytest.MemoryBuilder) error { return b.Scope(g) })
}

// Span implements trace.Visitor.
func (d *scattered) Span(raw []byte) error {
	places := 1 + d.r.Intn(7)
	for i := range d.places {
		if places>>i&1 == 1 {
			if err := d.places[i].Span(raw); err != nil {
				return err
			}
		}
	}
	return d.all.Span(raw)
}

// TestCopiesOfSpansCountOnce merges the results of places that have some spans of a trace in common. The counts must be those of
// one place with all spans.
func TestCopiesOfSpansCountOnce(t *testing.T) {
	for seed := range int64(20) {
		d := &scattered{r: rand.New(rand.NewSource(seed))}
		for _, otlp := range querytest.Random(seed, 30) {
			if err := trace.Walk(otlp, d); err != nil {
				t.Fatal(err)
			}
		}
		for _, text := range []string{"{ }", "{ status = error }", "{ .a != nil }", "{ } | by(name)"} {
			req := search.Request{Query: text, Limit: 1000, SpansPerSet: 1, SpanKeys: true}
			run := func(b *querytest.MemoryBuilder) *search.Result {
				source, err := b.Build()
				if err != nil {
					t.Fatal(err)
				}
				res, err := querytest.RunSearch(t.Context(), []columnar.Source{source}, req)
				if err != nil {
					t.Fatal(err)
				}
				return res
			}
			got := &search.Result{}
			for i := range d.places {
				got.Merge(run(&d.places[i]), req.Limit, req.SpansPerSet)
			}
			want := run(&d.all)
			if len(got.Traces) != len(want.Traces) {
				t.Fatalf("seed %d: %s: %d traces, want %d", seed, text, len(got.Traces), len(want.Traces))
			}
			for _, w := range want.Traces {
				g := got.Traces[slices.IndexFunc(got.Traces, func(g search.Trace) bool { return g.ID == w.ID })]
				if matched(g) != matched(w) || len(g.Sets) != len(w.Sets) {
					t.Errorf("seed %d: %s: trace %s: %d spans in %d sets, want %d in %d", seed, text, w.ID, matched(g), len(g.Sets), matched(w), len(w.Sets))
				}
				for i, s := range w.Services {
					if text != "{ }" { // places without a match leave out their spans
						break
					}
					if g := g.Services[i]; g.Name != s.Name || g.Spans != s.Spans || g.Errors != s.Errors {
						t.Errorf("seed %d: %s: trace %s: %s has %d spans and %d errors, want %d and %d", seed, text, w.ID, s.Name, g.Spans, g.Errors, s.Spans, s.Errors)
					}
				}
			}
		}
	}
}

func matched(t search.Trace) (n int) {
	for _, s := range t.Sets {
		n += s.Matched
	}
	return n
}
