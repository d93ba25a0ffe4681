package query_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand"
	"reflect"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

func find(t *testing.T, sources []columnar.Source, req search.Request) *search.Result {
	t.Helper()
	res, err := querytest.RunSearch(t.Context(), sources, req)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

func traceIDs(r *search.Result) string {
	var out []string
	for i := range r.Traces {
		out = append(out, strings.TrimLeft(r.Traces[i].ID.String(), "0"))
	}
	return strings.Join(out, " ")
}

func TestNewestTracesFirst(t *testing.T) {
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	if got := traceIDs(find(t, src, search.Request{Query: "{ }"})); got != "5 4 3 2 1" {
		t.Errorf("all: %s", got)
	}
	if got := traceIDs(find(t, src, search.Request{Query: "{ }", Limit: 2})); got != "5 4" {
		t.Errorf("two: %s", got)
	}
	if got := traceIDs(find(t, src, search.Request{Query: "{ kind = server } with (most_recent = true)", Limit: 2})); got != "4 2" {
		t.Errorf("two with a server: %s", got)
	}
}

func TestWindow(t *testing.T) {
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	at := func(ms int64) int64 { return querytest.Epoch + ms*1e6 }
	for _, c := range []struct {
		from, to int64
		want     string
	}{{0, 50, "1"}, {100, 1000, "2 1"}, {101, 999, ""}, {7500, 7600, "3"}, {9000, 10000, "4"}, {10001, 30000, "5 4"}} {
		got := traceIDs(find(t, src, search.Request{Query: "{ }", Start: at(c.from), End: at(c.to)}))
		if got != c.want {
			t.Errorf("%d to %d ms: %q, want %q", c.from, c.to, got, c.want)
		}
	}
}

func TestTraceOfAnAnswer(t *testing.T) {
	for seed := range int64(4) {
		src := spread(t, rand.New(rand.NewSource(seed)), scriptSpans(t))
		res := find(t, src, search.Request{Query: `{ status = error && duration > 500ms } | select(resource.region)`, SpansPerSet: 1})
		if len(res.Traces) != 1 {
			t.Fatalf("%d traces", len(res.Traces))
		}
		got := res.Traces[0]
		want := search.Trace{
			ID: trace.ID{15: 2}, HasRoot: true, RootService: "frontend", RootName: "POST /buy", Start: querytest.Epoch + 1e9, End: querytest.Epoch + 19e8,
			Sets: []search.SpanSet{{Matched: 2, Spans: []search.Span{{ID: trace.SpanID{7: 11}, Name: "POST /buy", Start: querytest.Epoch + 1e9, Duration: 9e8,
				Attrs: []eval.Attribute{{Key: "status", Value: trace.StringValue([]byte("error"))}, {Key: "region", Value: trace.StringValue([]byte("eu"))}}}}}},
			Services: []search.ServiceStats{{Name: "cart", Spans: 1}, {Name: "frontend", Spans: 1, Errors: 1}, {Name: "payment", Spans: 2, Errors: 1}},
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("layout %d: got\n%+v\nwant\n%+v", seed, got, want)
		}
	}
}

// Replicas whose token ranges form the whole ring return every span once.
func TestTokenRanges(t *testing.T) {
	otlp := querytest.Random(3, 40)
	all := querytest.Canonical(
		find(t, []columnar.Source{memory(t, otlp...)}, search.Request{Query: "{ } | count() > 2", Limit: 1000}))
	r := rand.New(rand.NewSource(1))
	cuts := []uint32{0, r.Uint32() / 2, 1<<31 + r.Uint32()/2}
	sum := &search.Result{}
	spans := 0.0
	for i, from := range cuts {
		last := uint32(math.MaxUint32)
		if i+1 < len(cuts) {
			last = cuts[i+1] - 1
		}
		tokens := []ring.TokenRange{{First: from, Last: last}}
		src := spread(t, r, otlp)
		sum.Merge(find(t, src, search.Request{Query: "{ } | count() > 2", Limit: 1000, Tenant: "t", Tokens: tokens}), 1000, 0)
		a, err := answer(t, src, metrics.Request{Query: "{ } | count_over_time()", Start: querytest.Epoch - 1e9, End: querytest.Epoch + 4e12, Instant: true, Tenant: "t", Tokens: tokens})
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range a.Series {
			spans += s.Values[0]
		}
	}
	if got := querytest.Canonical(sum); got != all {
		t.Errorf("got\n%s\nwant\n%s", got, all)
	}
	if want := float64(memory(t, otlp...).Info().Rows); spans != want {
		t.Errorf("%v spans counted, want %v", spans, want)
	}
}

// faulty is a segment whose reads fail.
type faulty struct{ columnar.Segment }

var errDisk = errors.New("disk on fire")

func (b faulty) Segments() []columnar.Segment { return []columnar.Segment{b} }
func (b faulty) Name() string                 { return "block 7" }
func (b faulty) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	for _, c := range b.Segment.Columns(nil, scope, key) {
		dst = append(dst, faultyColumn{c})
	}
	return dst
}

