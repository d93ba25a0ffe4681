package mcpserver

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/prometheus/client_golang/prometheus"
)

// withTenant adds the header that selects the tenant, as an assistant is configured to do.
type withTenant struct{}

// RoundTrip implements http.RoundTripper.
func (withTenant) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("X-Scope-OrgID", "team-a")
	return http.DefaultTransport.RoundTrip(r)
}

// connect returns a session of the official client with a server whose API echoes requests.
func connect(t *testing.T) *mcp.ClientSession {
	t.Helper()
	api := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/v2/traces/none" {
			http.Error(w, "bad trace id", http.StatusBadRequest)
			return
		}
		if r.Method == http.MethodPost {
			io.Copy(w, r.Body) //nolint:errcheck // a buffer
			return
		}
		if r.URL.Path == "/api/v2/traces/cut" {
			w.Header().Set("Warning", `199 - "one block"`)
			fmt.Fprint(w, `{"trace": {}}`)
			return
		}
		fmt.Fprintf(w, "%s %s tenant=%s q=%s", r.Method, r.URL.EscapedPath(), r.Header.Get("X-Scope-OrgID"), r.URL.Query().Get("q"))
		if q := r.URL.Query(); q.Has("start") {
			io.WriteString(w, " start="+q.Get("start")+" end="+q.Get("end")) //nolint:errcheck // a buffer
		}
	})
	server := httptest.NewServer(New(api, "test", "target: all\n", slog.New(slog.DiscardHandler), prometheus.NewRegistry()))
	t.Cleanup(server.Close)
	client := mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, nil)
	session, err := client.Connect(t.Context(), &mcp.StreamableClientTransport{Endpoint: server.URL, HTTPClient: &http.Client{Transport: withTenant{}}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { session.Close() })
	return session
}

func TestTools(t *testing.T) {
	session := connect(t)
	list, err := session.ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, tool := range list.Tools {
		names = append(names, tool.Name)
		if !tool.Annotations.ReadOnlyHint {
			t.Errorf("%s is not marked as read-only", tool.Name)
		}
	}
	slices.Sort(names)
	want := "compare-spans docs-config docs-traceql find-origin get-attribute-names get-attribute-values get-trace " +
		"traceql-metrics-instant traceql-metrics-range traceql-search traces-diff"
	if got := strings.Join(names, " "); got != want {
		t.Errorf("got the tools %s, want %s", got, want)
	}
	times := map[string]any{"start": "2026-01-02T03:04:05Z", "end": "2026-01-02T04:04:05Z"}
	with := func(more map[string]any) map[string]any {
		for k, v := range times {
			more[k] = v
		}
		return more
	}
	for _, c := range []struct {
		tool string
		args map[string]any
		want string
	}{
		{"traceql-search", with(map[string]any{"query": "{ status = error }"}), "GET /api/search tenant=team-a q={ status = error } start=1767323045 end=1767326645"},
		{"traceql-metrics-instant", with(map[string]any{"query": "{} | rate()"}), "GET /api/metrics/query tenant=team-a q={} | rate() start=1767323045 end=1767326645"},
		{"traceql-metrics-range", with(map[string]any{"query": "{} | rate()"}), "GET /api/metrics/query_range tenant=team-a q={} | rate() start=1767323045 end=1767326645"},
		{"get-trace", map[string]any{"trace_id": "0a"}, "GET /api/v2/traces/0a tenant=team-a q="},
		{"get-attribute-names", nil, "GET /api/v2/search/tags tenant=team-a q="},
		{"get-attribute-names", with(map[string]any{}), "search/tags tenant=team-a q= start=1767323045 end=1767326645"},
		{"get-attribute-values", map[string]any{"name": "span.a/b", "filter-query": "{ name = `x` }"}, "GET /api/v2/search/tag/span.a%2Fb/values tenant=team-a q={ name = `x` }"},
		{"traceql-search", map[string]any{"query": "{}", "environment": "a"}, `resource.deployment.environment = "a"`},
		{"get-attribute-names", map[string]any{"namespace": "a"}, `resource.k8s.namespace.name = "a"`},
		{"get-trace", map[string]any{"trace_id": "cut"}, `{"message":"one block","status":"PARTIAL","trace":{}}`},
		{"docs-traceql", map[string]any{"name": "metrics"}, "## Metrics"},
		{"docs-config", map[string]any{"name": "reference"}, "target: all"},
		{"traceql-search", map[string]any{"query": "{} | rate()"}, "error: this is a metrics query"},
		{"traceql-metrics-instant", map[string]any{"query": "{}"}, "error: this is a search query"},
		{"traceql-search", map[string]any{"query": "{ status = }"}, "error: invalid TraceQL"},
		{"traceql-search", map[string]any{"query": "{}", "start": "yesterday"}, "error: parsing time"},
		{"get-trace", map[string]any{"trace_id": "none"}, "error: status 400: bad trace id"},
		{"traces-diff", map[string]any{"base_trace_id": "1", "compare_trace_id": "2", "base_start": times["start"],
			"base_end": times["end"]}, `{"base":{"end":1767326645,"start":1767323045,"traceId":"1"},` +
			`"compare":{"end":0,"start":0,"traceId":"2"},"format":"trace-summary-v0-composed"}`},
		{"traces-diff", map[string]any{"base_trace_id": "1", "compare_trace_id": "2", "base_end": times["end"]},
			"error: base_start and base_end are needed together"},
		{"get-trace", nil, "error: argument trace_id is missing"},
	} {
		if got := call(t.Context(), session, c.tool, c.args); !strings.Contains(got, c.want) {
			t.Errorf("%s %v: got %.200s, want %s", c.tool, c.args, got, c.want)
		}
	}
}

func TestALargePatchMakesRoomForTheSummary(t *testing.T) {
	got := withoutLargePatch(fmt.Appendf(nil, `{"summary":{},"patch":"%s"}`, strings.Repeat("x", maxResultBytes)))
	if want := `{"patchOmitted":{"bytes":50002,"reason":"over_budget"},"summary":{}}`; string(got) != want {
		t.Errorf("got %.200s, want %s", got, want)
	}
}

func call(ctx context.Context, session *mcp.ClientSession, name string, args map[string]any) string {
	result, err := session.CallTool(ctx, &mcp.CallToolParams{Name: name, Arguments: args})
	if err != nil {
		return "protocol error: " + err.Error()
	}
	text := result.Content[0].(*mcp.TextContent).Text
	if result.IsError {
		return "error: " + text
	}
	return text
}

// Every document has text: its sections exist in the documentation.
func TestDocuments(t *testing.T) {
	session := connect(t)
	list, err := session.ListResources(t.Context(), nil)
	if err != nil || len(list.Resources) != 6 {
		t.Fatalf("resources: %v %v", list, err)
	}
	for _, r := range list.Resources {
		read, err := session.ReadResource(t.Context(), &mcp.ReadResourceParams{URI: r.URI})
		if err != nil || len(read.Contents[0].Text) < 20 {
			t.Errorf("%s: %v %v", r.URI, read, err)
		}
	}
}
