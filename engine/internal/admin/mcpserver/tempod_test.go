package mcpserver_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

type asTenant string

func (tenant asTenant) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("X-Scope-OrgID", string(tenant))
	return http.DefaultTransport.RoundTrip(r)
}

// TestOnTempod calls every tool with the official client, on data whose results exceed the limit.
func TestOnTempod(t *testing.T) {
	testsize.OnlyLong(t)
	server := exploretest.Start(t, "query_frontend: {mcp_server: {enabled: true}}")
	start := treetest.Start.Add(-time.Minute)
	otlp, _, _ := exploretest.Traffic{Start: start, Length: time.Minute, Requests: 2000,
		Hit: func(_ *rand.Rand, r exploretest.Request, _ bool) bool { return r["resource.service.version"] == "1.2" },
	}.Generate(1)
	server.Push(t, "a", otlp)
	spans := treetest.Random(rand.New(rand.NewPCG(1, 1)), 2000)
	for i := range spans {
		spans[i].Attributes = []string{fmt.Sprintf("%040d", i), "<é>", "text", fmt.Sprintf("%050d", i)}
	}
	spans[0].Attributes = []string{"prompt", strings.Repeat("é\"", 600)}
	server.Push(t, "a", treetest.OTLP(treetest.ID(1), spans...))
	transport := &mcp.StreamableClientTransport{Endpoint: server.API + "/api/mcp",
		HTTPClient: &http.Client{Transport: asTenant("a")}}
	client := mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, nil)
	session, err := client.Connect(t.Context(), transport, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()

	const comparison = "{} | compare({ duration > 800ms }, 50)"
	type args = map[string]any
	for _, c := range []struct {
		tool    string
		args    args
		partial bool
		want    string
	}{
		{"compare-spans", args{"query": "{ duration > 800ms }", "service": "shop"}, false,
			`1. resource.service.version = "1.2": 9`},
		{"find-origin", args{"service": "shop"}, false, "lose the most time in GET /cart of shop"},
		{"traceql-metrics-instant", args{"query": comparison}, true, "compare-spans"},
		{"traceql-metrics-range", args{"query": "{} | rate() by (span.customer.id)"}, true, `"samples":[{`},
		{"traceql-metrics-instant", args{"query": "{} | count_over_time()"}, false, `"value":4000`},
		{"traceql-search", args{"query": "{ span.text != nil } | by(span.text)"}, true, "select()"},
		{"get-trace", args{"trace_id": "1"}, true, `(shortened)`},
		{"get-trace", args{"trace_id": "1", "query": `{ name = "root" }`}, false, `"name":"root"`},
		{"get-attribute-names", args{}, true, `"tags":["`},
		{"get-attribute-values", args{"name": "span.text"}, true, "filter-query"},
		{"docs-config", args{"name": "reference"}, false, "mcp_server"},
		{"docs-config", args{"name": "overview"}, false, "# Configuring tempod"},
		{"docs-config", args{"name": "overview", "page": "0"}, false, "no page"},
		{"docs-config", args{"name": strings.Repeat("x", 60_000)}, true, "PARTIAL"},
	} {
		c.args["start"], c.args["end"] = start.Format(time.RFC3339), start.Add(2*time.Minute).Format(time.RFC3339)
		result, err := session.CallTool(t.Context(), &mcp.CallToolParams{Name: c.tool, Arguments: c.args})
		if err != nil {
			t.Fatal(err)
		}
		got := result.Content[0].(*mcp.TextContent).Text
		partial, valid := strings.Contains(got, "its end is left out"), json.Valid([]byte(got))
		if len(got) > 50_000 || partial != c.partial || !strings.Contains(got, c.want) ||
			valid != (result.Meta["encoding"] == "json") {
			t.Errorf("%s %.80v: got %d bytes, valid JSON %t: %.500s\nwant at most 50,000 with %s, cut %t",
				c.tool, c.args, len(got), valid, got, c.want, c.partial)
		}
	}
}