type faultyColumn struct{ columnar.Column }

func (faultyColumn) Dict(context.Context) (*columnar.Dict, error)                  { return nil, errDisk }
func (faultyColumn) Read(context.Context, columnar.Bitmap, *columnar.Vector) error { return errDisk }

func TestPartialAnswers(t *testing.T) {
	otlp := scriptSpans(t)
	src := []columnar.Source{memory(t, otlp[0]), faulty{memory(t, otlp[1])}}
	res := find(t, src, search.Request{Query: "{ kind = server }"})
	if traceIDs(res) != "1" || len(res.Partial) != 1 || !strings.Contains(res.Partial[0].Text, "block 7: ") ||
		!strings.Contains(res.Partial[0].Text, "disk on fire") {
		t.Errorf("search: %s, %q", traceIDs(res), res.Partial)
	}
	m, err := querytest.RunMetrics(t.Context(), src, metrics.Request{Query: "{ } | rate()", Start: querytest.Epoch,
		End: querytest.Epoch + 30e9})
	if err != nil || len(m.Partial) != 1 || len(m.Functions[0].Series) != 1 {
		t.Errorf("metrics: %v, %+v", err, m)
	}
}

func TestEndOfContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	if _, err := querytest.RunSearch(ctx, src, search.Request{Query: "{ .a =~ `.*x` }"}); !errors.Is(err,
		context.Canceled) {
		t.Errorf("search: %v", err)
	}
	if _, err := querytest.RunMetrics(ctx, src, metrics.Request{Query: "{ } | rate()", Start: querytest.Epoch,
		End: querytest.Epoch + 2e9}); !errors.Is(err, context.Canceled) {
		t.Errorf("metrics: %v", err)
	}
}

func TestRefusedRequests(t *testing.T) {
	var syntax *traceql.Error
	var unsupported *eval.UnsupportedError
	var limit *budget.LimitError
	if _, err := search.Prepare(search.Request{Query: "{"}); !errors.As(err, &syntax) {
		t.Error(err)
	}
	if _, err := search.Prepare(search.Request{Query: "{ } | rate()"}); !errors.As(err, &unsupported) {
		t.Error(err)
	}
	if _, err := search.Prepare(search.Request{Query: "{ }", Limit: 1 << 30}); !errors.As(err, &limit) {
		t.Error(err)
	}
	for _, r := range []metrics.Request{{Start: 2, End: 1}, {Start: 0, End: 1e15, Step: 1}, {Start: 1, End: 2, Step: -1}} {
		r.Query = "{ } | rate()"
		if _, err := metrics.Prepare(r); !errors.As(err, &limit) {
			t.Errorf("%+v: %v", r, err)
		}
	}
	if _, err := metrics.Prepare(metrics.Request{Query: "{ }", Start: 1, End: 2}); !errors.As(err, &unsupported) {
		t.Error(err)
	}
}

// A query with a group per span and step is refused.
func TestTooManySeries(t *testing.T) {
	src := []columnar.Source{memory(t, chain(20_000))}
	req := metrics.Request{Query: "{ } | count_over_time() by (span.n)", Start: querytest.Epoch, End: querytest.Epoch + 9000e9, Step: 1e9}
	var limit *budget.LimitError
	if _, err := querytest.RunMetrics(t.Context(), src, req); !errors.As(err, &limit) {
		t.Errorf("got %v", err)
	}
	req.Query, req.Step = "{ } | quantile_over_time(duration, .9) by (span.n)", 1000e9
	if _, err := querytest.RunMetrics(t.Context(), src, req); err != nil {
		t.Errorf("sparse histograms: %v", err)
	}
}

