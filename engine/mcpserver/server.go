// Package mcpserver lets AI assistants query traces through the Model Context Protocol, with the tools and arguments of
// Tempo's MCP server, the origin of an incident, and a ranked comparison of spans.
//
// [New] returns the handler of /api/mcp. A tool call becomes a request to the HTTP API with the tenant of the client, so
// that all limits apply.
package mcpserver

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/metric"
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
	for _, t := range slices.Concat(queryTools, []tool{originTool, compareTool}, documentTools(documents)) {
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
	// Without sessions, each request may reach another frontend. The rest of the API has no protection against DNS rebinding
	// either, and with it proxies on the same host would have to change the Host header.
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
	get := func(ctx context.Context, target string) (string, error) { return forward(ctx, api, r, target) }
	if t.compute != nil {
		return t.compute(ctx, get, args, time.Now())
	}
	target, err := t.request(args, time.Now())
	if err != nil {
		return "", err
	}
	return get(ctx, target)
}

// forward gets a target of the API with the tenant and the token of a tool call.
func forward(ctx context.Context, api http.Handler, r *mcp.CallToolRequest, target string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return "", err
	}
	if r.Extra != nil {
		for _, name := range []string{"X-Scope-OrgID", "Authorization"} {
			req.Header[http.CanonicalHeaderKey(name)] = r.Extra.Header.Values(name)
		}
	}
	return fetch(api, req)
}

// fetch returns the body of a response.
func fetch(api http.Handler, r *http.Request) (text string, err error) {
	defer func() {
		if p := recover(); p == http.ErrAbortHandler { //nolint:errorlint // a value of panic
			err = fmt.Errorf("the query failed while its result was sent")
		} else if p != nil {
			panic(p)
		}
	}()
	w := &response{header: http.Header{}, status: http.StatusOK}
	api.ServeHTTP(w, r)
	if w.status != http.StatusOK {
		return "", fmt.Errorf("status %d: %s", w.status, strings.TrimSpace(w.body.String()))
	}
	if missing := w.header.Get("Warning"); missing != "" {
		return "", fmt.Errorf("the result is not complete: %s", missing)
	}
	return w.body.String(), nil
}

// response is an http.ResponseWriter that keeps the response.
type response struct {
	header http.Header
	status int
	body   bytes.Buffer
}

// Header implements http.ResponseWriter.
func (w *response) Header() http.Header { return w.header }

// WriteHeader implements http.ResponseWriter.
func (w *response) WriteHeader(status int) { w.status = status }

// Write implements http.ResponseWriter.
func (w *response) Write(b []byte) (int, error) { return w.body.Write(b) }
