package enginetest

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// getStrictly decodes a response as a message of Tempo's API, without unknown fields or values out of range.
func getStrictly(n *node, path string, into proto.Message) error {
	code, body, err := n.get(path)
	if err != nil || code != http.StatusOK {
		return fmt.Errorf("%s: status %d %s: %w", path, code, body, err)
	}
	if err := protojson.Unmarshal([]byte(body), into); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// storedSpans returns the spans of a trace.
func storedSpans(n *node, id int64) (spans []*otlp.Span, err error) {
	var found tempopb.TraceByIDResponse
	err = getStrictly(n, fmt.Sprintf("/api/v2/traces/%x", id), &found)
	for _, resource := range found.GetTrace().GetResourceSpans() {
		for _, scope := range resource.GetScopeSpans() {
			spans = append(spans, scope.GetSpans()...)
		}
	}
	return spans, err
}

// TestOddSpansHarmNoOthers sends traces of one ordinary span and some with random odd times and sizes through every
// receiver, and reads them from recent data and from a block.
func TestOddSpansHarmNoOthers(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	const perTrace, year = 6, int64(365 * 24 * time.Hour / time.Microsecond)
	broker := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "otlp_spans"))
	t.Cleanup(broker.Close)
	producer, err := kgo.NewClient(kgo.SeedBrokers(broker.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	n := single(t, t.TempDir(), fmt.Sprintf("%s    kafka: {brokers: %q, initial_offset: earliest}\ningester: {flush_all_on_shutdown: true}",
		everyReceiver, broker.ListenAddrs()))
	n.launch() // writes succeed from the ready line on
	now, random, send := time.Now().UnixMicro(), rand.New(rand.NewPCG(1, 1)), senders{t, n, producer}.all()
	times := []int64{0, 0, 1, -1, now, now + 5, now - 10*year, now + 10*year, now + 300*year}
	var via []string // by trace ID - 1
	for _, name := range slices.Repeat(slices.Sorted(maps.Keys(send)), 4) {
		via = append(via, name)
		spans := []anySpan{{int64(len(via)), 1, now, now + 5, "ordinary"}}
		for id := int64(2); id <= perTrace; id++ {
			spans = append(spans, anySpan{int64(len(via)), id, times[random.IntN(len(times))], times[random.IntN(len(times))], "odd"})
		}
		if !strings.HasPrefix(name, "udp") {
			spans[1].tag = strings.Repeat("a, b ", random.IntN(150_000))
		}
		send[name](spans)
	}
	check := func() {
		for i, name := range via {
			until(t, "the trace sent with "+name, func() error {
				spans, err := storedSpans(n, int64(i+1))
				if err == nil && len(spans) != perTrace {
					err = fmt.Errorf("%d spans, want %d", len(spans), perTrace)
				}
				return err
			})
		}
		checkOddQueries(t, n, now/1e6, len(via))
	}
	n.ready()
	check()
	n.stop()
	n.launch()
	n.ready()
	check()
}

func checkOddQueries(t *testing.T, n *node, now int64, traces int) {
	t.Helper()
	window := fmt.Sprintf("&start=%d&end=%d", now-600, now+600)
	var found tempopb.SearchResponse
	var count tempopb.QueryInstantResponse
	err := errors.Join(
		getStrictly(n, "/api/search?limit=100&q="+url.QueryEscape(`{ .tag = "ordinary" }`)+window, &found),
		getStrictly(n, "/api/metrics/query?q="+url.QueryEscape(`{ .tag = "ordinary" } | count_over_time()`)+window, &count),
		getStrictly(n, "/api/search?limit=100&spss=10&q="+url.QueryEscape(`{ } | select(duration, trace:duration)`), new(tempopb.SearchResponse)),
		getStrictly(n, "/api/metrics/query_range?q="+url.QueryEscape(`{ } | histogram_over_time(duration)`)+window, new(tempopb.QueryRangeResponse)),
		getStrictly(n, "/api/metrics/query_range?q="+url.QueryEscape(`{ } | quantile_over_time(duration, .99)`)+window, new(tempopb.QueryRangeResponse)),
		getStrictly(n, "/api/v2/search/tag/span.tag/values?"+window, new(tempopb.SearchTagValuesV2Response)))
	if series := count.GetSeries(); err != nil || len(found.GetTraces()) != traces || len(series) != 1 || int(series[0].GetValue()) != traces {
		t.Errorf("found %d traces and counted %v, want %d: %v", len(found.GetTraces()), series, traces, err)
	}
}

// TestNoSpanVanishes sends bodies that are not quite OTLP. Their spans are stored, or the response says that they are not.
func TestNoSpanVanishes(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), everyReceiver)
	n.launch()
	n.ready()
	deep := strings.Repeat(`{"arrayValue":{"values":[`, 65) + strings.Repeat("]}}", 65)
	for i, c := range []struct{ body, says string }{
		{`{"batches":[{"instrumentationLibrarySpans":[{"instrumentationLibrary":{"name":"a"},"spans":[$]}]}]}`, "{}"},
		{`{"trace":{"resourceSpans":[{"scopeSpans":[{"spans":[$]}]}]},"metrics":{}}`, "{}"},
		{`{"resourceSpans":[{"scopeSpans":[{"spans":[$]}],"spans":[$]}]}`, "unknown key"},
		{`{"resourceSpans":[{"scopeSpans":[{"spans":[{"startTimeUnixNano":-1},$]}]}]}`, "startTimeUnixNano"},
		{`{"resourceSpans":[{"scopeSpans":[{"spans":[{"attributes":[{"value":` + deep + `}]},$]}]}]}`, "nested deeper"},
	} {
		span := fmt.Sprintf(`{"traceId":"%032x","spanId":"AAAAAAAAAAE="}`, i+1)
		code, text := postOTLP(t, n, "application/json", []byte(strings.ReplaceAll(c.body, "$", span)))
		if spans, err := storedSpans(n, int64(i+1)); code != http.StatusOK || !strings.Contains(text, c.says) || len(spans) != 1 {
			t.Errorf("%.100s: status %d %s, %d spans, %v; want %q and one span", c.body, code, text, len(spans), err, c.says)
		}
	}
	former := trace.AppendSpan(nil, &trace.Span{TraceID: trace.ID{15: 99}, SpanID: trace.SpanID{1}})
	for _, field := range []protowire.Number{2, 1000, 1} {
		former = protowire.AppendBytes(protowire.AppendTag(nil, field, protowire.BytesType), former)
	}
	postOTLP(t, n, "application/x-protobuf", former)
	if spans, err := storedSpans(n, 99); len(spans) != 1 {
		t.Errorf("instrumentation_library_spans: %d spans, %v; want 1", len(spans), err)
	}
	text := senders{t: t, n: n}.post("zipkin", "/api/v2/spans", "json", []byte(`[{"traceId":"ab","id":"1"},{"traceId":"ab","id":"z"}]`))
	if !strings.Contains(text, `"rejectedSpans":"1"`) {
		t.Errorf("a Zipkin batch with an invalid span gets %q, want it reported", text)
	}
}