// chain returns one trace of n spans below one root, each with a distinct number.
func chain(n int) []byte {
	var b trace.Builder
	for i := range n {
		s := trace.Span{TraceID: trace.ID{1}, Name: []byte("x"), Start: uint64(querytest.Epoch) + uint64(i), End: uint64(querytest.Epoch) + uint64(2*i),
			Attrs: []trace.Attr{{Key: []byte("n"), Value: trace.IntValue(int64(i))}}}
		binary.BigEndian.PutUint64(s.SpanID[:], uint64(i+1))
		if i > 0 {
			binary.BigEndian.PutUint64(s.ParentID[:], uint64(i)) // a chain, the deepest possible tree
		}
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// Structural operators need neither quadratic time nor deep recursion for a chain of 20,000 spans.
func TestDeepTrace(t *testing.T) {
	src := []columnar.Source{memory(t, chain(20_000))}
	for text, want := range map[string]int{
		"{ .n >= 0 } >> { .n >= 0 }": 19_999, "{ .n = 0 } >> { }": 19_999, "{ } << { }": 19_999, "{ } > { .n < 100 }": 99,
		"{ } !>> { }": 1, "{ } &>> { }": 20_000, "{ parent.n = 7 }": 1, "{ span:childCount = 0 }": 1,
	} {
		res := find(t, src, search.Request{Query: text, SpansPerSet: 1})
		got := 0
		for _, tr := range res.Traces {
			got += tr.Sets[0].Matched
		}
		if got != want {
			t.Errorf("%s: %d, want %d", text, got, want)
		}
	}
}

// Every group of a trace is evaluated on its own.
func TestManyGroups(t *testing.T) {
	src := []columnar.Source{memory(t, chain(1000))}
	for text, want := range map[string]int{
		"{ } | by(.n) | { } >> { }": 0, "{ } | by(.n) | { } !>> { }": 1000, "{ } | by(.n / 10) | { } >> { } | count() = 9": 100,
		"{ } | by(.n / 10) | ({ } | count() = 10) && { }": 100,
	} {
		res := find(t, src, search.Request{Query: text, SpansPerSet: 1})
		got := 0
		for _, tr := range res.Traces {
			got += len(tr.Sets)
		}
		if got != want {
			t.Errorf("%s: %d groups, want %d", text, got, want)
		}
	}
}

func TestSteps(t *testing.T) {
	const s = int64(1e9)
	for _, c := range []struct{ seconds, want int64 }{{3600, 15 * s}, {7200, 30 * s}, {86400, 300 * s}, {60, s}, {600, 2 * s}, {30 * 86400, 10800 * s}, {120, s}} {
		if got := metrics.DefaultStep(0, c.seconds*s); got != c.want {
			t.Errorf("%d s: %d, want %d", c.seconds, got, c.want)
		}
	}
	if got := metrics.DefaultStep(0, 30*s); got != 100e6 {
		t.Errorf("30 s: %d", got)
	}
}

func TestInstant(t *testing.T) {
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	a, err := answer(t, src, metrics.Request{Query: "{ } | count_over_time() by (status)", Start: querytest.Epoch + 5, End: querytest.Epoch + 2e9, Instant: true})
	if err != nil {
		t.Fatal(err)
	}
	if got := answerText(a); got != "{status=error} 3\n{status=unset} 6" || a.Stamp(0) != querytest.Epoch+2e9 {
		t.Errorf("%s at %d", got, a.Stamp(0))
	}
}

func TestExemplars(t *testing.T) {
	for seed := range int64(3) {
		src := spread(t, rand.New(rand.NewSource(seed)), scriptSpans(t))
		a, err := answer(t, src, metrics.Request{Query: "{ status = error } | max_over_time(duration) by (resource.service.name) with (exemplars = 10)", Start: querytest.Epoch, End: querytest.Epoch + 30e9, Step: 10e9})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, s := range a.Series {
			for _, e := range s.Exemplars {
				got = append(got, fmt.Sprintf("%s %s %v", seriesText(&s), strings.TrimLeft(e.Trace.String(), "0"), e.Value))
			}
		}
		want := []string{"resource.service.name=cart 1 0.02", "resource.service.name=frontend 2 0.9", "resource.service.name=payment 2 0.7"}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("layout %d: %q", seed, got)
		}
	}
	for hint, want := range map[string]int{"": 7, " with (exemplars = 9)": 9, " with (exemplars = false)": 0, " with (exemplars = true)": metrics.MaxExemplars, " with (exemplars = 1000)": metrics.MaxExemplars} {
		a, err := answer(t, []columnar.Source{memory(t, querytest.Random(1, 60)...)}, metrics.Request{Query: "{ } | rate()" + hint, Exemplars: 7, Start: querytest.Epoch, End: querytest.Epoch + 4000e9})
		if err != nil {
			t.Fatal(err)
		}
		if n := len(a.Series[0].Exemplars); n != want {
			t.Errorf("%s: %d exemplars, want %d", hint, n, want)
		}
	}
}

func TestCompare(t *testing.T) {
	for seed := range int64(3) {
		src := spread(t, rand.New(rand.NewSource(seed)), scriptSpans(t))
		a, err := answer(t, src, metrics.Request{Query: "{ resource.service.name != `typed` } | compare({ status = error }, 2)", Start: querytest.Epoch - 5, End: querytest.Epoch + 30e9, Instant: true})
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]float64{}
		for i := range a.Series {
			got[seriesText(&a.Series[i])] = a.Series[i].Values[0]
		}
		for want, n := range map[string]float64{
			"__meta_type=selection name=charge": 1, "__meta_type=selection_total name=nil": 3, "__meta_type=baseline_total name=nil": 15,
			"__meta_type=baseline resource.service.name=cart": 5, "__meta_type=selection resource.region=us": 1, "__meta_type=baseline_total span.items=nil": 4,
			"__meta_type=baseline rootName=GET /": 5, "__meta_type=selection kind=server": 2,
		} {
			if have, ok := got[want]; have != n && !(n == 0 && !ok) {
				t.Errorf("layout %d: %s = %v, want %v", seed, want, have, n)
			}
		}
		names := 0
		for k := range got {
			if strings.HasPrefix(k, "__meta_type=baseline name=") && !strings.Contains(k, "__meta_error") {
				names++
			}
		}
		if names != 2 {
			t.Errorf("layout %d: %d names, want the 2 most frequent", seed, names)
		}
	}
}

