package mcpserver

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/prometheus/client_golang/prometheus"
)

// TestCompareSpans ranks a result of compare() with a very long value, as the tenant of the client.
func TestCompareSpans(t *testing.T) {
	series := func(side, key, value string, spans int) string {
		return fmt.Sprintf(`{"labels":[{"key":"__meta_type","value":{"stringValue":%q}},`+
			`{"key":%q,"value":{"stringValue":%q}}],"value":%d}`, side, key, value, spans)
	}
	long := strings.Repeat("x", 60_000)
	api := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("X-Scope-OrgID"); got != "team-a" {
			t.Errorf("%s: got the tenant %q, want team-a", r.URL.Path, got)
		}
		if strings.Contains(r.FormValue("q"), "event.") {
			fmt.Fprint(w, `{"metrics":{}}`)
			return
		}
		fmt.Fprintf(w, `{"metrics":{},"series":[%s]}`, strings.Join([]string{
			series("selection_total", "name", "nil", 100), series("selection", "name", long, 100),
			series("baseline_total", "name", "nil", 1000), series("baseline", "name", long, 80),
			series("baseline", "name", "other", 920)}, ","))
	})
	server := httptest.NewServer(New(api, "test", "", slog.New(slog.DiscardHandler), prometheus.NewRegistry()))
	defer server.Close()
	transport := &mcp.StreamableClientTransport{Endpoint: server.URL, HTTPClient: &http.Client{Transport: withTenant{}}}
	client := mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, nil)
	session, err := client.Connect(t.Context(), transport, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()

	want := "Selected spans: 100. Other spans: 1000.\n1. name = \"" + long[:192] +
		"… (shortened): 100% of the selected spans, 8% of the others"
	if got := call(t.Context(), session, "compare-spans", map[string]any{"query": "{ status = error }"}); got != want {
		t.Errorf("got %.500s, want %s", got, want)
	}
	if got := call(t.Context(), session, "compare-spans", nil); !strings.HasPrefix(got, "error: nothing to compare") {
		t.Errorf("without arguments: got %s, want the error that there is nothing to compare", got)
	}
}
