package explore_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

// instrumented returns a request for each second of ten minutes, with the attributes of an SDK and two queries. In the
// second half a fifth of them fail. The sampler has kept all of those, and half of the others.
func instrumented(start time.Time) []byte {
	text := func(key, value string) trace.Attr {
		return trace.Attr{Key: []byte(key), Value: trace.StringValue([]byte(value))}
	}
	var b trace.Builder
	for i := range int64(600) {
		at, status := uint64(start.UnixNano()+i*1e9+1e8), int64(200)
		s := trace.Span{TraceID: treetest.ID(uint64(i + 1)), SpanID: trace.SpanID{1}, Name: []byte("GET"), Start: at,
			End: at + 1e8, Kind: trace.SpanKindServer, TraceState: []byte("ot=th:8")}
		if i >= 300 && i%5 == 0 {
			event := trace.Event{Name: []byte("exception"), Attrs: []trace.Attr{text("exception.type", "KeyError")}}
			status, s.StatusCode, s.TraceState, s.Events = 500, trace.StatusError, nil, trace.AppendEvent(nil, &event)
		}
		s.Attrs = []trace.Attr{text("region", "us"), {Key: []byte("http.status_code"), Value: trace.IntValue(status)},
			{Key: []byte("net.peer.port"), Value: trace.IntValue(40000 + i/100)}}
		for n, service := range []string{"shop", "shop", "mysql"} {
			resource := trace.Resource{Attrs: []trace.Attr{text("service.name", service), text("region", "eu")}}
			b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &resource)})
			b.SetScope(&trace.Group{})
			b.AddSpan(&s)
			s = trace.Span{TraceID: s.TraceID, SpanID: trace.SpanID{2, byte(n)}, ParentID: trace.SpanID{1}, Start: at,
				End: at + 1e6, Name: []byte("SELECT"), Kind: trace.SpanKindClient}
		}
	}
	return b.Append(nil)
}

// likeTempo3 ends range queries at the last whole step before a cutoff, and widens them before it checks their length.
type likeTempo3 struct {
	explore.API
	cutoff, longest int64
}

func (t likeTempo3) Query(ctx context.Context, path string, params url.Values) ([]byte, string, error) {
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(params.Get(name), 10, 64)
		return n
	}
	if step := number("step"); step > 0 {
		params.Set("end", fmt.Sprint(min(number("end"), t.cutoff/step*step)))
		if number("end")-number("start")+2*step > t.longest {
			return nil, "", errors.New("metrics query time range exceeds the maximum allowed duration of 10m0s")
		}
	}
	return t.API.Query(ctx, path, params)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestInstrumentedService(t *testing.T) {
	server := exploretest.Start(t, "query_frontend: {max_result_limit: 50}")
	start := time.Now().Add(-2 * time.Hour).Truncate(time.Hour)
	server.Push(t, "a", instrumented(start))
	ctx, api, r := t.Context(), server.Client(t, "a"), explore.Range{Start: start, End: start.Add(10 * time.Minute)}

	t.Run("services count weighted requests", func(t *testing.T) {
		var got string
		for _, row := range must(explore.ServicesWithAllSpans(ctx, api, "", r)).Rows {
			got += fmt.Sprintln(row.Name, row.Spans, row.Requests.Count, row.Requests.Errors)
		}
		if want := "shop 1200 1140 60\nmysql 600 600 0\n"; got != want {
			t.Errorf("got the spans, requests and errors\n%swant\n%s", got, want)
		}
	})
	t.Run("the exception leads", func(t *testing.T) {
		found := must(explore.Why(ctx, api, explore.WhyRequest{Range: r, Now: time.Now()}))
		if len(found.Items) != 1 || found.Items[0].Detail != "KeyError" || found.Partial {
			t.Fatalf("got %+v, want one origin with KeyError", found)
		}
		later := explore.CompareRequest{Service: "shop", At: start.Add(5 * time.Minute), Range: r}
		for _, request := range []explore.CompareRequest{explore.Inside(&found.Items[0], r), later} {
			request.Limit = 10
			got := fmt.Sprint(must(explore.Compare(ctx, api, request)).Differences)
			if !strings.HasPrefix(got, `[{event.exception.type = "KeyError"`) || strings.Contains(got, "port") {
				t.Errorf("%+v: got %s, want the exception first, and no port", request, got)
			}
		}
	})
	t.Run("following a key of two scopes", func(t *testing.T) {
		const query = `{ resource.region = "eu" && kind = server } | select(span.region)`
		found := must(must(explore.NewFollower(explore.FollowRequest{Query: query, Start: start})).Next(ctx, api, r.End))
		err := explore.ResolveFields(ctx, api, query, r, found.Spans)
		if err != nil || len(found.Spans) != 50 || !found.Partial || found.Spans[0].Fields["region"] != "us" {
			t.Errorf("got %+v and the error %v, want a partial result of 50 spans in the region us", found, err)
		}
	})
	t.Run("steps that the server drops", func(t *testing.T) {
		tempo, hour := likeTempo3{api, r.End.Unix() - 30, 3600}, explore.Range{Start: r.End.Add(-time.Hour), End: r.End}
		for _, step := range []time.Duration{15 * time.Second, 5 * time.Minute} {
			request := explore.MetricsRequest{Query: "{status=error} | max_over_time(duration)", Range: hour, Step: step}
			got, want := must(explore.Metrics(ctx, tempo, request)), must(explore.Metrics(ctx, api, request))
			if !reflect.DeepEqual(got, want) || len(want.Series) == 0 {
				t.Errorf("got %+v, want %+v", got, want)
			}
		}
	})
}