func TestMaxSeries(t *testing.T) {
	src := []columnar.Source{memory(t, scriptSpans(t)...)}
	a, err := answer(t, src, metrics.Request{Query: "{ } | rate() by (name)", MaxSeries: 3, Start: querytest.Epoch, End: querytest.Epoch + 30e9})
	if err != nil || len(a.Series) != 3 || len(a.Partial) != 1 {
		t.Errorf("%v: %d series, %q", err, len(a.Series), a.Partial)
	}
}

func TestFindTrace(t *testing.T) {
	otlp := scriptSpans(t)
	for seed := range int64(4) {
		src := spread(t, rand.New(rand.NewSource(seed)), otlp)
		got, partial, err := search.LookUp(t.Context(), src, trace.ID{15: 2})
		if err != nil || len(partial) > 0 {
			t.Fatal(err, partial)
		}
		all := find(t, []columnar.Source{memory(t, got)}, search.Request{Query: "{ }"})
		if text := querytest.Canonical(all); text != "2: 11 12 13 14" {
			t.Errorf("layout %d: %s", seed, text)
		}
		if got, _, err := search.LookUp(t.Context(), src, trace.ID{15: 99}); err != nil || len(got) > 0 {
			t.Errorf("a trace that is not there: %d bytes, %v", len(got), err)
		}
	}
}

// Units of one plan can run concurrently.
func TestUnitsInParallel(t *testing.T) {
	r := rand.New(rand.NewSource(5))
	var src []columnar.Source
	for seed := range int64(6) {
		src = append(src, spread(t, r, querytest.Random(seed, 20))...)
	}
	req := search.Request{Query: `{ .a != nil } >> { resource.service.name =~ "c.*" } | count() > 0`, Limit: 1000}
	want := querytest.Canonical(find(t, src, req))
	p, err := search.Prepare(req)
	if err != nil {
		t.Fatal(err)
	}
	units, err := p.Units(t.Context(), src, nil)
	if err != nil {
		t.Fatal(err)
	}
	parts := make(chan *search.Result)
	for _, u := range units {
		go func() {
			part, err := p.Run(t.Context(), u)
			if err != nil {
				t.Error(err)
				part = &search.Result{}
			}
			parts <- part
		}()
	}
	sum := &search.Result{}
	for range units {
		p.Merge(sum, <-parts)
	}
	if got := querytest.Canonical(sum); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
