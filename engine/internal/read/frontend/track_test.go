package frontend

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

func routesOf(f *Frontend) *http.ServeMux {
	m := http.NewServeMux()
	f.Routes(m)
	return m
}

func searchPath(q string) string { return "/api/search?start=100&end=160&q=" + url.QueryEscape(q) }

func TestCancelledQueryEndsItsJobsAndTellsItsCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, all := respond(nil, nil), querytrack.Scope{All: true}
		s.run = func(ctx context.Context, _ string, _ *query.Job) (*query.Response, error) {
			<-ctx.Done() // a job that is not cancelled would keep the test from ending
			return nil, ctx.Err()
		}
		f, response := frontendOf(s, Config{}), make(chan *httptest.ResponseRecorder)
		go func() {
			response <- call(routesOf(f), "GET", searchPath(`{.a=1}`), "X-Grafana-User", "ann", "X-Dashboard-Uid", "d1")
		}()
		time.Sleep(2 * abandonedAfter)
		q := f.Tracker().Running(all).Queries[0]
		caller := traceapi.Caller{Address: "192.0.2.1:1234", User: "ann", Dashboard: "d1"}
		if q.Text != `{.a=1}` || q.Caller != caller || q.Range() != 60 || q.Jobs != 1 || q.Cost.JobTime != 20 {
			t.Errorf("got %+v", q)
		}
		f.Tracker().Cancel(all, q.ID, "too slow")
		w := <-response
		if w.Code != 499 || w.Body.String() != "the query was cancelled by an operator: too slow\n" {
			t.Errorf("got %d %s", w.Code, w.Body)
		}
		if f.FailedQueries() != 0 || len(f.Tracker().Running(all).Queries) != 0 {
			t.Error("the query still runs, or counts as a failure of the cluster")
		}
	})
}

func TestBlockedQueriesReachNoQuerier(t *testing.T) {
	limits := tenant.DefaultLimits()
	limits.Read.BlockedQueries = []tenant.BlockedQuery{
		{Pattern: `=~\s*"\.\*`, Reason: "no wildcards"}, {Form: "{ .user = ? }", Reason: "ticket 7"},
	}
	for q, reason := range map[string]string{
		`{ name =~ ".*a" }`: "no wildcards", `{.user="b"}`: "ticket 7", `{ name =~ "a.*" }`: "", `{ .users = 1 }`: "",
	} {
		s := respond(&query.Response{Search: searchResult()}, nil)
		w := call(mux(s, Config{MultiTenant: true, Limits: func(id string) tenant.Limits {
			return map[string]tenant.Limits{"b": limits}[id]
		}}), "GET", searchPath(q), "X-Scope-OrgID", "a|b")
		isBlocked := w.Code == 400 && strings.HasSuffix(w.Body.String(), ": "+reason+"\n") && len(s.started) == 0
		if (reason != "" && !isBlocked) || (reason == "" && w.Code != 200) {
			t.Errorf("%s: got %d %s after %d jobs, want the reason %q", q, w.Code, w.Body, len(s.started), reason)
		}
	}
}

func TestQueriesCountAgainstTheSLOAsInTempo(t *testing.T) {
	m := tenantMetrics{series: map[tenantOp]*queryCounts{}, slos: map[string]SLO{"search": {time.Second, 100}}}
	for i, c := range []struct {
		op    string
		took  time.Duration
		bytes int64
		err   error
		want  queryCounts
	}{
		{"search", time.Second / 2, 0, nil, queryCounts{completed: 1, withinSLO: 1}},
		{"search", 2 * time.Second, 198, nil, queryCounts{completed: 1, bytes: 198, throughput: 99}},
		{"search", 2 * time.Second, 200, nil, queryCounts{completed: 1, withinSLO: 1, bytes: 200, throughput: 100}},
		{"metrics", time.Hour, 5, nil, queryCounts{completed: 1, withinSLO: 1, bytes: 5}},
		{"search", time.Hour, 0, badRequest("typo"), queryCounts{completed: 1, withinSLO: 1}},
		{"search", 0, 0, status.Error(codes.Unavailable, "down"), queryCounts{completed: 1}},
		{"search", 0, 0, errors.New("bug"), queryCounts{completed: 1}},
		{"search", 0, 0, context.Canceled, queryCounts{cancelled: 1}},
	} {
		id := strconv.Itoa(i)
		m.count(id, c.op, &querytrack.Progress{Age: c.took, Cost: traceapi.QueryCost{Bytes: c.bytes}}, c.err)
		c.want.lastUse = m.uses
		if got := *m.series[tenantOp{id, c.op}]; got != c.want {
			t.Errorf("case %d: got %+v, want %+v", i, got, c.want)
		}
	}
	many := strings.Repeat("team|", 200)
	m.count(many, "search", new(querytrack.Progress), nil)
	if m.series[tenantOp{many[:maxTenantLabel] + "…", "search"}] == nil {
		t.Error("a long list of tenants is not cut")
	}
	for i := range 2 * maxTenantSeries {
		m.count("busy", "search", new(querytrack.Progress), nil)
		m.count("made-up-"+strconv.Itoa(i), "search", new(querytrack.Progress), nil)
	}
	if busy := m.series[tenantOp{"busy", "search"}]; len(m.series) > maxTenantSeries || busy.completed != 20_000 {
		t.Errorf("got %d series, and %+v for the busy tenant", len(m.series), busy)
	}
}

func TestQueryLogHasTemposFields(t *testing.T) {
	for _, headers := range [][]string{nil, {"X-Grafana-User", "X-Absent"}} {
		var log bytes.Buffer
		found := searchResult()
		found.Traces = nil // completing them would read more
		f := frontendOf(respond(&query.Response{Search: found}, nil), Config{LogHeaders: headers})
		f.log = slog.New(slog.NewTextHandler(&log, nil))
		call(routesOf(f), "GET", searchPath(`{.a=1}`), "X-Grafana-User", "ann")
		for _, field := range []string{`msg="search response" tenant=single-tenant`, `query="{.a=1}" range_seconds=60`,
			"inspected_bytes=100 inspected_spans=9 status_code=200 header_x_grafana_user=ann\n"} {
			if strings.Contains(log.String(), field) != (headers != nil) {
				t.Errorf("with the headers %v, got %q; compare with %q", headers, &log, field)
			}
		}
	}
}

// BenchmarkTracking does all that tracking adds to a query with two jobs.
func BenchmarkTracking(b *testing.B) {
	f, header := frontendOf(respond(nil, nil), Config{}), http.Header{"X-Grafana-User": {"ann"}}
	req := query.Request{Search: &search.Request{Query: `{ resource.service.name = "cart" && status = error }`}}
	b.ReportAllocs()
	for b.Loop() {
		s := &session{f: f, op: "search", tenants: []string{"a"}, client: client{"10.0.0.1:1234", header.Get}}
		s.ctx, s.query = querytrack.Begin(context.Background())
		err := s.track(&req, timeRange{1, 2})
		for range 2 {
			querytrack.From(s.ctx).StartJob()
			s.query.EndJob(1, 1)
		}
		p := f.tracker.End(s.query, false)
		f.metrics.tenants.count("a", s.op, &p, err)
	}
}

func textOf(req *query.Request) string {
	text, _ := textAndForm(req)
	return text
}
