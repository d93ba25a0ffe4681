package queryadmin

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func TestCancelsAtAnotherFrontend(t *testing.T) {
	other := &API{Tracker: &querytrack.Tracker{Instance: "other"}}
	ctx, q := querytrack.Begin(t.Context())
	other.Tracker.Start(q, querytrack.Description{Tenant: "a", Kind: "search", Text: `{ .x = "y" }`, Form: "{ .x = ? }"})
	var audited ringapi.Audit
	var missing []string
	api, mux := &API{Tracker: new(querytrack.Tracker),
		CallOthers: func(_ context.Context, c Call) (map[string]*Reply, []string) {
			return map[string]*Reply{"other": other.Answer(c)}, missing
		},
		ScopeOf: func(r *http.Request) querytrack.Scope { return querytrack.Scope{Tenants: r.URL.Query()["tenant"]} },
		Audit: func(_ context.Context, rec ringapi.Audit, change func(*ringapi.Audit) error) error {
			audited = rec
			return change(&audited)
		}}, http.NewServeMux()
	api.Routes(mux)
	want := func(method, path string, status int, text string) {
		t.Helper()
		w := httptest.NewRecorder()
		body := strings.NewReader(`{"reason":"too slow\u001b[2J"}`)
		mux.ServeHTTP(w, httptest.NewRequest(method, "/api/queries"+path, body))
		if w.Code != status || !strings.Contains(w.Body.String(), text) {
			t.Errorf("%s %s: got %d %s, want %d and %s", method, path, w.Code, w.Body, status, text)
		}
	}
	want("GET", "?tenant=a", 200, `"frontend":"other"`)
	want("GET", "?tenant=b", 200, `{"queries":[]}`)
	want("DELETE", "/x?tenant=a", 400, "not the ID of a query")
	want("DELETE", "/"+q.ID()+"?tenant=b", 404, "no such query")
	missing = []string{"third cannot be asked"}
	want("GET", "/recent?tenant=a", 200, `"missing":["third cannot be asked"]`)
	want("DELETE", "/"+q.ID()+"?tenant=b", 503, "third cannot be asked")
	if ctx.Err() != nil {
		t.Fatal("another tenant has cancelled the query")
	}
	want("DELETE", "/"+q.ID()+"?tenant=a", 200, q.ID())
	if cause := context.Cause(ctx); cause == nil || !strings.HasSuffix(cause.Error(), `operator: too slow\x1b[2J`) {
		t.Errorf("the query has ended with %v, want the reason", cause)
	}
	if audited.Subject != "query "+q.ID()+" of tenant a" || audited.Reason != "too slow\x1b[2J" {
		t.Errorf("got the audit record %+v", audited)
	}
}
