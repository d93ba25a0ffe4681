package frontend

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/rand"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tracepart"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// runawaySpans returns some spans of the trace 7. Span 1 is its root, and the parent of all others.
func runawaySpans(first, last int) []byte {
	var b trace.Builder
	for id := first; id <= last; id++ {
		at := uint64(querytest.Epoch) + uint64(id)
		s := trace.Span{TraceID: trace.ID{15: 7}, Name: []byte("worker"), Start: at, End: at + 1}
		binary.BigEndian.PutUint64(s.SpanID[:], uint64(id))
		if id > 1 {
			s.Name = []byte("poll")
			s.ParentID = trace.SpanID{7: 1}
		}
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// The parts of the trace overlap, and joining them would take more than twice the memory of the query.
func TestRunawayTraceFailsNoQuery(t *testing.T) {
	testsize.NotShort(t)
	const spans = dedup.LargeTrace + 4464
	const perPart = 7000
	const copies = 500
	var small trace.Builder
	small.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch)})
	parts := [][]byte{small.Append(nil)}
	for first := 1; first < spans; first += perPart {
		parts = append(parts, runawaySpans(first, min(first+perPart+copies, spans)))
	}
	var sources []columnar.Source
	for i, otlp := range parts {
		source, err := recent.NewSource(fmt.Sprint(i), otlp)
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, source)
	}
	run := func(req query.Request) *query.Response {
		ctx := budget.NewContext(t.Context(), budget.New(0, "").Query(4<<20, "the test"))
		got, err := executor.NewQuery(&req, nil, sources).Run(ctx, 2)
		if err != nil {
			t.Fatalf("%s: %v", textOf(&req), err)
		}
		return got
	}
	for text, wantMatches := range map[string]int{
		`{ name = "poll" }`: spans - 1, `{ nestedSetParent < 0 && name = "worker" }`: 1,
		`{ name = "poll" } with (order="slowest")`: spans - 1,
	} {
		got := run(query.Request{Search: &search.Request{Query: text, SpansPerSet: 3, Limit: 1, SpanKeys: true}})
		if len(got.Search.Traces) != 1 || len(got.Gaps()) > 0 {
			t.Fatalf("%s: got %+v, want one trace and no gap", text, got.Search)
		}
		found := &got.Search.Traces[0]
		if found.RootName != "worker" || spanCount(found) != spans || found.Sets[0].Matched != wantMatches {
			t.Errorf("%s: got %+v, want the root, %d spans and %d matches", text, found, spans, wantMatches)
		}
	}
	count := &metrics.Request{Query: "{ } | count_over_time()", Start: 1, End: 2 * querytest.Epoch, Instant: true}
	if got := run(query.Request{Metrics: count}).Metrics.Functions[0].Series[0].Counts[0]; got != spans+1 {
		t.Errorf("got %v spans, want %d", got, spans+1)
	}
	got := run(query.Request{Search: &search.Request{Query: "{ } | count() > 0"}})
	namesTrace := func(g gap.Gap) bool { return g.Code.OnlyMarks() && strings.Contains(g.Text, trace.ID{15: 7}.String()) }
	if len(got.Search.Traces) != 1 || !slices.ContainsFunc(got.Gaps(), namesTrace) {
		t.Errorf("got %+v, want the small trace and a mark that names the large one", got.Search)
	}
}

// The values that the result shows would together take three times the memory of the query.
func TestSearchHoldsFewLongValuesAtOnce(t *testing.T) {
	testsize.NotShort(t)
	r := rand.New(rand.NewSource(1))
	a := newArrivals(t, r)
	var b trace.Builder
	for id := range byte(48) {
		text := make([]byte, 512<<10)
		r.Read(text)
		prompt := trace.Attr{Key: []byte("prompt"), Value: trace.StringValue(hex.AppendEncode(nil, text))}
		b.AddSpan(&trace.Span{TraceID: trace.ID{1, id / 3}, SpanID: trace.SpanID{id + 1}, Attrs: []trace.Attr{prompt}})
	}
	a.upload(time.Unix(0, querytest.Epoch), b.Append(nil))
	ctx := budget.NewContext(t.Context(), budget.New(0, "").Query(16<<20, "the test"))
	req := &query.Request{Search: &search.Request{Query: `{ span.prompt != "" }`, SpansPerSet: 3}}
	got, err := executor.NewQuery(req, nil, []columnar.Source{a.stored[a.metas[0].ID]}).Run(ctx, 1)
	if err != nil || len(got.Search.Traces) != 16 {
		t.Fatalf("got the error %v, want 16 traces", err)
	}
	shown := got.Search.Traces[0].Sets[0].Spans[2].Attrs[0].Value.Bytes
	if !strings.Contains(string(shown), "1048576 bytes") {
		t.Errorf("got %.100s, want the beginning of the value with its size", shown)
	}
}

func TestTraceOverTheLimitIsReducedAsAWhole(t *testing.T) {
	a := newArrivals(t, rand.New(rand.NewSource(1)))
	a.send(nil)
	a.upload(time.Unix(0, querytest.Epoch), runawaySpans(1, 400))
	f := a.f
	api := http.NewServeMux()
	f.cfg.Limits = func(string) tenant.Limits { return tenant.Limits{Global: tenant.Global{MaxBytesPerTrace: 2000}} }
	f.Routes(api)
	for params, want := range map[string]string{
		"span_pruning=true":                           "[poll worker]\nPARTIAL 398 spans that span_pruning has replaced",
		"q=" + url.QueryEscape(`{ name = "worker" }`): "[worker]\nPARTIAL 399 spans that the parameter q does not select",
		"q=" + url.QueryEscape(`{ name = "poll" }`):   "global.max_bytes_per_trace",
	} {
		got := spanNames(t, call(api, http.MethodGet, "/api/v2/traces/7?"+params).Body.Bytes())
		if !strings.Contains(strings.Replace(got, "worker poll]", "poll worker]", 1), want) {
			t.Errorf("%s: got %s, want %s", params, got, want)
		}
	}
}

