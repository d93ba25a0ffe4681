package query_test

import (
	"fmt"
	"math/rand"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// conditionsAround returns searches whose operands are the values of a trace, so that it lies on their edges.
func conditionsAround(x *search.Trace) (texts []string) {
	for _, op := range []string{"<", "<=", "=", "!=", ">=", ">"} {
		texts = append(texts,
			fmt.Sprintf("{ trace:duration %s %dns }", op, x.End-x.Start),
			fmt.Sprintf("{ trace:duration %s %dns || kind = server }", op, x.End-x.Start),
			fmt.Sprintf("{ kind = client && rootName %s %q }", op, x.RootName),
			fmt.Sprintf("{ rootServiceName %s %q && trace:duration > 0 }", op, x.RootService),
			fmt.Sprintf("{ } | count() %s %d", op, x.Sets[0].Matched),
			fmt.Sprintf("{ status != error } | by(kind) | count() %s 2", op),
			fmt.Sprintf("{ nestedSetParent %s 0 && status != error } && { kind = client }", op),
			fmt.Sprintf("{ kind = server } &>> { } | count() %s 3", op),
		)
	}
	return texts
}

func TestConditionsOnSplitTracesAgainstReference(t *testing.T) {
	testsize.NotShort(t)
	for seed := range testsize.Of(int64(30)) {
		r, otlp := rand.New(rand.NewSource(seed)), querytest.Traces(seed, 15)
		sources := spread(t, r, otlp)
		reference, err := querytest.NewReference(otlp)
		all, failed := querytest.RunSearch(t.Context(), sources, search.Request{Query: "{ }"})
		if err != nil || failed != nil {
			t.Fatal(err, failed)
		}
		for _, text := range slices.Concat(conditionsAround(&all.Traces[0]), conditionsAround(&all.Traces[1])) {
			q, err := traceql.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			want, err := reference.Search(q)
			found, failed := searchUnits(t, sources, search.Request{Query: text, Limit: 1000}, r.Intn(2) == 0)
			if err != nil || failed != nil {
				t.Fatal(text, err, failed)
			}
			if got := querytest.Canonical(found); got != want {
				t.Fatalf("seed %d: %s: got\n%s\nwant\n%s", seed, text, got, want)
			}
		}
	}
}

func TestMetricsThatTestTheRootAgainstReference(t *testing.T) {
	for seed := range testsize.Of(int64(30)) {
		otlp := querytest.Traces(seed, 15)
		sources := spread(t, rand.New(rand.NewSource(seed)), otlp)
		reference, err := querytest.NewReference(otlp)
		all, failed := querytest.RunSearch(t.Context(), sources, search.Request{Query: "{ }"})
		if err != nil || failed != nil {
			t.Fatal(err, failed)
		}
		for _, spans := range []string{
			fmt.Sprintf("rootName = %q", all.Traces[0].RootName), "rootName = name || kind = client",
			fmt.Sprintf("rootServiceName != %q && nestedSetParent < 0", all.Traces[0].RootService),
			"rootName != nil", "rootServiceName != nil && span:childCount = 1", "rootName = parent.name",
			fmt.Sprintf("trace:duration = %dns", all.Traces[0].End-all.Traces[0].Start),
			fmt.Sprintf("!(%dns < trace:duration) || rootName = name", all.Traces[1].End-all.Traces[1].Start),
			"trace:duration < 3 * duration", "!(nestedSetParent < 0) && trace:duration > duration",
		} {
			req := metrics.Request{
				Query: "{ " + spans + " } | rate() by (kind)", Start: querytest.Epoch, End: querytest.Epoch + 3600e9, Step: 600e9,
			}
			q, err := traceql.Parse(req.Query)
			got, failed := answer(t, sources, req)
			if err != nil || failed != nil {
				t.Fatal(err, failed)
			}
			pipe, _ := q.Metric.(*traceql.MetricPipe)
			want, err := reference.Metrics(pipe, got.Start, got.Step, int((req.End+req.Step-1)/req.Step-req.Start/req.Step)+1)
			if err != nil {
				t.Fatal(err)
			}
			compareSeries(t, fmt.Sprintf("seed %d: %s", seed, req.Query), pipe.Func, want, got)
		}
	}
}

func TestMetricsThatTestTheRootNeedNoJoin(t *testing.T) {
	sources := minutes(t, rand.New(rand.NewSource(1)), true)
	for spans, want := range map[string]bool{
		`{ rootServiceName = "shop" }`: false, "{ 2 * duration < trace:duration }": false, "{ rootName = parent.name }": true,
	} {
		p, err := metrics.Prepare(metrics.Request{
			Query: spans + " | rate()", Start: querytest.Epoch, End: querytest.Epoch + 3600e9,
		})
		if err != nil {
			t.Fatal(err)
		}
		units, err := p.Units(t.Context(), sources, nil)
		if got := slices.ContainsFunc(units, (*dedup.Unit).IsJoined); got != want || err != nil {
			t.Errorf("%s: got a join: %t, and the error %v; want %t", spans, got, err, want)
		}
	}
}

func TestRootsOfMatchingSpansMayLieInAnotherSegment(t *testing.T) {
	var sources []columnar.Source
	for i, name := range []string{"checkout", "pay"} {
		var b trace.Builder
		b.SetResource(querytest.Service(name))
		b.SetScope(&trace.Group{})
		b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{byte(i + 1)}, ParentID: trace.SpanID{byte(i)},
			Name: []byte(name), Start: 1, End: 2})
		sources = append(sources, memory(t, b.Append(nil)))
	}
	for _, tag := range []string{"rootName", "rootServiceName"} {
		got, err := tags.Values(t.Context(), sources, tags.ValuesRequest{Tag: tag, Query: `{ name = "pay" }`})
		if err != nil || len(got.Values) != 1 || got.Values[0].Str != "checkout" {
			t.Errorf("%s: got %+v and the error %v, want checkout", tag, got, err)
		}
	}
}

