package peer

import (
	"fmt"
	"math"
	"math/rand"
	"reflect"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// requests returns one request of each kind, with every field set.
func requests() map[string]*query.Request {
	id := trace.ID{1, 2, 3}
	with := func(q query.Request) *query.Request {
		q.Tenant, q.ExcludedBlocks, q.View, q.ViewTime = "team-a", []string{"b1", "b2"}, 1<<63, 1<<40
		q.MaxTraceBytes, q.MayDecline = 5_000_000, true
		q.Inputs, q.OwnBlocks = map[string][]string{"b": {"c", "d"}}, []string{"e"}
		return &q
	}
	tokens := []ring.TokenRange{{First: 0, Last: 5}, {First: 9, Last: ^uint32(0)}}
	traces := &tags.Traces{Tenant: "team-a", Tokens: tokens, RecentBlockTokens: tokens[1:],
		IDs: dedup.DivideStoredIDs(3, nil)[1]}
	return map[string]*query.Request{
		"tags of traces":   with(query.Request{Tags: &tags.Request{Traces: traces}}),
		"values of traces": with(query.Request{TagValues: &tags.ValuesRequest{Tag: "rootName", Traces: traces}}),

		"trace": with(query.Request{TraceID: &id, TraceShare: trace.Share{Index: 1, Of: 4}}),
		"search": with(query.Request{Search: &search.Request{
			Query: `{ .a = "ü" }`, Start: 1, End: 1 << 60, Limit: 7, SpansPerSet: 3, Tenant: "team-a", Tokens: tokens,
			IDs: dedup.DivideStoredIDs(3, nil)[1], SkipServices: true, SpanKeys: true,
		}}),
		"whole traces": with(query.Request{
			Search: &search.Request{Query: "{ } >> { }", Tenant: "team-a",
				RecentBlockTokens: []ring.TokenRange{}}, // none, not all
			WholeTraces: true, RecentBlocks: []string{"b3"}, BoundaryBlocks: []string{"b4", "b5"},
			Open: &query.OpenCheck{
				Within: query.Times{Start: 1, End: 2}, InBlocks: true, Report: 4, LeaveOut: true,
				Known: map[uint64][]trace.ID{7: nil, 1 << 63: {{5}}},
			},
			Locate: []trace.ID{{1}, {2}},
		}),
		"metrics": with(query.Request{Metrics: &metrics.Request{
			Query: "{} | rate()", Start: -1, End: 1<<62 + 1, Step: 15e9, Instant: true, Exemplars: 4, MaxSeries: 9, Tenant: "team-a", Tokens: tokens, RecentBlockTokens: tokens[1:],
			StopAtLimit: true,
		}}),
		"tags":   with(query.Request{Tags: &tags.Request{Scope: columnar.ScopeSpan, Query: "{}", Start: 1, End: 2, Limit: 3, MaxStale: 4, MaxBytes: 5}}),
		"values": with(query.Request{TagValues: &tags.ValuesRequest{Tag: "span.a", Query: "{}", Start: 1, End: 2, Limit: 3, MaxStale: 4, MaxBytes: 5}}),
	}
}

// response returns a response to q with every field set.
func response(q *query.Request) *query.Response {
	r := &query.Response{Missing: []gap.Gap{{Text: "block b7: gone"}}, Incomplete: gap.Gap{Text: "not yet"}}
	r.Declined = []ring.TokenRange{{First: 3, Last: 8}}
	r.Open = query.OpenTraces{Held: []trace.ID{{1}, {2}}, InBlocks: []trace.ID{{3}}, More: true}
	r.Open.New = []query.TraceBatch{{Key: 1, Place: 2, InBlock: true, IDs: []trace.ID{{4}}}}
	if q.Locate != nil {
		r.Located = map[string][]trace.ID{"b4": q.Locate}
	}
	stats, partial := eval.Stats{Traces: 1, Spans: 2, Bytes: 3, Reads: 4, Segments: 5,
		Skipped: 6}, []gap.Gap{{Text: "block b1: gone"}}
	labels := []eval.Attribute{{Key: "k", Value: trace.StringValue([]byte("v"))}}
	switch {
	case q.Search != nil:
		r.Search = &search.Result{Stats: stats, Partial: partial, Traces: []search.Trace{{
			ID: trace.ID{1, 15: 2}, HasRoot: true, RootService: "cart", RootName: "GET \xff", Start: -5, End: 1 << 60,
			Unsure: true,
			Sets: []search.SpanSet{{Matched: 7, Keys: []uint64{5, 1 << 63}, Attrs: []eval.Attribute{{Key: "by", Value: trace.IntValue(-3)}}, Spans: []search.Span{
				{ID: trace.SpanID{9, 7: 1}, Name: "x", Start: 1, Duration: 2, Attrs: append(labels, eval.Attribute{Key: "f", Value: trace.DoubleValue(0.5)})},
			}}},
			Services: []search.ServiceStats{{Name: "cart", Spans: 3, Errors: 1, Keys: []uint64{3, 4, 6}}},
		}}}
	case q.Metrics != nil:
		r.Metrics = &metrics.Result{Start: -1, Step: 15e9, Steps: 4, Exemplars: 3, Stats: stats, Partial: partial, Functions: []metrics.FunctionResult{
			{
				Func: traceql.AvgOverTime, Exemplars: []metrics.Exemplar{{Labels: labels, Trace: trace.ID{1}, Time: 5, Value: 2}},
				Series: []metrics.PartialSeries{
					{Labels: labels, Counts: []float64{0, 0, 3, 1 << 50}, Values: []float64{0, 0, 0.5, -7}},
					{Counts: []float64{1, 0, 2.5, 0}},
				},
			},
			{Func: traceql.QuantileOverTime, Series: []metrics.PartialSeries{{Buckets: []metrics.Bucket{{Step: 0, Bucket: 7, Count: 1}, {Step: 0, Bucket: 9, Count: 2}, {Step: 3, Bucket: 1, Count: 1 << 40}}}}},
		}}
	case q.Tags != nil:
		r.Tags = &tags.Result{
			Scopes: []tags.ScopeTags{{Scope: columnar.ScopeSpan, Tags: []string{"a", "b\xff"}}, {Scope: columnar.ScopeIntrinsic, Tags: []string{"name"}}},
			Cut:    true, Limit: 2, MaxBytes: 1_000_000, Stats: stats, Partial: partial,
		}
	case q.TagValues != nil:
		r.TagValues = &tags.ValuesResult{
			Values: []tags.Value{
				{Type: tags.String, Str: "x"}, {Type: tags.Int, Num: math.MinInt64}, {Type: tags.Float, Num: int64(math.Float64bits(0.5))}, {Type: tags.Keyword, Str: "ok"},
			},
			Next: &tags.Value{Type: tags.Keyword, Str: "unset"}, Cut: true, Limit: 6, MaxBytes: 100, Stats: stats, Partial: partial,
		}
	default:
		r.Trace = []byte("otlp")
	}
	return r
}

// TestResultsSurviveTheWire evaluates random queries over random traces.
func TestResultsSurviveTheWire(t *testing.T) {
	traces, series := 0, 0
	for seed := range int64(8) {
		var b querytest.MemoryBuilder
		for _, otlp := range querytest.Random(seed, 30) {
			if err := trace.Walk(otlp, &b); err != nil {
				t.Fatal(err)
			}
		}
		m, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		sources := []columnar.Source{m}
		r := rand.New(rand.NewSource(seed))
		for range 40 {
			req := &query.Request{Search: &search.Request{Query: querytest.RandomQuery(r), Limit: 100}}
			if res, err := querytest.RunSearch(t.Context(), sources, *req.Search); err == nil {
				got := roundTrip(t, req, &query.Response{Search: res})
				if got, want := fmt.Sprintf("%+v", got.Search.Traces), fmt.Sprintf("%+v", res.Traces); got != want {
					t.Errorf("%s\n got %s\nwant %s", req.Search.Query, got, want)
				}
				traces += len(res.Traces)
			}
			req = &query.Request{Metrics: &metrics.Request{Query: querytest.RandomMetrics(r), Start: querytest.Epoch, End: querytest.Epoch + 3600e9, Step: 60e9}}
			plan, err := metrics.Prepare(*req.Metrics)
			if err != nil {
				continue
			}
			if res, err := querytest.RunMetrics(t.Context(), sources, *req.Metrics); err == nil {
				got := roundTrip(t, req, &query.Response{Metrics: res})
				want := querytest.Series(t, plan, res)
				if got, want := fmt.Sprintf("%+v", querytest.Series(t, plan, got.Metrics)), fmt.Sprintf("%+v", want); got != want {
					t.Errorf("%s\n got %s\nwant %s", req.Metrics.Query, got, want)
				}
				series += len(want)
			}
		}
	}
	if traces < 1000 || series < 500 {
		t.Errorf("only %d traces and %d series were compared", traces, series)
	}
}

func roundTrip(t *testing.T, q *query.Request, r *query.Response) *query.Response {
	t.Helper()
	m, err := encodeResponse(r, nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := decodeResponse(t.Context(), q, m)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// FuzzRequest decodes requests of other nodes. What is accepted is the same after another round trip.
func FuzzRequest(f *testing.F) {
	for _, q := range requests() {
		b, err := proto.Marshal(encodeRequest(q, RoleIngester))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		var m peerpb.QueryRequest
		if proto.Unmarshal(b, &m) != nil {
			return
		}
		q, err := decodeRequest(&m)
		if err != nil {
			if code := status.Code(err); code != codes.InvalidArgument && code != codes.FailedPrecondition {
				t.Errorf("code of %v", err)
			}
			return
		}
		if again, err := decodeRequest(encodeRequest(q, RoleIngester)); err != nil || !reflect.DeepEqual(again, q) {
			t.Errorf("%+v became %+v, %v", q, again, err)
		}
	})
}

// FuzzResponse decodes responses of other nodes, merges them and computes the series of metrics.
func FuzzResponse(f *testing.F) {
	kinds := []string{"trace", "search", "metrics", "tags", "values"}
	for i, name := range kinds {
		r, err := encodeResponse(response(requests()[name]), nil)
		if err != nil {
			f.Fatal(err)
		}
		for plan := range metricsQueries {
			f.Add(i, plan, r.GetResult())
		}
	}
	f.Fuzz(func(t *testing.T, kind, plan int, b []byte) {
		q := requests()[kinds[uint(kind)%uint(len(kinds))]]
		r, err := decodeResult(q, b)
		if err != nil {
			return
		}
		other, err := decodeResult(q, b)
		if err != nil {
			t.Fatal(err)
		}
		if err := q.Merge(t.Context(), r, other); err != nil && q.TraceID == nil {
			t.Errorf("merge: %v", err)
		}
		if _, err := encodeResponse(r, nil); err != nil {
			t.Errorf("encode: %v", err)
		}
		if r.Metrics != nil {
			finish(t, metricsQueries[uint(plan)%uint(len(metricsQueries))], r.Metrics)
		}
	})
}

var metricsQueries = []string{
	"{ } | rate()", "{ } | avg_over_time(duration) by (.a)", "{ } | quantile_over_time(duration, .5, .9)", "{ } | histogram_over_time(duration)",
	"{ } | compare({ status = error }, 3)", "({ } | rate()) / ({ } | rate() by (name)) | topk(2)",
}

// finish computes series from a result that need not belong to the query.
func finish(t *testing.T, text string, r *metrics.Result) {
	p, err := metrics.Prepare(metrics.Request{Query: text, Start: 60e9, End: 120e9, Step: 15e9, Exemplars: 3})
	if err != nil {
		t.Fatal(err)
	}
	p.SeriesSize(r)
	for _, s := range querytest.Series(t, p, r) {
		if len(s.Values) != p.Empty().Steps {
			t.Errorf("%d values, want %d", len(s.Values), p.Empty().Steps)
		}
	}
}
