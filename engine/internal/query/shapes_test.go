package query_test

import (
	"bytes"
	"encoding/binary"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/shapes"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var shapeStart = time.Unix(0, querytest.Epoch)

// These queries reach what the ten measured ones do not, in the shapes that have it.
var (
	moreSearches = []string{
		`{parent.span.message=~"Timeout.*"}`,
		`{span.message=~"(?i).*(timeout|ta ta ta).*" || event.content=~"(?i).*TA TA.*"}`,
		`{trace:duration>1s && rootServiceName="s0" && span.message!=nil}`,
		`{span.retry=true} << {status=error}`,
		`{span.team0.field3!=nil && status=error}`,
		`{event.log.sequence=23 && link.messaging.offset>50}`,
		`{span.document.ids="doc-40" && span.embedding>3.5}`,
		`{event.content=~".*ta ta.*" || statusMessage=~".*ta ta.*" || span.prompt.7.content!=nil}`,
		`{resource.process.pid<20 && resource.process.command_line=~".*:ta:.*"}`,
		`{event.token!="ta" && event:timeSinceStart>100us || span.flag.490=true && span.flag.499=true}`,
	}
	moreCounts = []string{
		`{status=error} | count_over_time() by (span.message)`,
		`{span.retry=true} | count_over_time() by (resource.service.instance.id, rootServiceName)`,
		`{status=error} | count_over_time() by (span.team0.field3, event:name, span.document.ids)`,
		`{} | count_over_time() by (span.flag.10, span.flag.490)`,
	}
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// A small load of each shape gives the results of the reference evaluator, wherever it is stored.
func TestShapesAgainstReference(t *testing.T) {
	testsize.OnlyLong(t)
	for _, shape := range shapes.All {
		t.Run(shape.Name, func(t *testing.T) {
			t.Parallel()
			spans := 6000 / shape.Divisor
			if slices.Contains([]string{"wide", "ids", "agents", "mixed"}, shape.Name) {
				spans = 2000 // the reference is slow with many keys
			}
			var otlp [][]byte
			truth := shape.Generate(spans, 1, shapeStart, func(e shapes.Export) {
				if e.Tenant == shapes.Tenant {
					otlp = append(otlp, e.Body)
				}
			})
			c := checker{truth: truth, reference: must(querytest.NewReference(otlp)), searches: map[string]string{}}
			c.trace = traceOf(t, otlp, truth.Trace)
			for place, sources := range places(t, otlp) {
				t.Run(place, func(t *testing.T) { c.check(t, sources) })
			}
		})
	}
}

// places puts exports into a head, into three blocks, and into the block that merging these gives.
func places(t *testing.T, otlp [][]byte) map[string][]columnar.Source {
	dir := t.TempDir()
	bucket := must(local.Open(dir))
	open := func(id string) *block.Block {
		return must(block.Open(t.Context(), bucket, shapes.Tenant, id, block.OpenOptions{}))
	}
	w := must(block.NewWriter(block.WriterOptions{GroupRows: 1500}))
	defer w.Close()
	out := map[string][]columnar.Source{"head": {must(recent.NewSource("head", slices.Concat(otlp...)))}}
	var inputs []*block.Block
	for part := range slices.Chunk(otlp, (len(otlp)+2)/3) {
		id := must(block.NewID())
		columns := must(recent.NewColumns(slices.Concat(part...)))
		must(w.Seal(filepath.Join(dir, shapes.Tenant, id), columns, block.SealOptions{Tenant: shapes.Tenant, ID: id}))
		inputs, out["blocks"] = append(inputs, open(id)), append(out["blocks"], open(id))
	}
	options := block.MergeOptions{Tenant: shapes.Tenant, ID: "merged", StripeBytes: 256 << 10}
	must(w.Merge(t.Context(), filepath.Join(dir, shapes.Tenant, options.ID), inputs, options))
	out["merged"] = []columnar.Source{open(options.ID)}
	return out
}

// traceOf returns the spans of a trace in the exports.
func traceOf(t *testing.T, otlp [][]byte, id trace.ID) *trace.Builder {
	var all trace.Batch
	if err := all.Reset(slices.Concat(otlp...)); err != nil {
		t.Fatal(err)
	}
	var out trace.Builder
	if err := out.AddAll(all.AppendSubset(nil, func(i int) bool { return all.TraceID(i) == id })); err != nil {
		t.Fatal(err)
	}
	return &out
}

type checker struct {
	truth     shapes.Truth
	reference *querytest.Reference
	trace     *trace.Builder
	searches  map[string]string // results of the reference
}

func (c *checker) check(t *testing.T, sources []columnar.Source) {
	for _, q := range c.truth.Queries() {
		got := 0
		switch q.Kind {
		case shapes.Search:
			got = min(c.search(t, sources, q.Text), shapes.SearchLimit)
		case shapes.Lookup:
			got = c.lookUp(t, sources)
		case shapes.Count:
			got = c.count(t, sources, q.Text)
		case shapes.Compare:
			for _, moved := range []time.Duration{0, 7 * time.Minute} { // the second run uses what the first has kept
				c.reference.CheckCompare(t, sources, request(q.Text, moved), 10_000)
			}
		case shapes.Tags:
		}
		if got != q.Want {
			t.Errorf("%s: counted %d, want %d", q.Name, got, q.Want)
		}
	}
	for _, text := range moreSearches {
		c.search(t, sources, text)
	}
	for _, text := range moreCounts {
		c.count(t, sources, text)
	}
}

func request(text string, moved time.Duration) metrics.Request {
	from := shapeStart.Add(moved)
	return metrics.Request{Query: text, Start: from.UnixNano(), End: from.Add(shapes.Window).UnixNano(),
		Step: int64(shapes.Window / 6)}
}

// search compares a search with the reference, and returns the number of traces.
func (c *checker) search(t *testing.T, sources []columnar.Source, text string) int {
	result := must(querytest.RunSearch(t.Context(), sources, search.Request{Query: text, Limit: 10_000}))
	var lines []string
	for _, found := range result.Traces {
		for _, set := range found.Sets {
			var ids []uint64
			for _, s := range set.Spans {
				ids = append(ids, binary.BigEndian.Uint64(s.ID[:]))
			}
			lines = append(lines, querytest.Line(found.ID.String(), nil, ids))
		}
	}
	slices.Sort(lines)
	if _, ok := c.searches[text]; !ok {
		c.searches[text] = must(c.reference.Search(must(traceql.Parse(text))))
	}
	if got, want := strings.Join(lines, "\n"), c.searches[text]; got != want || len(result.Partial) > 0 {
		t.Errorf("%s: got %q and\n%.500s\nwant\n%.500s", text, result.Partial, got, want)
	}
	return len(result.Traces)
}

// lookUp checks that a lookup finds only spans that were sent, and returns their number.
func (c *checker) lookUp(t *testing.T, sources []columnar.Source) int {
	otlp, gaps, err := search.LookUp(t.Context(), sources, c.truth.Trace)
	var found trace.Builder
	if err != nil || len(gaps) > 0 || found.AddAll(otlp) != nil || c.trace.AddAll(otlp) != nil {
		t.Fatalf("got %v and %v, want a trace", gaps, err)
	}
	if c.trace.Spans() != c.truth.TraceSpans { // the builder drops equal spans
		t.Errorf("got %d spans that differ from those sent, want none", c.trace.Spans()-c.truth.TraceSpans)
	}
	return found.Spans()
}

// count compares a metrics query with the reference, and returns the sum of its samples.
func (c *checker) count(t *testing.T, sources []columnar.Source, text string) (sum int) {
	req := request(text, 0)
	plan, result := must(metrics.Prepare(req)), must(querytest.RunMetrics(t.Context(), sources, req))
	got := map[string][]float64{}
	for _, s := range querytest.Series(t, plan, result) {
		var labels []string
		for _, l := range s.Labels {
			if l.Value.Kind == trace.KindBool {
				l.Value.Bytes = strconv.AppendBool(nil, l.Value.Bool())
			}
			labels = append(labels, l.Key+"="+string(l.Value.Bytes))
		}
		got[strings.Join(labels, " ")] = s.Values
		for _, v := range s.Values {
			sum += int(v)
		}
	}
	function := must(traceql.Parse(text)).Metric.(*traceql.MetricPipe)
	want := must(c.reference.Metrics(function, result.Start, result.Step, result.Steps))
	if !maps.EqualFunc(got, want, slices.Equal) || len(result.Partial) > 0 {
		t.Errorf("%s: got %q and %.40v, want %.40v", text, result.Partial, got, want)
	}
	return sum
}

func TestSameSeedGivesSameBytes(t *testing.T) {
	for _, shape := range shapes.All {
		var loads [2][]byte
		for i := range loads {
			shape.Generate(200, 5, shapeStart, func(e shapes.Export) {
				loads[i] = append(append(loads[i], e.Tenant...),
					e.Body...)
			})
		}
		if len(loads[0]) == 0 || !bytes.Equal(loads[0], loads[1]) {
			t.Errorf("%s: got loads of %d and %d bytes, want equal ones", shape.Name, len(loads[0]), len(loads[1]))
		}
	}
}
