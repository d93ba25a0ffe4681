package recent

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// scatterer deals spans to three exports, some of them to several.
type scatterer struct {
	r   *rand.Rand
	out [3]trace.Builder
}

func (d *scatterer) Resource(g *trace.Group) error {
	for i := range d.out {
		d.out[i].SetResource(g)
	}
	return nil
}

func (d *scatterer) Scope(g *trace.Group) error {
	for i := range d.out {
		d.out[i].SetScope(g)
	}
	return nil
}

func (d *scatterer) Span(raw []byte) (err error) {
	for more := true; more && err == nil; more = d.r.Intn(6) == 0 {
		_, err = d.out[d.r.Intn(len(d.out))].Add(raw)
	}
	return err
}

// splitPlaces holds the same spans whole in memory, and with their traces split over blocks and a head.
type splitPlaces struct {
	whole []columnar.Source
	split map[string][]columnar.Source
}

func newSplitPlaces(t *testing.T, r *rand.Rand, otlp [][]byte) splitPlaces {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	var memory querytest.MemoryBuilder
	d, dir := scatterer{r: r}, t.TempDir()
	must(trace.Walk(slices.Concat(otlp...), &memory))
	must(trace.Walk(slices.Concat(otlp...), &d))
	var blocks []*block.Block
	for i := range d.out {
		cols, err := NewColumns(d.out[i].Append(nil))
		must(err)
		blocks = append(blocks, sealed(t, dir, cols, block.WriterOptions{GroupRows: 40 + 50*i}))
	}
	head, err := NewSource("head", d.out[2].Append(nil))
	must(err)
	whole, err := memory.Build()
	must(err)
	return splitPlaces{[]columnar.Source{whole}, map[string][]columnar.Source{
		"blocks and a head": {blocks[0], uncached(t, dir, blocks[1]), head},
		"merged":            {mergeAll(t, dir, blocks, 150)},
	}}
}

func hourOf(text string) metrics.Request {
	return metrics.Request{Query: text, Start: querytest.Epoch + 7e9, End: querytest.Epoch + 3700e9, Step: 1200e9}
}

// check compares the results of a search or a metrics query. It reports whether the query is valid and has any.
func (p splitPlaces) check(t *testing.T, text string) bool {
	t.Helper()
	return p.compare(t, text, func(sources []columnar.Source) (any, error) {
		plan, err := metrics.Prepare(hourOf(text))
		if err != nil {
			found, err := querytest.RunSearch(t.Context(), sources, search.Request{Query: text, Limit: 1000})
			if err != nil {
				return nil, err
			}
			return found.Traces, nil
		}
		counted, err := querytest.RunMetrics(t.Context(), sources, hourOf(text))
		if err != nil {
			return nil, err
		}
		return querytest.Series(t, plan, counted), nil
	})
}

func (p splitPlaces) compare(t *testing.T, what string, run func([]columnar.Source) (any, error)) bool {
	t.Helper()
	result, err := run(p.whole)
	if err != nil {
		return false
	}
	want := fmt.Sprint(result)
	for place, sources := range p.split {
		result, err := run(sources)
		got, same := fmt.Sprint(result), 0
		for same < min(len(got), len(want)) && got[same] == want[same] {
			same++
		}
		if from := max(same-100, 0); got != want {
			t.Errorf("%s in %s: got …%.200s and the error %v, want …%.200s", what, place, got[from:], err, want[from:])
		}
	}
	return want != "[]"
}

// One field may read a column for more rows than another has read before, as rootName does with the names.
func TestEveryPairOfFields(t *testing.T) {
	testsize.OnlyLong(t)
	fields := strings.Fields(`name parent.name rootName rootServiceName resource.service.name statusMessage kind
		duration trace:duration span:childCount nestedSetParent span:parentID span.a parent.span.a .a resource.a
		parent.resource.a event:name event.a instrumentation:name`)
	forms := []string{
		"{ status != ok } | count_over_time() by (%s, %s)", "{ %s = %s } | rate()", "{ status = ok } | select(%s, %s)",
		"{ status = ok && %s != nil } | rate() by (%s)", "{ status != ok } | max_over_time(%s) by (%s)",
		"{ status != ok } | by(%s) | by(%s)",
	}
	at := newSplitPlaces(t, rand.New(rand.NewSource(1)), querytest.Random(1, 25))
	for _, form := range forms[:testsize.Pick(2, len(forms))] {
		answered := 0
		for _, x := range fields {
			for _, y := range fields {
				if at.check(t, fmt.Sprintf(form, x, y)) {
					answered++
				}
			}
		}
		if answered < 2*len(fields) {
			t.Errorf("%s: got %d queries with a result, want at least %d", form, answered, 2*len(fields))
		}
	}
}

