package frontend

import (
	"context"
	"net/http"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// countsFail returns a querier whose searches succeed, and whose counts have a gap or an error.
func countsFail(code gap.Code, err error) *stub {
	return &stub{addrs: []string{"q1"}, run: func(_ context.Context, _ string, j *query.Job) (*query.Response, error) {
		response := j.EmptyResponse()
		if j.Metrics == nil {
			return response, nil
		}
		if code != gap.Unknown {
			response.AddGaps(gap.New(code, "spans of secret-tenant"))
		}
		return response, err
	}}
}

func TestCheckAgreesWithCounts(t *testing.T) {
	for _, c := range []struct {
		querier *stub
		refuses bool
		want    string
	}{
		{countsFail(gap.Unknown, nil), true, ""},
		{countsFail(gap.Unconfirmed, nil), true, "results are partial, because replicas may lack spans"},
		{countsFail(gap.Unconfirmed, nil), false, ""},
		{countsFail(gap.Unknown, status.Error(codes.DeadlineExceeded, "secret-tenant")), true, "they time out"},
		{&stub{}, true, "no querier is healthy"},
	} {
		f, routes := frontendOf(c.querier, Config{RefusePartial: c.refuses}), http.NewServeMux()
		f.Routes(routes)
		got, err := f.Check(t.Context(), "a")
		if got != c.want || (err == nil) != (c.want == "") || testutil.CollectAndCount(f.metrics.tenants) > 0 {
			t.Errorf("got %q and %v, want %q and no query in the metrics", got, err, c.want)
		}
		code := call(routes, http.MethodGet, "/api/metrics/query?q={}|rate()").Code
		if (code == http.StatusOK) != (err == nil) {
			t.Errorf("got the status %d for a count, but %v from the check", code, err)
		}
	}
}

func TestSearchesDoNotHideFailingCounts(t *testing.T) {
	f, routes := frontendOf(countsFail(gap.Unconfirmed, nil), Config{RefusePartial: true}), http.NewServeMux()
	f.Routes(routes)
	for range 3 {
		for _, path := range []string{"metrics/query?q={}|rate()", "search?q={}", "search?q={}"} {
			call(routes, http.MethodGet, "/api/"+path)
		}
	}
	if got := f.Failures(); got == nil || got.Failed != 3 || got.Total != 3 {
		t.Errorf("got %+v, want 3 failures of 3", got)
	}
}
