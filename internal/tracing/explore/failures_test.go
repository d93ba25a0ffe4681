package explore_test

import (
	"bytes"
	"context"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

func TestAServersUnmarked5xxIsAFailure(t *testing.T) {
	server := exploretest.Start(t)
	spans := []treetest.Span{
		{Attributes: []string{"http.status_code", "503"}},
		{Attributes: []string{"http.response.status_code", "500"}},
		{Attributes: []string{"http.status_code", "503"}, Error: "counts once"},
		{Attributes: []string{"http.status_code", "404"}},
		{Attributes: []string{"http.status_code", "5030"}},
		{Attributes: []string{"http.status_code", "503"}, Kind: trace.SpanKindClient},
	}
	for i := range spans {
		spans[i].ID = uint64(i + 1)
		spans[i].Service = "gateway"
		spans[i].To = time.Second
	}
	server.Push(t, "proxy", treetest.OTLP(treetest.ID(1), spans...))
	server.Push(t, "sdk", treetest.OTLP(treetest.ID(1), spans[2:]...))
	within := explore.Range{Start: treetest.Start.Add(-time.Minute), End: treetest.Start.Add(time.Minute)}
	for tenant, want := range map[string]int{"proxy": 3, "sdk": 1} {
		api := server.Client(t, tenant)
		list, err := explore.Services(t.Context(), api, "", within)
		if err != nil {
			t.Fatal(err)
		}
		if len(list.Rows) != 1 || list.Rows[0].Errors != int64(want) {
			t.Errorf("%s: got %+v, want %d errors", tenant, list.Rows, want)
		}
		week := explore.Range{Start: within.End.Add(-2 * 24 * time.Hour), End: within.End.Add(5 * 24 * time.Hour)}
		o, err := explore.Survey(t.Context(), api, explore.SurveyRequest{Range: week})
		if err != nil {
			t.Fatal(err)
		}
		if o.Total.Errors != int64(want) || o.Partial {
			t.Errorf("%s: got %d errors in a week, which is too long for a scan, and %q missing", tenant, o.Total.Errors,
				o.Missing)
		}
		o, err = explore.Survey(t.Context(), busyAPI{api}, explore.SurveyRequest{Range: week})
		if err != nil || !strings.Contains(o.Missing, "that set no status, before") {
			t.Errorf("%s: got %+v and %v for a busy week, want the time that was not scanned", tenant, o, err)
		}
		tree, err := api.Get(t.Context(), treetest.ID(1))
		if err != nil || tree.Errors != want {
			t.Errorf("%s: got %+v and %v, want %d errors", tenant, tree, err, want)
		}
		condition := explore.FailedIn(t.Context(), api, within)
		found, err := api.Search(t.Context(),
			traceclient.Search{Query: "{ " + condition + " }", Start: within.Start, End: within.End, Limit: 1})
		if err != nil || len(found.Traces) != 1 {
			t.Fatalf("%s: got %+v and %v, want the trace", tenant, found, err)
		}
		if found.Traces[0].Matched != want || strings.Contains(condition, "http") != (want > 1) {
			t.Errorf("%s: got %d spans for the condition %s", tenant, found.Traces[0].Matched, condition)
		}
	}
}

func TestFollowerCorrectsATraceWhenItsRootArrives(t *testing.T) {
	server := exploretest.Start(t)
	api := server.Client(t, "a")
	f, err := explore.NewFollower(explore.FollowRequest{Query: "{}", Start: treetest.Start})
	if err != nil {
		t.Fatal(err)
	}
	next := func(spans ...treetest.Span) (rows []string) {
		if len(spans) > 0 {
			server.Push(t, "a", treetest.OTLP(treetest.ID(1), spans...))
		}
		found, err := f.Next(t.Context(), api, treetest.Start.Add(time.Minute))
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range append(found.Traces, found.Corrected...) {
			rows = append(rows, s.Title()+" "+s.Duration.String())
		}
		return rows
	}
	got := next(treetest.Span{ID: 2, Parent: 1, Service: "shop", Name: "auth", To: 12 * time.Millisecond})
	got = append(got, next(treetest.Span{ID: 1, Service: "shop", Name: "GET /slow", To: 5 * time.Second})...)
	got = append(got, next()...)
	if want := "auth (no root) 12ms, GET /slow 5.00s"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

// busyAPI reports a billion inspected spans for each query.
type busyAPI struct{ explore.API }

func (a busyAPI) Query(ctx context.Context, path string, params url.Values) ([]byte, string, error) {
	body, missing, err := a.API.Query(ctx, path, params)
	return bytes.Replace(body, []byte(`"inspectedSpans":"`), []byte(`"inspectedSpans":"1000000000`), 1), missing, err
}
