package querytest

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// RandomKeys generates traces whose spans have a few of many attribute keys, some rare and some frequent, with values
// of changing types. Each message is one export request.
func RandomKeys(seed int64, traces, keys int) (out [][]byte) {
	r := rand.New(rand.NewSource(seed))
	for t := range traces {
		var b trace.Builder
		b.SetResource(Service("shop"))
		b.SetScope(&trace.Group{})
		for i := range 1 + r.Intn(6) {
			s := trace.Span{Name: []byte(pick(r, "GET /", "query")), StatusCode: trace.StatusCode(r.Intn(3))}
			binary.BigEndian.PutUint64(s.TraceID[:], uint64(t)+1)
			s.SpanID[7], s.ParentID[7] = byte(i+1), byte(i)
			s.Start = uint64(Epoch) + uint64(r.Int63n(3600e9))
			s.End = s.Start
			s.Attrs = []trace.Attr{{Key: []byte("user"), Value: trace.IntValue(r.Int63n(200))}}
			first := int(math.Pow(float64(keys), r.Float64()))
			for k := range r.Intn(8) {
				s.Attrs = append(s.Attrs, trace.Attr{Key: fmt.Append(nil, "k", first+k), Value: randomValue(r)})
			}
			b.AddSpan(&s)
		}
		out = append(out, b.Append(nil))
	}
	return out
}

// Service returns a resource with a service name.
func Service(name string) *trace.Group {
	attrs := []trace.Attr{{Key: []byte(columnar.ServiceAttr), Value: trace.StringValue([]byte(name))}}
	return &trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs})}
}

// comparedValue counts the spans with one value of an attribute.
type comparedValue struct {
	text   string
	spans  float64
	byStep map[int]float64
}

// comparedAttr holds the values of an attribute in the baseline and in the selection.
type comparedAttr [2]map[any]*comparedValue

// compare counts every value of every attribute, and the spans of each side.
func (t *Reference) compare(
	m *traceql.MetricPipe, got *metrics.SeriesSet, start, end int64,
) (attrs map[string]comparedAttr, spans [2]float64, err error) {
	attrs = map[string]comparedAttr{}
	e, selection := newEvaluation(m.Pipeline), &traceql.Pipeline{Stages: []traceql.Stage{m.Selection}}
	for _, tr := range t.traces {
		all, err := e.pipeline(m.Pipeline, []set{{spans: tr.spans}})
		if err != nil {
			return nil, spans, err
		}
		selected, err := e.pipeline(selection, []set{{spans: tr.spans}})
		if err != nil {
			return nil, spans, err
		}
		for _, s := range tr.spans {
			has := func(st set) bool { return slices.Contains(st.spans, s) }
			if !slices.ContainsFunc(all, has) || s.start <= got.Start || s.start < start || s.start > end {
				continue
			}
			side := 0
			if slices.ContainsFunc(selected, has) && (m.End == 0 || (s.start >= m.Start && s.start <= m.End)) {
				side = 1
			}
			spans[side]++
			e.countValues(attrs, s, side, int((s.start-got.Start-1)/got.Step))
		}
	}
	return attrs, spans, nil
}

func (e *evaluation) countValues(attrs map[string]comparedAttr, s *span, side, step int) {
	list := []*traceql.Attr{
		{Intrinsic: traceql.Name}, {Intrinsic: traceql.Status}, {Intrinsic: traceql.StatusMessage},
		{Intrinsic: traceql.Kind}, {Intrinsic: traceql.TraceRootName}, {Intrinsic: traceql.TraceRootService},
		{Intrinsic: traceql.InstrumentationName}, {Intrinsic: traceql.InstrumentationVersion},
	}
	for scope, keys := range map[traceql.Scope]map[string]any{
		traceql.ScopeSpan: s.attrs, traceql.ScopeResource: s.res, traceql.ScopeInstrumentation: s.scope,
	} {
		for key := range keys {
			list = append(list, &traceql.Attr{Scope: scope, Name: key})
		}
	}
	for _, a := range list {
		v := e.element(a, attr(a, s))
		if v == nil {
			continue
		}
		if attrs[a.String()][0] == nil {
			attrs[a.String()] = comparedAttr{{}, {}}
		}
		values := attrs[a.String()][side]
		if values[v] == nil {
			values[v] = &comparedValue{text: Show(v), byStep: map[int]float64{}}
		}
		values[v].spans++
		values[v].byStep[step]++
	}
}

// difference is the largest difference between the sides in the share of spans with one value, or with any.
func (a comparedAttr) difference(spans [2]float64) (most float64) {
	var total [2]float64
	counts := map[any][2]float64{}
	for side, values := range a {
		for v, x := range values {
			n := counts[v]
			n[side] = x.spans
			counts[v] = n
			total[side] += x.spans
		}
	}
	for _, n := range append(slices.Collect(maps.Values(counts)), total) {
		most = max(most, math.Abs(n[0]/max(spans[0], 1)-n[1]/max(spans[1], 1)))
	}
	return most
}

