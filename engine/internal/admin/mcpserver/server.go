// Package mcpserver lets AI assistants query traces through the Model Context Protocol, with the tools and arguments of
// Tempo's MCP server, the origin of an incident, and a ranked comparison of spans.
//
// [New] returns the handler of /api/mcp. A tool call becomes a request to the HTTP API with the tenant of the client, so
// that all limits apply.
package mcpserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/admin/localapi"
	"github.com/ringctl/ringctl/internal/support/metric"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// New returns a server that calls api, the handler of the query API. defaults is a configuration file with all defaults.
func New(api http.Handler, version, defaults string, log *slog.Logger, reg prometheus.Registerer) http.Handler {
	calls := metric.NewCounterVec(prometheus.CounterOpts{Name: "tempo_query_frontend_mcp_calls_total", Help: "Calls of MCP tools."}, []string{"tool"})
	reg.MustRegister(calls)
	server := mcp.NewServer(&mcp.Implementation{Name: "tempo", Version: version}, nil)
	documents := readDocuments(defaults)
	for _, d := range documents {
		server.AddResource(&mcp.Resource{URI: d.uri(), Name: d.title, Description: d.about, MIMEType: markdown},
			func(context.Context, *mcp.ReadResourceRequest) (*mcp.ReadResourceResult, error) {
				return &mcp.ReadResourceResult{Contents: []*mcp.ResourceContents{{URI: d.uri(), MIMEType: markdown, Text: d.text}}}, nil
			})
	}
	no := false
	for _, t := range slices.Concat(queryTools, []tool{diffTool, originTool, compareTool}, documentTools(documents)) {
		server.AddTool(&mcp.Tool{Name: t.name, Description: t.about, InputSchema: t.schema(),
			Annotations: &mcp.ToolAnnotations{ReadOnlyHint: true, DestructiveHint: &no, OpenWorldHint: &no}},
			func(ctx context.Context, r *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
				calls.WithLabelValues(t.name).Inc()
				text, err := t.call(ctx, api, r)
				if err != nil {
					log.Debug("MCP tool failed", "tool", t.name, "err", err)
					text = limited(err.Error(), "")
					return &mcp.CallToolResult{IsError: true, Content: []mcp.Content{&mcp.TextContent{Text: text}}}, nil
				}
				text = limited(text, t.narrow)
				return &mcp.CallToolResult{Meta: t.meta(), Content: []mcp.Content{&mcp.TextContent{Text: text}}}, nil
			})
	}
	// Without sessions, each request may reach another frontend. The listener checks the Host header for the whole API.
	// The check of the library would also refuse the names that a user has allowed.
	return mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return server },
		&mcp.StreamableHTTPOptions{Stateless: true, JSONResponse: true, DisableLocalhostProtection: true})
}

// call runs the tool with the arguments of a request.
func (t *tool) call(ctx context.Context, api http.Handler, r *mcp.CallToolRequest) (string, error) {
	args := map[string]string{}
	if len(r.Params.Arguments) > 0 {
		if err := json.Unmarshal(r.Params.Arguments, &args); err != nil {
			return "", fmt.Errorf("the arguments must be texts: %w", err)
		}
	}
	for _, a := range t.args {
		if a.required && args[a.name] == "" {
			return "", fmt.Errorf("argument %s is missing", a.name)
		}
	}
	if t.text != nil {
		return t.text(args)
	}
	transport := localapi.Transport{Handler: api}
	if r.Extra != nil {
		transport.Header = r.Extra.Header
	}
	text, err := t.query(ctx, localapi.New(transport), args)
	if refusal, ok := errors.AsType[*traceclient.StatusError](err); ok {
		return "", refusal // without the address and the hints, which concern ringctl
	}
	return text, err
}

// query runs a tool that reads spans.
func (t *tool) query(ctx context.Context, api localapi.Client, args map[string]string) (string, error) {
	if t.send != nil {
		return t.send(ctx, api.Client, args)
	}
	place := placeOf(args)
	if t.compute != nil {
		return t.compute(ctx, explore.In(api, place), args, time.Now())
	}
	target, err := t.request(args, time.Now())
	if err != nil {
		return "", err
	}
	path, query, _ := strings.Cut(target, "?")
	params, _ := url.ParseQuery(query) // the tool has encoded it
	if place != (explore.Place{}) {
		limited, err := explore.WithPlace(cmp.Or(params.Get("q"), "{}"), place)
		if err != nil {
			return "", err
		}
		params.Set("q", limited)
	}
	body, missing, err := api.Query(ctx, path, params)
	if err != nil || missing == "" {
		return string(body), err
	}
	var fields map[string]json.RawMessage // a client of the tool does not see the header that says what is missing
	if json.Unmarshal(body, &fields) != nil || fields == nil {
		return "", fmt.Errorf("the result is not complete: %s", missing)
	}
	fields["status"], fields["message"] = encode("PARTIAL"), encode(missing)
	return string(encode(fields)), nil
}
