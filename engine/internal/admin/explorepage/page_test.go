package explorepage_test

import (
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/admin/explorepage"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

// get returns the status and the body of a response. Empty credentials are not sent.
func get(t *testing.T, address, tenant, token string) (int, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	must(t, err)
	if tenant != "" {
		r.Header.Set("X-Scope-OrgID", tenant)
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := http.DefaultClient.Do(r)
	must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(t, err)
	return resp.StatusCode, string(body)
}

func TestViewsHaveTheAccessOfTheAPI(t *testing.T) {
	server := startWithTokens(t, "http_api_prefix: /tempo")
	send(t, server, "hostile", hostile)
	for _, c := range []struct {
		name, path, tenant, token string
		status                    int
		hasSpans                  bool
	}{
		{"the document", "/tempo", "", "", 200, false},
		{"no token", "/api/page", "hostile", "", 401, false},
		{"no token below the prefix", "/tempo/api/page", "hostile", "", 401, false},
		{"no tenant", "/api/page", "", adminToken, 401, false},
		{"the token of another tenant", "/api/page", "hostile", shopToken, 403, false},
		{"a tenant only in the address", "/api/page?tenant=hostile", "", shopToken, 200, false},
		{"the right token", "/tempo/api/page", "hostile", adminToken, 200, true},
	} {
		status, body := get(t, server.API+c.path, c.tenant, c.token)
		if hasSpans := strings.Contains(body, "injected"); status != c.status || hasSpans != c.hasSpans {
			t.Errorf("%s: got %d, spans: %t, want %d, spans: %t", c.name, status, hasSpans, c.status, c.hasSpans)
		}
	}
}

func TestViews(t *testing.T) {
	server := exploretest.Start(t, "query_frontend: {metrics_max_duration: 336h}")
	send(t, server, "a", hostile)
	server.Push(t, "a", treetest.OTLP(treetest.ID(7), treetest.Checkout()...))
	service := "&from=3h&service=" + url.QueryEscape(markup+`\x1b\u202e`)
	for _, c := range []struct {
		params string
		status int
		want   string
	}{
		{service, 200, "50\u00a0% failed"},
		{"view=origin" + service, 200, "No origin found"},
		{"view=map" + service, 200, "Map of services"},
		{"view=map&from=2026-01-02T15:00:00Z&to=2026-01-02T16:00:00Z", 200, "cart → postgres: 1 sampled call"},
		{"view=traces&q=Cart&from=2026-01-02T15:00:00Z&to=2026-01-02T16:00:00Z", 200, "&service=cart&"},
		{"view=traces&q=/authorize&from=2026-01-02T15:00:00Z&to=2026-01-02T16:00:00Z", 200, "1 trace"},
		{"view=traces&q=inject", 200, `data-address="?filter=inject`},
		{"view=compare&failed=1" + service, 200, "<b>50</b> selected: spans that failed"},
		{"view=compare&slower=1h" + service, 200, "No span is selected"},
		{"view=compare&slower=1ns" + service, 200, "no other spans"},
		{"view=compare&failed=1&from=1s&earlier=3h", 200, "<b>50</b> selected"},
		{"view=compare&operation=other&failed=1" + service, 200, "<b>0</b> others"},
		{"view=traces&failed=1" + service, 200, "50 traces"},
		{"view=traces&q=7", 200, `data-address="?id=` + treetest.ID(7).String() + `&tenant=a&view=trace"`},
		{"view=time&id=7", 200, "Share of the trace"},
		{"view=links&id=7", 200, "No link to this trace"},
		{"view=diff&id=7", 200, "No typical trace"},
		{"view=diff&id=7&other=7", 200, "the same operations"},
		{"view=traces&q={}|rate()by(status)&from=3h", 200, "status=error"},
		{"view=traces&from=2020-01-01+10:00&to=2020-01-01+11:00&zone=120", 200, "65600&tenant=a&to=1577869200&"},
		{"from=24h", 200, "Last 24h"},
		{"from=2020-01-01&to=2020-01-02", 200, "OTEL_EXPORTER_OTLP_ENDPOINT=" + server.OTLP},
		{"view=" + url.QueryEscape(markup), 400, "There is no view"},
		{"from=soon", 400, `"soon" is not a time`},
		{"from=1h&to=2h", 400, "must start before it ends"},
		{"from=7d", 200, "/h<svg"},
		{"from=14d", 200, "50\u00a0% failed"},
		{"from=14d&view=compare&failed=1", 200, "<b>50</b> selected"},
		{"from=14d&view=traces", 200, "a search may cover only 168h"},
		{"from=90d", 400, "336h"},
		{"from=90d&view=compare&failed=1", 400, "336h"},
		{"view=compare&slower=fast", 400, `"fast" is not a duration`},
		{"view=compare&at=3h", 400, "not inside the range"},
		{"view=traces&order=best", 400, "unknown order"},
		{"view=trace&id=xyz", 400, "not a trace ID"},
		{"view=diff&id=7&other=8", 404, "not found"},
	} {
		status, body := get(t, server.API+explorepage.Path+"?"+c.params, "a", "")
		if status != c.status || !strings.Contains(html.UnescapeString(body), c.want) {
			_, shown, _ := strings.Cut(body, "</nav>")
			t.Errorf("%s: got %d %.1500s, want %d with %q", c.params, status, shown, c.status, c.want)
		}
		if strings.Contains(body, "<img") || strings.ContainsAny(body, "\x1b\u202e") {
			t.Errorf("%s: got markup or control characters from spans, want text", c.params)
		}
	}
}

func TestFirstPageFollowsTheSetting(t *testing.T) {
	for enabled, want := range map[string]bool{"true": true, "false": false} {
		server := exploretest.Start(t, "query_frontend: {page: {enabled: "+enabled+"}}")
		_, first := get(t, server.API, "", "")
		_, process := get(t, server.API+"/process", "", "")
		if _, metrics := get(t, server.API+"/metrics", "", ""); strings.Contains(metrics, `route="api_metrics_query`) {
			t.Errorf("enabled: %s: got a query for the document at /, want none", enabled)
		}
		status, _ := get(t, server.API+explorepage.Path, "a", "")
		if got := strings.Contains(first, "<script"); got != want || (status == 200) != want {
			t.Errorf("enabled: %s: got a script: %t, and status %d for a view, want both: %t", enabled, got, status, want)
		}
		if !strings.Contains(first, `role="status"><b>`) || !strings.Contains(process, "otlp-http") {
			t.Errorf("enabled: %s: got %.300q, want the headline at /, and the addresses at /process", enabled, first)
		}
	}
}

func TestQueryThatPanicsFailsOnlyItsView(t *testing.T) {
	page, err := explorepage.New(explorepage.Config{
		API: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("broken") })})
	must(t, err)
	w := httptest.NewRecorder()
	page.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/?from=1h", nil))
	if w.Code < 500 || !strings.Contains(w.Body.String(), "internal error: broken") {
		t.Errorf("got %d %s, want an error of the server with its reason", w.Code, w.Body)
	}
}