func TestScatteredTraceIsReducedInOnePlace(t *testing.T) {
	const spans = 200
	for seed := range int64(20) {
		f := scatterTraces(t, rand.New(rand.NewSource(seed)), [][]byte{runawaySpans(1, spans)}, true).frontend()
		for selection, want := range map[*tracepart.Selection]string{
			{Prunes: true, MinSpans: 5}:                               "198 spans that span_pruning",
			{Query: `{ name = "worker" }`}:                            "199 spans that the parameter q",
			{Query: `{ span:id = "0000000000000009" }`, Ancestors: 1}: "198 spans that the parameter q",
		} {
			s := &session{f: f, ctx: t.Context(), tenants: []string{""}}
			got, how, err := s.reduceInPlace(trace.ID{15: 7}, timeRange{}, tracePart{selection})
			if err != nil || len(got.Gaps()) > 0 || len(how.omitted) != 1 || !strings.HasPrefix(how.omitted[0], want) {
				t.Fatalf("seed %d, %+v: got %+v and the error %v, want %s", seed, selection, how, err, want)
			}
		}
	}
}

func TestLookupSaysWhoHasPruned(t *testing.T) {
	var before trace.Builder
	before.AddSpan(&trace.Span{
		TraceID: trace.ID{15: 7}, SpanID: trace.SpanID{1},
		Attrs: []trace.Attr{{Key: []byte("aggregation.is_summary"), Value: trace.BoolValue(true)}},
	})
	whole := runawaySpans(1, 10)
	for i, c := range []struct {
		otlp      []byte
		byDefault bool
		ofTenant  tenant.Switch
		params    string
		want      pruneStatus
	}{
		{otlp: whole, want: notPruned},
		{otlp: whole, params: "span_pruning=true", want: prunedByLookup},
		{otlp: before.Append(nil), params: "span_pruning=true", want: prunedBeforeArrival},
		{otlp: whole, byDefault: true, want: prunedByLookup},
		{otlp: whole, byDefault: true, params: "span_pruning=false", want: notPruned},
		{otlp: whole, byDefault: true, params: "part=0/1", want: notPruned},
		{otlp: whole, byDefault: true, ofTenant: tenant.Off, want: notPruned},
		{otlp: whole, ofTenant: tenant.On, want: prunedByLookup},
	} {
		limits := func(string) tenant.Limits { return tenant.Limits{Read: tenant.Read{SpanPruning: c.ofTenant}} }
		api := mux(respond(&query.Response{Trace: c.otlp}, nil), Config{Limits: limits, PrunesByDefault: c.byDefault})
		path := "/api/v2/traces/7?" + c.params
		var got tempopb.TraceByIDResponse
		body := call(api, http.MethodGet, path, "Accept", typeProtobuf).Body.Bytes()
		if err := proto.Unmarshal(body, &got); err != nil {
			t.Fatal(err)
		}
		isPartial := got.GetStatus() == tempopb.PartialStatus_PARTIAL
		if got.GetPruneStatus() != uint32(c.want) || isPartial != (c.want != notPruned) {
			t.Errorf("case %d: got the prune status %d and %s, want %d", i, got.GetPruneStatus(), got.GetStatus(), c.want)
		}
		api = mux(respond(&query.Response{Trace: c.otlp}, nil), Config{Limits: limits, PrunesByDefault: c.byDefault})
		var asJSON struct{ PruneStatus pruneStatus }
		body = call(api, http.MethodGet, path).Body.Bytes()
		if err := json.Unmarshal(body, &asJSON); err != nil || asJSON.PruneStatus != c.want {
			t.Errorf("case %d: got %.200s in JSON, want the prune status %d", i, body, c.want)
		}
	}
}

func TestStreamedTraceFitsIntoAMessage(t *testing.T) {
	withSets := func(sets int, label string) *tempopb.TraceSearchMetadata {
		m := new(tempopb.TraceSearchMetadata)
		span := &tempopb.Span{Name: strings.Repeat("x", 2000)}
		for range sets {
			set := &tempopb.SpanSet{Matched: 10, Spans: slices.Repeat([]*tempopb.Span{span}, 10)}
			set.Attributes = keyValues([]eval.Attribute{{Key: "by(.a)", Value: trace.StringValue([]byte(label))}})
			m.SpanSets = append(m.SpanSets, set)
		}
		return m
	}
	m := withSets(1000, "a")
	if err := fitIntoMessage(m); err != nil || proto.Size(m) > maxMessage || len(m.GetSpanSets()[999].GetSpans()) == 0 {
		t.Errorf("got %d bytes and the error %v, want all spansets with some spans in a message", proto.Size(m), err)
	}
	if err := fitIntoMessage(withSets(3000, strings.Repeat("a", 2000))); err == nil {
		t.Error("got no error for spansets that exceed a message without their spans")
	}
}

func TestStreamedListsAreDivided(t *testing.T) {
	all := slices.Repeat([]string{strings.Repeat("x", 2000)}, 3000)
	sent := 0
	err := inPackets(all, textSize, func(some []string) error {
		sent += len(some)
		if size := proto.Size(&tempopb.SearchTagValuesResponse{TagValues: some}); size > maxPacket {
			t.Errorf("got a message of %d bytes, want at most %d", size, maxPacket)
		}
		return nil
	})
	if err != nil || sent != len(all) {
		t.Errorf("got %d values and the error %v, want %d", sent, err, len(all))
	}
}
