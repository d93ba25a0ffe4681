package query_test

import (
	"fmt"
	"math/rand"
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestCompareAgainstReference compares the attributes, values and counts of compare() with the slow evaluator.
func TestCompareAgainstReference(t *testing.T) {
	whole, cut := 0, 0
	for seed := range testsize.Of(int64(15)) {
		r := rand.New(rand.NewSource(seed))
		otlp := querytest.Traces(seed, 30)
		if seed%3 == 1 {
			otlp = querytest.RandomKeys(seed, 40, 300)
		}
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		sources := spread(t, r, otlp)
		for range 12 {
			spans := []string{"", "nestedSetParent < 0", querytest.RandomFilter(r, 1)}[r.Intn(3)]
			selected := []string{"status = error", querytest.RandomFilter(r, 1)}[r.Intn(2)]
			req := metrics.Request{
				Query: fmt.Sprintf("{ %s } | compare({ %s }, %d)", spans, selected, 1+r.Intn(6)),
				Start: querytest.Epoch + 7e9, End: querytest.Epoch + 3400e9, Step: 600e9,
				MaxSeries: []int{16 + r.Intn(100), 10_000}[r.Intn(2)],
			}
			if seed%3 == 1 && r.Intn(4) == 0 { // so many steps that the first pass has no room for all series
				req.Step, req.MaxSeries = 1e9, 100
			}
			if _, err := traceql.Parse(req.Query); err != nil {
				continue
			}
			if reference.CheckCompare(t, sources, req, req.MaxSeries) > 0 {
				cut++
			} else {
				whole++
			}
		}
	}
	if want := testsize.Of(25); whole < want || cut < want {
		t.Errorf("got %d whole results and %d with attributes left out, want at least %d of each", whole, cut, want)
	}
}

// Tallies lose precision when all attributes together have very many values. The attributes that stay get it back.
func TestCompareTalliesChosenAttributesAgain(t *testing.T) {
	sources := []columnar.Source{memory(t, querytest.RandomKeys(1, 300, 100)...)}
	req := metrics.Request{
		Query: "{ } | compare({ span.user < 100 }, 3)", Start: querytest.Epoch, End: querytest.Epoch + 3600e9,
		Instant: true, MaxSeries: 10, Tally: true,
	}
	run := func(req metrics.Request) (*metrics.Result, error) {
		p, err := metrics.Prepare(req)
		if err != nil {
			return nil, err
		}
		units, err := p.Units(t.Context(), sources, nil)
		if err != nil {
			return nil, err
		}
		return p.Run(t.Context(), units[0])
	}
	series := func(shorten bool) []metrics.Series {
		p, err := metrics.Prepare(req)
		if err != nil {
			t.Fatal(err)
		}
		r, err := run(req)
		if err != nil {
			t.Fatal(err)
		}
		for _, tally := range r.Functions[0].Tallies {
			if shorten && tally.Attr == "span.user" { // one prefix, which no value has, makes it differ most
				tally.Dropped, tally.Fingerprints, tally.Counts = 1, []uint64{uint64(2 * len(tally.Side))}, []float64{1e6}
			}
		}
		if err := p.Recount(t.Context(), r, run); err != nil {
			t.Fatal(err)
		}
		return querytest.Series(t, p, r)
	}
	got := series(true)
	req.MaxSeries = 0
	var want []metrics.Series
	for _, s := range series(false) {
		if s.Labels[1].Key == "span.user" {
			want = append(want, s)
		}
	}
	if len(want) != 10 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want the 10 series %v", got, want)
	}
}

// compare() shows the first root of a trace without joining its parts.
func TestCompareRootsOfSplitTraces(t *testing.T) {
	const root, child, earlierRoot = "1 web GET 5ms+9ms\n", "orphan=1 2 db query 6ms+1ms\n", "3 cron job 1ms+1ms\n"
	const roots = "{ nestedSetParent < 0 && true } | compare({ name = \"GET\" })"
	for _, c := range []struct {
		name, query string
		parts       [2]string
		joined      bool
	}{
		{"a root and its child", roots, [2]string{root, child}, false},
		{"copies of the root", roots, [2]string{root, root + child}, false},
		{"the first root comes later", roots, [2]string{root, earlierRoot}, false},
		{"a copy of the root beside the first", roots, [2]string{root, earlierRoot + root}, false},
		{"children show their root", "{ } | compare({ name = \"GET\" })", [2]string{root, child}, false},
		{"or is no restriction", "{ nestedSetParent < 0 || true } | compare({ })", [2]string{root, child}, false},
		{"selected by children", "{ nestedSetParent < 0 } | compare({ span:childCount > 0 })", [2]string{root, child}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			var all [][]byte
			var sources []columnar.Source
			for _, part := range c.parts {
				otlp, err := querytest.ParseSpans("trace 1\n" + part)
				if err != nil {
					t.Fatal(err)
				}
				all, sources = append(all, otlp...), append(sources, memory(t, otlp...))
			}
			reference, err := querytest.NewReference(all)
			if err != nil {
				t.Fatal(err)
			}
			req := metrics.Request{Query: c.query, Start: querytest.Epoch, End: querytest.Epoch + 60e9, Step: 60e9}
			reference.CheckCompare(t, sources, req, 10_000)
			p, err := metrics.Prepare(req)
			if err != nil {
				t.Fatal(err)
			}
			units, err := p.Units(t.Context(), sources, nil)
			joined := slices.ContainsFunc(units, func(u *dedup.Unit) bool { return u.Source != sources[0].Name() })
			if err != nil || joined != c.joined {
				t.Errorf("got a joined unit: %v, %v; want %v", joined, err, c.joined)
			}
		})
	}
}
