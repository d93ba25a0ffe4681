package query_test

import (
	"fmt"
	"math/rand"
	"reflect"
	"testing"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/metrics"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/traceql"
	"github.com/ringctl/ringctl/internal/testsize"
)

// TestCompareAgainstReference compares the attributes, values and counts of compare() with the slow evaluator.
func TestCompareAgainstReference(t *testing.T) {
	whole, cut := 0, 0
	for seed := range testsize.Of(int64(15)) {
		r := rand.New(rand.NewSource(seed))
		otlp := querytest.Random(seed, 30)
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