func TestTracesThatFailByTheirPartsAreNotJoined(t *testing.T) {
	sources := minutes(t, rand.New(rand.NewSource(1)), true)
	for text, want := range map[string]bool{
		"{ trace:duration > 10m }":          false,
		"{ trace:duration > 5m }":           true,
		`{ rootName = "b" }`:                false,
		`{ rootServiceName = "shop" }`:      true,
		"{ duration > 1s } | count() > 2":   false,
		"{ status = error } | count() >= 2": true,
	} {
		p, err := search.Prepare(search.Request{Query: text})
		if err != nil {
			t.Fatal(err)
		}
		units, err := p.Units(t.Context(), sources, nil)
		if got := slices.ContainsFunc(units, (*dedup.Unit).IsJoined); got != want || err != nil {
			t.Errorf("%s: got a join: %t, and the error %v; want %t", text, got, err, want)
		}
	}
}

func TestJoinedTracesListTheirKeysOnDemand(t *testing.T) {
	sources := spread(t, rand.New(rand.NewSource(1)), querytest.Random(1, 15))
	for _, lazy := range []bool{false, true} {
		units, err := dedup.Units(t.Context(), sources, dedup.Options{JoinTraces: true, LazyFields: lazy})
		if err != nil {
			t.Fatal(err)
		}
		var s eval.Scan
		if err := units[slices.IndexFunc(units, (*dedup.Unit).IsJoined)].Begin(t.Context(), &s); err != nil {
			t.Fatal(err)
		}
		if got := s.Info.ListsAllKeys(); got == lazy {
			t.Errorf("lazy %t: got a complete list at once: %t, want %t", lazy, got, !lazy)
		}
		if got := s.Fields(); len(got) == 0 || !s.Info.ListsAllKeys() {
			t.Errorf("lazy %t: got the keys %v on demand, want a complete list", lazy, got)
		}
	}
}
