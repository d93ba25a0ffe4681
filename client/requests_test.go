package client

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// histogram returns the lines of a series of requests, all of which took at most a second.
func histogram(metric, labels string, n int) string {
	return fmt.Sprintf("%[1]s_bucket{%[2]s,le=\"1\"} %[3]d\n%[1]s_count{%[2]s} %[3]d\n", metric, labels, n)
}

func TestRequestsOfEachProduct(t *testing.T) {
	requests := func(metric, route, status string, n int) string {
		return histogram(metric, fmt.Sprintf("route=%q,status_code=%q", route, status), n)
	}
	const loki = "loki_request_duration_seconds"
	traces := "tempo_receiver_accepted_spans 100\ntempo_receiver_refused_spans 5\ntempo_discarded_spans_total 7\n" +
		"# TYPE " + traceRequests + " histogram\n" + requests(traceRequests, "api_search", "200", 8) +
		requests(traceRequests, "api_search", "500", 2) + requests(traceRequests, "querier_api_search", "500", 40) +
		requests(traceRequests, "ready", "503", 9)
	for _, c := range []struct{ product, role, page, want string }{
		{"tempo", "all", traces, "{spans 100 7 10 2 map[1:10 +Inf:10]}"},
		{"tempo", "ingester", traces, "{spans 0 0 0 0 map[]}"},
		{"tempod", "all", traces + "# TYPE " + queryDuration + " histogram\n" + histogram(queryDuration, `op="search"`, 12),
			"{spans 100 7 12 2 map[1:12 +Inf:12]}"},
		{"loki", "all", "# TYPE " + loki + " histogram\n" + requests(loki, "loki_api_v1_push", "204", 30) +
			requests(loki, "loki_api_v1_push", "429", 3) + requests(loki, "loki_api_v1_query_range", "200", 4),
			"{writes 30 3 4 0 map[1:4 +Inf:4]}"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, c.page) }))
		defer server.Close()
		cl, err := New(Config{HTTP: []string{server.URL}})
		if err != nil {
			t.Fatal(err)
		}
		m, err := cl.net.SomeMetrics(t.Context(), server.URL, requestMetrics(product.Named(c.product)))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(requestsOf(m, &model.Process{Product: c.product, Roles: []string{c.role}})); got != c.want {
			t.Errorf("%s %s: got %s, want %s", c.product, c.role, got, c.want)
		}
	}
}
