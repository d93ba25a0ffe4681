package frontend

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// arrivals is a cluster with real blocks and heads, in which the arrival of a span decides where it lies, whatever its
// times are. Most spans arrive when they end, and the others at any time. One frontend serves all queries, so that
// they use what earlier ones have learned.
type arrivals struct {
	*scattered
	t      *testing.T
	r      *rand.Rand
	f      *Frontend
	bucket catalogtest.Bucket
	line   timeline
	sent   [][]byte

	allOnTime       bool
	resource, scope trace.Group
}

const arrivalPeriod, arrivalPeriods = recentAge / 2, 28

func newArrivals(t *testing.T, r *rand.Rand) *arrivals {
	s := &scattered{queriers: 1 + r.Intn(3), stored: map[string]columnar.Source{}, cached: r.Intn(3) == 0}
	a := &arrivals{scattered: s, t: t, r: r, f: s.frontend(), allOnTime: r.Intn(2) == 0}
	a.f.batches.perResponse = []int{tracesPerResponse, 5}[r.Intn(2)]
	return a
}

// send stores spans in the heads, and in new blocks.
func (a *arrivals) send(otlp [][]byte) {
	a.line.blocks, a.sent = map[int]*trace.Builder{}, append(a.sent, otlp...)
	for _, m := range otlp {
		if err := trace.Walk(m, a); err != nil {
			a.t.Fatal(err)
		}
	}
	for n := 1; n <= arrivalPeriods; n++ {
		if spans := a.line.blocks[n]; spans != nil {
			a.upload(time.Unix(0, querytest.Epoch).Add(-time.Duration(n)*arrivalPeriod), spans.Append(nil))
		}
	}
	a.line.fillHeads(a.t, a.scattered)
}

func (a *arrivals) upload(received time.Time, otlp []byte) {
	m := catalogtest.UploadOTLP(a.t, &a.bucket, "t", received, otlp)
	b, err := block.Open(a.t.Context(), &a.bucket, "t", m.ID, block.OpenOptions{Cache: block.NewCache(1 << 24)})
	if err != nil {
		a.t.Fatal(err)
	}
	m.Received = received
	a.stored[m.ID], a.metas = b, append(a.metas, m)
	if a.r.Intn(2) == 0 {
		a.stored[m.ID] = withoutContents{b}
	}
}

func (a *arrivals) Resource(g *trace.Group) error {
	a.resource = *g
	return nil
}

func (a *arrivals) Scope(g *trace.Group) error {
	a.scope = *g
	return nil
}

func (a *arrivals) Span(raw []byte) error {
	var s trace.Span
	if err := trace.DecodeSpan(raw, &s); err != nil {
		return err
	}
	period := min(max(int((querytest.Epoch-int64(s.End))/int64(arrivalPeriod)), 0), arrivalPeriods)
	if !a.allOnTime && a.r.Intn(12) == 0 {
		period = a.r.Intn(arrivalPeriods)
	}
	owner := int(trace.Token("", s.TraceID) / (tokensOf(0).Last + 1))
	for _, n := range slices.Compact([]int{period, max(period-a.r.Intn(6)/5, 0)}) { // some have a copy in the next block
		places := []*trace.Builder{&a.line.heads[owner], &a.line.heads[(owner+1)%replicas]}
		if n > 0 {
			if a.line.blocks[n] == nil {
				a.line.blocks[n] = new(trace.Builder)
			}
			places = []*trace.Builder{a.line.blocks[n]}
		}
		for _, b := range places {
			b.SetResource(&a.resource)
			b.SetScope(&a.scope)
			b.AddSpan(&s)
		}
	}
	return nil
}

// withoutContents hides the hashes of the spans of a block, as a merge drops them.
type withoutContents struct{ columnar.Source }

func (w withoutContents) Segments() (out []columnar.Segment) {
	for _, s := range w.Source.Segments() {
		out = append(out, segmentWithoutContents{s})
	}
	return out
}

type segmentWithoutContents struct{ columnar.Segment }

func (s segmentWithoutContents) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	if scope == columnar.ScopeIntrinsic && key == columnar.KeyContent {
		return dst
	}
	return s.Segment.Columns(dst, scope, key)
}

// query runs a request as a client's, and fails if the result is partial.
func (a *arrivals) query(req query.Request, w timeRange) *query.Response {
	a.t.Helper()
	got, err := (&session{f: a.f, ctx: a.t.Context()}).runNewestFirst(req, w)
	if err != nil {
		a.t.Fatalf("%s: %v", textOf(&req), err)
	}
	if len(got.Gaps()) > 0 {
		a.t.Fatalf("%s: got the gaps %v, want none", textOf(&req), got.Gaps())
	}
	return got.Response
}

// inOnePlace evaluates a request on one segment with all spans. It returns nil if the query is not supported.
func (a *arrivals) inOnePlace(req query.Request) *query.Response {
	var all querytest.MemoryBuilder
	for _, m := range a.sent {
		if err := trace.Walk(m, &all); err != nil {
			a.t.Fatal(err)
		}
	}
	r, _ := executor.NewQuery(&req, nil, []columnar.Source{built(a.t, &all)}).Run(a.t.Context(), 1)
	return r
}

