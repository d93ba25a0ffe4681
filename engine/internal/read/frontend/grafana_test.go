package frontend

import (
	"fmt"
	"math/rand"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"testing"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// everyKindOfValue returns random traces, and a trace whose attribute a has the values that these lack.
func everyKindOfValue(seed int64) [][]byte {
	var b trace.Builder
	for i, v := range []trace.Value{
		{}, {Kind: trace.KindBytes, Bytes: []byte{0xff}}, {Kind: trace.KindMap}, {Kind: trace.KindArray},
		trace.StringValue([]byte("\xff\x00\"")),
	} {
		start := uint64(querytest.Epoch + 100e9)
		b.AddSpan(&trace.Span{
			TraceID: trace.ID{0xee}, SpanID: trace.SpanID{byte(i + 1)}, Start: start, End: start + 5,
			Attrs: []trace.Attr{{Key: []byte("a"), Value: v}},
		})
	}
	return append(querytest.Random(seed, 20), b.Append(nil))
}

// columnTypes returns the types that each attribute has in a search result. Grafana has columns of strings, of numbers
// and of booleans.
func columnTypes(r *tempopb.SearchResponse) map[string]map[string]bool {
	types := map[string]map[string]bool{}
	add := func(attrs []*commonpb.KeyValue) {
		for _, a := range attrs {
			if types[a.GetKey()] == nil {
				types[a.GetKey()] = map[string]bool{}
			}
			_, name, _ := strings.Cut(fmt.Sprint(reflect.TypeOf(a.GetValue().GetValue())), "_")
			types[a.GetKey()][strings.Replace(name, "Int", "Double", 1)] = true
		}
	}
	for _, t := range r.GetTraces() {
		for _, set := range append(t.GetSpanSets(), t.GetSpanSet()) {
			add(set.GetAttributes())
			for _, span := range set.GetSpans() {
				add(span.GetAttributes())
			}
		}
	}
	return types
}

// asGrafana decodes a response strictly. It returns false if the query is refused as invalid.
func asGrafana(t *testing.T, api http.Handler, path, q string, into proto.Message) bool {
	t.Helper()
	path = fmt.Sprintf("%s?start=%d&end=%d&q=%s", path, querytest.Epoch/1e9, querytest.Epoch/1e9+3600, url.QueryEscape(q))
	w := call(api, http.MethodGet, path)
	if w.Code == http.StatusBadRequest {
		return false
	}
	if err := protojson.Unmarshal(w.Body.Bytes(), into); err != nil {
		t.Fatalf("%s: got status %d and %.300s, which Grafana cannot decode: %v", q, w.Code, w.Body, err)
	}
	return true
}

func TestGrafanaCanReadGeneratedSearchResults(t *testing.T) {
	columns := 0
	for seed := range int64(3) {
		r, f, api := rand.New(rand.NewSource(seed)), sourceFrontend(t, everyKindOfValue(seed)), http.NewServeMux()
		f.Routes(api)
		client, queries := streamingClient(t, f), []string{"{ } | select(.a, span.b, event.a, link.a)", "{ } | by(.a)"}
		for range testsize.Of(100) {
			queries = append(queries, querytest.RandomQuery(r)+" | select(.a, resource.b)")
		}
		for _, q := range queries {
			overHTTP, streamed := &tempopb.SearchResponse{}, &tempopb.SearchResponse{}
			if !asGrafana(t, api, "/api/search", q, overHTTP) {
				continue
			}
			stream, err := client.Search(t.Context(), &tempopb.SearchRequest{Query: q})
			receiveAll(t, streamed, stream, err)
			for key, types := range columnTypes(overHTTP) {
				if columns++; len(types) != 1 {
					t.Errorf("%s: the attribute %s has the types %v, want one", q, key, types)
				}
			}
			for _, response := range []*tempopb.SearchResponse{overHTTP, streamed} {
				for key, types := range columnTypes(response) {
					for name := range types {
						if name != "StringValue" && name != "DoubleValue" && name != "BoolValue" {
							t.Errorf("%s: the attribute %s has the type %q, want a string, number or boolean", q, key, name)
						}
					}
				}
			}
		}
	}
	if columns < 30 {
		t.Errorf("checked only %d columns", columns)
	}
}

// Grafana makes a column of each label of a series, and finds it by its name.
func TestGrafanaCanReadGeneratedSeries(t *testing.T) {
	series := 0
	for seed := range int64(3) {
		r, f, api := rand.New(rand.NewSource(seed)), sourceFrontend(t, everyKindOfValue(seed)), http.NewServeMux()
		f.Routes(api)
		client := streamingClient(t, f)
		queries := []string{"{ } | rate() by (.a)", "{ } | compare({ status = error })", "{ } | max_over_time(.a)"}
		queries = append(queries, "{ } | rate() by (status, name, status)")
		for range testsize.Of(60) {
			queries = append(queries, querytest.RandomMetrics(r))
		}
		for _, q := range queries {
			overHTTP, streamed := &tempopb.QueryRangeResponse{}, &tempopb.QueryRangeResponse{}
			if !asGrafana(t, api, "/api/metrics/query_range", q, overHTTP) {
				continue
			}
			asGrafana(t, api, "/api/metrics/query", q, &tempopb.QueryInstantResponse{})
			stream, err := client.MetricsQueryRange(t.Context(), &tempopb.QueryRangeRequest{
				Query: q, Start: uint64(querytest.Epoch), End: uint64(querytest.Epoch + 3600e9),
			})
			for err == nil && stream.RecvMsg(streamed) == nil {
				overHTTP.Series = append(overHTTP.Series, streamed.GetSeries()...)
			}
			if err != nil || streamed.GetMetrics() == nil {
				t.Errorf("%s: got the error %v and no streamed message", q, err)
			}
			for _, s := range overHTTP.GetSeries() {
				series++
				seen := map[string]bool{}
				for _, label := range s.GetLabels() {
					if seen[label.GetKey()] || label.GetValue() == nil {
						t.Errorf("%s: got the labels %v, want each once and with a value", q, s.GetLabels())
					}
					seen[label.GetKey()] = true
				}
			}
		}
	}
	if series < 100 {
		t.Errorf("checked only %d series", series)
	}
}

func TestMixedValuesComeAsText(t *testing.T) {
	body := call(tagMux(t, tagSpans), http.MethodGet, "/api/search?q={}|select(.code)").Body.String()
	if strings.Contains(body, `{"intValue":"200"}`) || !strings.Contains(body, `{"stringValue":"200"}`) {
		t.Errorf("got %s, want the text 200, and no number", body)
	}
}