// TestSharedIDsGiveOneTree sends a message with two readers that share the ID of its sender, and a child of each.
func TestSharedIDsGiveOneTree(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), everyReceiver+"ingester: {flush_all_on_shutdown: true}")
	n.launch()
	now := time.Now()
	for i, line := range []string{"send web CLIENT 2 1", "readA a SERVER 2 1", "readB b SERVER 2 1", "workA a CLIENT 3 2", "workB b CLIENT 4 2"} {
		f := strings.Fields(line)
		span := fmt.Appendf(nil, `[{"traceId":"7","name":%q,"localEndpoint":{"serviceName":%q},"kind":%q,"id":%q,"parentId":%q,"shared":%t,"timestamp":%d}]`,
			f[0], f[1], f[2], f[3], f[4], f[2] == "SERVER", now.UnixMicro()+int64(i))
		for range 2 {
			senders{t: t, n: n}.post("zipkin", "/api/v2/spans", "json", span)
		}
	}
	for _, place := range []string{"recent data", "block"} {
		spans, err := storedSpans(n.ready(), 7)
		names, got := map[string]string{}, []string{}
		for _, s := range spans {
			names[string(s.GetSpanId())] = s.GetName()
		}
		for _, s := range spans {
			got = append(got, names[string(s.GetParentSpanId())]+">"+s.GetName())
		}
		slices.Sort(got)
		if want := ">send readA>workA readB>workB send>readA send>readB"; strings.Join(got, " ") != want {
			t.Errorf("%s: tree %q, %v; want %s", place, got, err, want)
		}
		var found tempopb.SearchResponse
		q := url.QueryEscape(`{ name = "send" } > { name = "readB" } > { name = "workB" }`)
		if err := getStrictly(n, fmt.Sprintf("/api/search?q=%s&start=%d&end=%d", q, now.Unix()-60, now.Unix()+60), &found); len(found.GetTraces()) != 1 {
			t.Errorf("%s: a structural search finds %v, %v; want the trace", place, &found, err)
		}
		n.stop()
		n.launch()
	}
}