// series returns the number of series of one side: the total, the values, and the mark of further ones.
func (a comparedAttr) series(side, top int) int {
	return min(len(a[side]), 1) + min(len(a[side]), top+1)
}

// CheckCompare runs a query that ends with compare(), and fails the test unless it shows the attributes that differ
// most within a limit of series, with their most frequent values and exact counts. It returns how many are left out.
func (t *Reference) CheckCompare(tb testing.TB, sources []columnar.Source, req metrics.Request, limit int) int {
	tb.Helper()
	must := func(err error) {
		tb.Helper()
		if err != nil {
			tb.Fatalf("%s: %v", req.Query, err)
		}
	}
	q, err := traceql.Parse(req.Query)
	must(err)
	plan, err := metrics.Prepare(req)
	must(err)
	result, err := RunMetrics(tb.Context(), sources, req)
	must(err)
	got, err := plan.Series(tb.Context(), result)
	must(err)
	m := q.Metric.(*traceql.MetricPipe)
	attrs, spans, err := t.compare(m, got, req.Start, req.End)
	must(err)

	groups := map[string][]metrics.Series{} // by attribute and side
	for _, s := range got.Series {
		key := s.Labels[1].Key + " " + strings.TrimSuffix(string(s.Labels[0].Value.Bytes), "_total")
		groups[key] = append(groups[key], s)
	}
	differences := map[string]float64{}
	for name, a := range attrs {
		differences[name] = a.difference(spans)
	}
	ranked := slices.SortedFunc(maps.Keys(attrs), func(a, b string) int {
		return cmp.Or(cmp.Compare(differences[b], differences[a]), cmp.Compare(a, b))
	})
	shown, series := 0, 0
	for _, name := range ranked {
		a := attrs[name]
		n := a.series(0, m.TopN) + a.series(1, m.TopN)
		if series+n > limit {
			break
		}
		shown, series = shown+1, series+n
		for side, kind := range []string{"baseline", "selection"} {
			if err := a.check(side, m.TopN, groups[name+" "+kind]); err != nil {
				tb.Fatalf("%s, limit %d: %s of the %s: %v", req.Query, limit, name, kind, err)
			}
		}
	}
	var want []string
	if shown < len(attrs) {
		want = append(want, fmt.Sprintf(
			"compare() shows the %d attributes that differ most and leaves out %d (limit: %d series)",
			shown, len(attrs)-shown, limit))
	}
	if len(got.Series) != series || !slices.Equal(gap.Texts(got.Partial), want) {
		tb.Fatalf("%s: got %d series and %q, want %d and %q", req.Query, len(got.Series), got.Partial, series, want)
	}
	return len(attrs) - shown
}

// check compares the series of one side. Of equally frequent values, any may be shown.
func (a comparedAttr) check(side, top int, got []metrics.Series) error {
	if len(got) != a.series(side, top) {
		return fmt.Errorf("got %d series, want %d", len(got), a.series(side, top))
	}
	values := slices.Collect(maps.Values(a[side]))
	slices.SortFunc(values, func(x, y *comparedValue) int { return cmp.Compare(y.spans, x.spans) })
	total := map[int]float64{}
	for _, v := range values {
		for step, n := range v.byStep {
			total[step] += n
		}
	}
	var shown, want []float64
	for _, s := range got {
		byStep, spans := map[int]float64{}, 0.0
		for step, n := range s.Values {
			if n != 0 {
				byStep[step], spans = n, spans+n
			}
		}
		text := labelText(&s.Labels[1].Value)
		same := func(v *comparedValue) bool { return v.text == text && maps.Equal(v.byStep, byStep) }
		switch {
		case len(s.Labels) > 2: // the mark
		case strings.HasSuffix(string(s.Labels[0].Value.Bytes), "_total"):
			if !maps.Equal(byStep, total) {
				return fmt.Errorf("got the total %v by step, want %v", byStep, total)
			}
		case !slices.ContainsFunc(values, same):
			return fmt.Errorf("got %v by step for %q, want the counts of such a value", byStep, text)
		default:
			shown = append(shown, spans)
		}
	}
	for _, v := range values[:min(top, len(values))] {
		want = append(want, v.spans)
	}
	slices.Sort(shown)
	slices.Reverse(shown)
	if !slices.Equal(shown, want) {
		return fmt.Errorf("got values with %v spans, want %v", shown, want)
	}
	return nil
}

// labelText formats the value of a label like Show.
func labelText(v *trace.Value) string {
	if v.Kind == trace.KindUnknown {
		return "?"
	}
	return Show(plain(v))
}