func (a *arrivals) expect(what, got, want string) {
	a.t.Helper()
	only := func(text, other string) []string {
		others := strings.Split(other, "\n")
		return slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return slices.Contains(others, line) })
	}
	if got != want {
		a.t.Fatalf("%s with %d queriers: got the lines %q, want %q", what, a.queriers, only(got, want), only(want, got))
	}
}

// traceLines describes the roots, times and services of the traces that a search has found.
func traceLines(r *search.Result) string {
	var lines []string
	for _, t := range r.Traces {
		line := fmt.Sprint(t.ID, " ", t.RootService, " ", t.RootName, " ", t.Start, t.End)
		for _, s := range t.Services {
			line += fmt.Sprint(" ", s.Name, s.Spans, s.Errors)
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func (a *arrivals) checkSearch(reference *querytest.Reference, text string) {
	req := query.Request{Search: &search.Request{Query: text, Limit: 10000}}
	whole := a.inOnePlace(req)
	if whole == nil {
		return
	}
	want, err := reference.Search(parsed(a.t, text))
	if err != nil {
		a.t.Fatal(err)
	}
	got := a.query(req, timeRange{}).Search
	a.expect(text, querytest.Canonical(got), want)
	a.expect(text, foundText(got)+traceLines(got), foundText(whole.Search)+traceLines(whole.Search))
}

func (a *arrivals) checkMetrics(text string) {
	if strings.Contains(text, "sum_") || strings.Contains(text, "avg_") { // sums of floats depend on the order
		return
	}
	const day = int64(24 * time.Hour)
	w := timeRange{(querytest.Epoch - int64(querytest.UnusualRange)) / day * day, (querytest.Epoch/day + 2) * day}
	req := query.Request{Metrics: &metrics.Request{Query: text, Start: w.start, End: w.end, Step: day}}
	a.expect(text, wholeResult(a.t, &req, a.query(req, w)), wholeResult(a.t, &req, a.inOnePlace(req)))
}

func (a *arrivals) checkValues(reference *querytest.Reference, tag, filter string, w timeRange) {
	attr, err := traceql.ParseAttr(tag)
	if err != nil {
		a.t.Fatal(err)
	}
	want, err := reference.Within(w.start, w.end).TagValues(parsed(a.t, filter), attr)
	if err != nil {
		a.t.Fatal(err)
	}
	req := query.Request{TagValues: &tags.ValuesRequest{Tag: tag, Query: filter, Start: w.start, End: w.end}}
	var got []string
	for _, v := range a.query(req, w).TagValues.Values {
		got = append(got, v.Type.String()+" "+v.Text())
	}
	slices.Sort(got)
	a.expect(fmt.Sprint(tag, " of ", filter, " in ", w), strings.Join(got, "\n"), strings.Join(want, "\n"))
}

func parsed(t *testing.T, text string) *traceql.Query {
	t.Helper()
	q, err := traceql.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return q
}

// Spans arrive in three waves, and each trace gets some of every wave. So new recent spans meet blocks that earlier
// queries have checked, and new blocks meet recent spans that they have checked.
func TestUnusualTracesAgainstReference(t *testing.T) {
	testsize.NotShort(t)
	for seed := range int64(2 + testsize.Of(8)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewSource(seed))
			a, all := newArrivals(t, r), querytest.Unusual(seed, 30)
			for wave := range uint32(3) {
				var some [][]byte
				for _, otlp := range all {
					part, err := trace.Share{Index: wave, Of: 3}.Select(otlp)
					if err != nil {
						t.Fatal(err)
					}
					some = append(some, part)
				}
				a.send(some)
				reference, err := querytest.NewReference(a.sent)
				if err != nil {
					t.Fatal(err)
				}
				for _, text := range []string{"{ }", "{ } | count() = 1", "{ nestedSetParent < 0 }", querytest.RandomQuery(r)} {
					a.checkSearch(reference, text)
				}
				a.checkSearch(reference, querytest.RandomQuery(r))
				a.checkMetrics("{ nestedSetParent < 0 } | count_over_time() by (name, rootName)")
				a.checkMetrics(querytest.RandomMetrics(r))
				a.checkValues(reference, "duration", "{ nestedSetParent < 0 }", timeRange{})
				a.checkValues(reference, "duration", `{ name = "shared" && nestedSetParent < 0 }`, timeRange{})
				a.checkValues(reference, "rootName", "{ }", timeRange{})
				for _, reach := range []time.Duration{10 * time.Hour, querytest.UnusualRange} {
					start := querytest.Epoch - r.Int63n(int64(reach))
					a.checkValues(reference, "duration", "{ }", timeRange{start, start + r.Int63n(int64(time.Hour))})
				}
			}
		})
	}
}

func TestRecentTracesAreLookedUpOnce(t *testing.T) {
	s := ordinaryTraces(600, 2).cluster(t, 3)
	var traces atomic.Int64
	s.beforeJob = func(job *query.Job) { traces.Add(int64(len(job.Locate))) }
	f, req := s.frontend(), countOverTwoDays(`{ name = "op 1" } ~ { name = "op 2" }`)
	for _, wantLookups := range []bool{true, false} {
		if _, err := (&session{f: f, ctx: t.Context()}).runTenant(req, timeRange{}); err != nil {
			t.Fatal(err)
		}
		if got := traces.Swap(0); (got > 0) != wantLookups {
			t.Errorf("got lookups of %d traces, want some: %t", got, wantLookups)
		}
	}
}
