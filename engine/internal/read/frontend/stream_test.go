package frontend

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func streamingClient(t *testing.T, f *Frontend) tempopb.StreamingQuerierClient {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	srv := grpc.NewServer()
	f.RegisterStreaming(srv)
	done := make(chan error, 1)
	go func() { done <- srv.Serve(l) }()
	cc, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		srv.Stop()
		if err := errors.Join(cc.Close(), <-done); err != nil {
			t.Error(err)
		}
	})
	return tempopb.NewStreamingQuerierClient(cc)
}

// receiveAll merges the messages of a stream.
func receiveAll[M proto.Message](t *testing.T, sum M, stream interface{ Recv() (M, error) }, err error) {
	t.Helper()
	for err == nil {
		var m M
		if m, err = stream.Recv(); err == nil {
			for _, problem := range problems(m.ProtoReflect(), false) {
				t.Errorf("%T: %s", m, problem)
			}
			proto.Merge(sum, m)
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Errorf("%T: %v", sum, err)
	}
}

func TestStreamingQueries(t *testing.T) {
	otlp, err := querytest.ParseSpans(tagSpans)
	if err != nil {
		t.Fatal(err)
	}
	c := streamingClient(t, sourceFrontend(t, otlp))
	ctx := t.Context()
	search := &tempopb.SearchResponse{}
	s1, err := c.Search(ctx, &tempopb.SearchRequest{Query: "{ } | select(event:name)"})
	receiveAll(t, search, s1, err)
	if len(search.Traces) != 1 || search.Traces[0].RootServiceName != "front" || search.Traces[0].SpanSets[0].Matched != 2 || search.Metrics.CompletedJobs != 1 {
		t.Errorf("search: %v", search)
	}
	search = &tempopb.SearchResponse{}
	s2, err := c.Search(ctx, &tempopb.SearchRequest{Tags: map[string]string{"service.name": "car"}, MinDurationMs: 1})
	receiveAll(t, search, s2, err)
	if len(search.Traces) != 1 {
		t.Errorf("search by tags: %v", search)
	}
	tags := &tempopb.SearchTagsResponse{}
	s3, err := c.SearchTags(ctx, &tempopb.SearchTagsRequest{Scope: "resource"})
	receiveAll(t, tags, s3, err)
	if !slices.Equal(tags.TagNames, []string{"region", "service.name"}) {
		t.Errorf("tags: %v", tags)
	}
	tagsV2 := &tempopb.SearchTagsV2Response{}
	s4, err := c.SearchTagsV2(ctx, &tempopb.SearchTagsRequest{Query: "{ status = error }", Scope: "event"})
	receiveAll(t, tagsV2, s4, err)
	if len(tagsV2.Scopes) != 1 || tagsV2.Scopes[0].Name != "event" || !slices.Equal(tagsV2.Scopes[0].Tags, []string{"type"}) {
		t.Errorf("tags V2: %v", tagsV2)
	}
	values := &tempopb.SearchTagValuesResponse{}
	s5, err := c.SearchTagValues(ctx, &tempopb.SearchTagValuesRequest{TagName: "service.name"})
	receiveAll(t, values, s5, err)
	if !slices.Equal(values.TagValues, []string{"cart", "front"}) {
		t.Errorf("tag values: %v", values)
	}
	valuesV2 := &tempopb.SearchTagValuesV2Response{}
	s6, err := c.SearchTagValuesV2(ctx, &tempopb.SearchTagValuesRequest{TagName: "span.code", Query: `{ name = "call" }`})
	receiveAll(t, valuesV2, s6, err)
	if len(valuesV2.TagValues) != 1 || valuesV2.TagValues[0].Type != "string" || valuesV2.TagValues[0].Value != "200" {
		t.Errorf("tag values V2: %v", valuesV2)
	}
	start, end := uint64(querytest.Epoch-60e9), uint64(querytest.Epoch+60e9)
	metrics := &tempopb.QueryRangeResponse{}
	s7, err := c.MetricsQueryRange(ctx, &tempopb.QueryRangeRequest{Query: "{ } | count_over_time()", Start: start, End: end, Step: 60e9})
	receiveAll(t, metrics, s7, err)
	if len(metrics.Series) != 1 || len(metrics.Series[0].Samples) == 0 || len(metrics.Series[0].Exemplars) == 0 {
		t.Errorf("metrics: %v", metrics)
	}
	instant := &tempopb.QueryInstantResponse{}
	s8, err := c.MetricsQueryInstant(ctx, &tempopb.QueryInstantRequest{Query: "{ } | count_over_time()", Start: start, End: end})
	receiveAll(t, instant, s8, err)
	if len(instant.Series) != 1 || instant.Series[0].Value != 2 {
		t.Errorf("instant metrics: %v", instant)
	}
}

func TestStreamingErrors(t *testing.T) {
	c := streamingClient(t, frontendOf(respond(&query.Response{Search: searchResult()}, nil), Config{MultiTenant: true, MaxSearch: time.Hour}))
	withTenant := metadata.AppendToOutgoingContext(t.Context(), "x-scope-orgid", "a")
	for _, tt := range []struct {
		ctx  context.Context
		req  *tempopb.SearchRequest
		code codes.Code
	}{
		{withTenant, &tempopb.SearchRequest{Query: "{ }"}, codes.OK},
		{t.Context(), &tempopb.SearchRequest{Query: "{ }"}, codes.Unauthenticated},
		{withTenant, &tempopb.SearchRequest{Query: "{"}, codes.InvalidArgument},
		{withTenant, &tempopb.SearchRequest{Start: 1, End: 10_000}, codes.InvalidArgument},
		{withTenant, &tempopb.SearchRequest{Start: 5}, codes.InvalidArgument},
		{withTenant, &tempopb.SearchRequest{Limit: 1 << 20}, codes.InvalidArgument},
	} {
		stream, err := c.Search(tt.ctx, tt.req)
		if err == nil {
			_, err = stream.Recv()
		}
		if status.Code(err) != tt.code {
			t.Errorf("%v: %v, want %s", tt.req, err, tt.code)
		}
	}
}

// The client receives the traces of complete jobs while others are running, each trace once, and a client that leaves
// cancels the running jobs.
func TestPartialResultsAreStreamed(t *testing.T) {
	cancelled, finish := make(chan struct{}, 10), make(chan struct{})
	s := &stub{addrs: []string{"q1"}, blocks: []Block{{ID: "b1", End: 5}}}
	s.run = func(ctx context.Context, _ string, job *query.Job) (*query.Response, error) {
		if job.Recent {
			return &query.Response{Search: searchResult()}, nil
		}
		select {
		case <-ctx.Done():
			cancelled <- struct{}{}
			return nil, ctx.Err()
		case <-finish:
			return &query.Response{Search: &search.Result{Traces: manyTraces(1).Traces}}, nil
		}
	}
	c := streamingClient(t, frontendOf(s, Config{}))
	ctx, leave := context.WithCancel(t.Context())
	for _, again := range []bool{true, false} {
		stream, err := c.Search(ctx, &tempopb.SearchRequest{})
		if err != nil {
			t.Fatal(err)
		}
		first, err := stream.Recv()
		if err != nil || len(first.Traces) != 2 || first.Metrics.CompletedJobs != 1 || first.Metrics.TotalJobs != 2 {
			t.Fatalf("first message: %v %v", first, err)
		}
		if !again {
			break
		}
		finish <- struct{}{}
		last, err := stream.Recv()
		if err != nil || len(last.Traces) != 1 || last.Metrics.CompletedJobs != 2 {
			t.Fatalf("last message: %v %v", last, err)
		}
		if _, err := stream.Recv(); !errors.Is(err, io.EOF) {
			t.Fatal(err)
		}
	}
	leave()
	<-cancelled
}

// Grafana never removes a streamed sample, so an interim result has only those that the final one will have too.
func TestInterimSeriesAreNeverWithdrawn(t *testing.T) {
	otlp, err := querytest.ParseSpans(tagSpans)
	if err != nil {
		t.Fatal(err)
	}
	f := sourceFrontend(t, otlp)
	start, end := uint64(querytest.Epoch-60e9), uint64(querytest.Epoch+60e9)
	w := timeRange{int64(start), int64(end)}
	for text, interim := range map[string]bool{
		"{ } | rate() by (name)":            true,
		"{ } | rate() by (name) | topk(1)":  false,
		"{ } | rate() < 1000":               false,
		"{ } | compare({ status = error })": false,
	} {
		err := f.serve(t.Context(), "metrics", "", client{}, func(s *session) error {
			streamed := 0
			final, err := s.queryMetrics(metrics.Request{Query: text}, w, func(m *metricsResult) error {
				streamed = len(m.Series)
				return nil
			})
			if err != nil {
				return err
			}
			err = s.onPartial(final.result)
			if len(final.Series) == 0 || (streamed > 0) != interim {
				t.Errorf("%s: %d of %d series were streamed, want some: %t", text, streamed, len(final.Series), interim)
			}
			return err
		})
		if err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// Grafana ignores a trace that it has got before.
func TestStreamedTraceIsCompleteAtOnce(t *testing.T) {
	withSpans := func(n int) *query.Response {
		found := search.Trace{ID: trace.ID{1}, Services: []search.ServiceStats{{Name: "cart", Spans: n}}}
		return &query.Response{Search: &search.Result{Traces: []search.Trace{found}}}
	}
	s := &stub{addrs: []string{"q1"}, blocks: []Block{{ID: "b1", End: 5}}}
	s.run = func(ctx context.Context, _ string, job *query.Job) (*query.Response, error) {
		switch {
		case job.Search.IDs != nil:
			return withSpans(3), nil
		case job.Recent:
			return withSpans(1), nil
		}
		<-ctx.Done()
		return nil, ctx.Err()
	}
	stream, err := streamingClient(t, frontendOf(s, Config{})).Search(t.Context(), &tempopb.SearchRequest{})
	if err != nil {
		t.Fatal(err)
	}
	first, err := stream.Recv()
	if err != nil || len(first.GetTraces()) != 1 || first.GetTraces()[0].GetServiceStats()["cart"].GetSpanCount() != 3 {
		t.Errorf("got %v and %v, want a trace with 3 spans", first, err)
	}
}