func TestRandomQueriesOnSplitTraces(t *testing.T) {
	for seed := range testsize.Of(int64(5)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r, otlp := rand.New(rand.NewSource(seed)), querytest.Traces(seed, 40)
			at := newSplitPlaces(t, r, otlp)
			reference, err := querytest.NewReference(otlp)
			if err != nil {
				t.Fatal(err)
			}
			for range 15 {
				at.check(t, querytest.RandomQuery(r))
				// Sums of floats depend on their order.
				at.check(t, strings.NewReplacer("sum_", "min_", "avg_", "max_").Replace(querytest.RandomMetrics(r)))
				spans := "{ " + querytest.RandomFilter(r, 1) + " }"
				at.checkValues(t, spans, []string{".a", "span.rare", "name", "event.a", "resource.region"}[r.Intn(5)])
				req := hourOf(spans + " | compare({ " + querytest.RandomFilter(r, 0) + " }, 3)")
				if seed%2 == 1 { // the range and its margin must hold the whole traces
					req.Start, req.Step = querytest.Epoch-int64(querytest.UnusualRange), int64(querytest.UnusualRange)/4
				}
				if _, err := traceql.Parse(req.Query); err == nil {
					for _, sources := range at.split {
						reference.CheckCompare(t, sources, req, 10_000)
					}
				}
			}
		})
	}
}

func (p splitPlaces) checkValues(t *testing.T, spans, tag string) {
	t.Helper()
	p.compare(t, tag+" of "+spans, func(sources []columnar.Source) (any, error) {
		found, err := tags.Values(t.Context(), sources, tags.ValuesRequest{Tag: tag, Query: spans})
		if err != nil {
			return nil, err
		}
		return found.Values, nil
	})
}

func TestTagsOfWholeTracesOnSplitTraces(t *testing.T) {
	for seed := range testsize.Of(int64(5)) {
		at := newSplitPlaces(t, rand.New(rand.NewSource(seed)), querytest.Traces(seed, 40))
		at.checkValues(t, "", "trace:duration")
		for _, spans := range []string{
			"{ status = error }", "{ rootName = name }", "{ trace:duration < 2 * duration }", "{ nestedSetParent < 0 }",
			"{ kind = client } || { status = error }", "{ kind = client } >> { }", "{ } | count() > 9",
		} {
			for _, tag := range strings.Fields("rootName rootServiceName trace:duration span:childCount event.a") {
				at.checkValues(t, spans, tag)
			}
			at.compare(t, "keys of "+spans, func(sources []columnar.Source) (any, error) {
				found, err := tags.Keys(t.Context(), sources, tags.Request{Query: spans})
				if err != nil {
					t.Fatal(err)
				}
				return found.Scopes, nil
			})
		}
	}
}

// A block keeps what it has counted, but a later part of a trace changes the duration.
func TestLaterPartsChangeTheDurationOfATrace(t *testing.T) {
	var sources []columnar.Source
	dir := t.TempDir()
	var otlp [][]byte
	for i := range 3 {
		var b trace.Builder
		b.SetResource(querytest.Service("shop"))
		b.SetScope(&trace.Group{})
		start := uint64(querytest.Epoch) + uint64(10+i)*1e9
		b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{byte(i + 1)}, Start: start, End: start + 1})
		columns, err := NewColumns(b.Append(nil))
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, sealed(t, dir, columns, block.WriterOptions{}))
		otlp = append(otlp, b.Append(nil))
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		reference.CheckCompare(t, sources, hourOf("{ } | compare({ trace:duration > 2s })"), 10_000)
	}
}

func TestSpanWhoseEndOverflowsIsFoundAtItsStart(t *testing.T) {
	var b trace.Builder
	b.SetResource(querytest.Service("shop"))
	b.SetScope(&trace.Group{})
	b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18 + 1})
	b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{2}, Start: 2e18, End: 1<<63 + 5})
	columns, ofColumns := NewColumns(b.Append(nil))
	head, err := NewSource("head", b.Append(nil))
	if err != nil || ofColumns != nil {
		t.Fatal(err, ofColumns)
	}
	for _, source := range []columnar.Source{head, sealed(t, t.TempDir(), columns, block.WriterOptions{})} {
		req := search.Request{Query: "{ }", Start: 2e18 - 1, End: 2e18 + 1}
		if found, err := querytest.RunSearch(t.Context(), []columnar.Source{source}, req); err != nil ||
			len(found.Traces) != 1 {
			t.Errorf("%T: got %+v and the error %v, want one trace", source, found, err)
		}
	}
}
