package query_test

import (
	"fmt"
	"math/rand"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// memory returns one segment with the spans of OTLP messages.
func memory(t testing.TB, otlp ...[]byte) *querytest.Memory {
	t.Helper()
	var b querytest.MemoryBuilder
	for _, m := range otlp {
		if err := trace.Walk(m, &b); err != nil {
			t.Fatal(err)
		}
	}
	m, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// spread distributes the messages, and copies of some spans, to several sources with different encodings.
func spread(t testing.TB, r *rand.Rand, otlp [][]byte) []columnar.Source {
	t.Helper()
	n := 1 + r.Intn(3)
	builders := make([]querytest.MemoryBuilder, n)
	for _, m := range otlp {
		d := &dealer{r: r, builders: builders, all: r.Intn(3) == 0}
		if err := trace.Walk(m, d); err != nil {
			t.Fatal(err)
		}
	}
	var sources []columnar.Source
	for i := range builders {
		m, err := builders[i].Build()
		if err != nil {
			t.Fatal(err)
		}
		v, err := querytest.Vary(m, r.Int63())
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, v.(columnar.Source))
	}
	return sources
}

// dealer passes every span to one or several builders.
type dealer struct {
	r        *rand.Rand
	builders []querytest.MemoryBuilder
	home     int
	all      bool // copies of all spans, like replicas
}

func (d *dealer) Resource(g *trace.Group) error {
	d.home = d.r.Intn(len(d.builders))
	for i := range d.builders {
		if err := d.builders[i].Resource(g); err != nil {
			return err
		}
	}
	return nil
}

func (d *dealer) Scope(g *trace.Group) error {
	for i := range d.builders {
		if err := d.builders[i].Scope(g); err != nil {
			return err
		}
	}
	return nil
}

func (d *dealer) Span(raw []byte) error {
	for i := range d.builders {
		if i == d.home || d.all || d.r.Intn(5) == 0 {
			if err := d.builders[i].Span(raw); err != nil {
				return err
			}
		}
	}
	return nil
}

// searchUnits runs the units of a search one by one. With rare, the traces that can be in the result are found first,
// however many they are.
func searchUnits(t *testing.T, sources []columnar.Source, req search.Request, rare bool) (*search.Result, error) {
	t.Helper()
	q, err := traceql.Parse(req.Query)
	if err != nil {
		return nil, err
	}
	p, err := search.Prepare(req)
	if err != nil {
		return nil, err
	}
	c, err := dedup.NewCandidates(q.Pipeline)
	if err != nil {
		return nil, err
	}
	o := dedup.Options{
		Tenant: req.Tenant, Tokens: req.Tokens, IDs: req.IDs, RecentBlockTokens: req.RecentBlockTokens, Start: req.Start, End: req.End,
		JoinTraces: true, Candidates: c, RareShare: dedup.RareShare,
	}
	if rare {
		o.RareShare = 1
	}
	units, err := dedup.Units(t.Context(), sources, o)
	if err != nil {
		return nil, err
	}
	res := &search.Result{}
	for _, u := range units {
		part, err := p.Run(t.Context(), u)
		if err != nil {
			return nil, err
		}
		p.Merge(res, part)
	}
	return res, nil
}

// TestSearchAgainstReference compares random queries over random traces with the slow evaluator.
func TestSearchAgainstReference(t *testing.T) {
	hits, unsupported := 0, 0
	for seed := range testsize.Of(int64(25)) {
		r := rand.New(rand.NewSource(seed))
		otlp := querytest.Traces(seed, 30)
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		sources := spread(t, r, otlp)
		for i := range 50 {
			text := querytest.RandomQuery(r)
			if i >= 40 {
				text = onEvents.Replace(text)
			}
			q, err := traceql.Parse(text)
			if err != nil {
				continue
			}
			want, err := reference.Search(q)
			if err != nil {
				t.Fatal(err)
			}
			res, err := searchUnits(t, sources, search.Request{Query: text, Limit: 10000}, r.Intn(2) == 0)
			if _, ok := err.(*eval.UnsupportedError); ok {
				unsupported++
				continue
			}
			if err != nil {
				t.Fatalf("seed %d: %s: %v", seed, text, err)
			}
			if len(res.Partial) > 0 {
				t.Fatalf("seed %d: %s: %v", seed, text, res.Partial)
			}
			if got := querytest.Canonical(res); got != want {
				t.Fatalf("seed %d, %d sources: %s\nwant\n%s\ngot\n%s", seed, len(sources), text, want, got)
			}
			if want != "" {
				hits++
			}
		}
	}
	if hits < testsize.Of(300) || unsupported > testsize.Of(1000) {
		t.Errorf("%d queries with an answer, %d unsupported", hits, unsupported)
	}
}

// A search with a limit returns as many traces as there are, up to the limit, and each of them as a search without a limit
// does.
func TestLimitedSearch(t *testing.T) {
	limited := 0
	for seed := range testsize.Of(int64(20)) {
		r := rand.New(rand.NewSource(seed))
		sources := spread(t, r, querytest.Traces(seed, 60))
		for range 30 {
			req := search.Request{Query: querytest.RandomQuery(r), Limit: 10_000}
			all, err := querytest.RunSearch(t.Context(), sources, req)
			if err != nil {
				continue
			}
			want := map[string]bool{}
			for _, x := range all.Traces {
				want[fmt.Sprintf("%+v", x)] = true
			}
			req.Limit = 1 + r.Intn(12)
			got, err := querytest.RunSearch(t.Context(), sources, req)
			if err != nil || len(got.Traces) != min(req.Limit, len(all.Traces)) {
				t.Fatalf("seed %d: %s, limit %d: %d of %d traces, %v", seed, req.Query, req.Limit, len(got.Traces), len(all.Traces), err)
			}
			for _, x := range got.Traces {
				if !want[fmt.Sprintf("%+v", x)] {
					t.Fatalf("seed %d: %s, limit %d:\n got %+v\nall %+v", seed, req.Query, req.Limit, x, all.Traces)
				}
			}
			if len(all.Traces) > req.Limit {
				limited++
			}
		}
	}
	if limited < testsize.Of(200) {
		t.Errorf("only %d searches were limited", limited)
	}
}
