package mcpserver

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// tool describes one MCP tool. One of request, text, compute and send is set.
type tool struct {
	name, about string
	args        []argument
	// kind and version describe the result, encoding is its format.
	kind, encoding, version string
	// narrow tells the client how to get a smaller result.
	narrow string

	request func(args map[string]string, now time.Time) (target string, err error) // to the HTTP API
	text    func(args map[string]string) (string, error)
	compute func(ctx context.Context, api explore.API, args map[string]string, now time.Time) (string, error)
	send    func(ctx context.Context, api *traceclient.Client, args map[string]string) (string, error)
}

type argument struct {
	name, about string
	required    bool
	values      []string // nil: any
}

// schema returns the JSON schema of the arguments.
func (t *tool) schema() map[string]any {
	properties, required := map[string]any{}, []string{}
	for _, a := range t.args {
		p := map[string]any{"type": "string", "description": a.about}
		if a.values != nil {
			p["enum"] = a.values
		}
		properties[a.name] = p
		if a.required {
			required = append(required, a.name)
		}
	}
	return map[string]any{"type": "object", "properties": properties, "required": required}
}

func (t *tool) meta() mcp.Meta {
	return mcp.Meta{"type": t.kind, "encoding": t.encoding, "version": t.version}
}

var (
	startArgument = argument{name: "start", about: "Start of the time range in RFC 3339 format; an hour before the end by default"}
	endArgument   = argument{name: "end", about: "End of the time range in RFC 3339 format; now by default"}

	environmentArgument = argument{name: "environment", about: "Only the spans of this deployment environment"}
	namespaceArgument   = argument{name: "namespace", about: "Only the spans of this Kubernetes or service namespace"}
)

func placeOf(args map[string]string) explore.Place {
	return explore.Place{Environment: args[environmentArgument.name], Namespace: args[namespaceArgument.name]}
}

// queryArguments returns the arguments of a search or a metrics query.
func queryArguments(about string) []argument {
	return []argument{{name: "query", about: about, required: true}, startArgument, endArgument, environmentArgument,
		namespaceArgument}
}

const narrowMetrics = "Add conditions, group by fewer attributes, or append | topk(10). " +
	"In place of compare(), use the tool compare-spans."

// queryTools have the names, arguments and result types of Tempo's tools, so that prompts written for Tempo work.
var queryTools = []tool{
	{name: "traceql-search", about: "Find traces with a TraceQL query, for example { status = error && resource.service.name = \"checkout\" }",
		args:   queryArguments("TraceQL search query"),
		narrow: "Add conditions, use a shorter range, or remove fields from select() and by().",
		kind:   "search-results", encoding: "json", version: "1", request: search("/api/search", false)},
	{name: "traceql-metrics-instant", about: "Compute one value per series from spans, such as an error rate or a latency quantile. Prefer it to the range query unless the course over time matters",
		args:   queryArguments("TraceQL metrics query, for example { status = error } | rate() by (resource.service.name)"),
		narrow: narrowMetrics,
		kind:   "metrics-instant", encoding: "json", version: "1", request: search("/api/metrics/query", true)},
	{name: "traceql-metrics-range", about: "Compute series over time from spans",
		args:   queryArguments("TraceQL metrics query"),
		narrow: narrowMetrics,
		kind:   "metrics-range", encoding: "json", version: "1", request: search("/api/metrics/query_range", true)},
	{name: "get-trace", about: "Read the spans of a trace",
		args: []argument{{name: "trace_id", about: "Trace ID in hexadecimal", required: true},
			{name: "query", about: "Only the spans that match this TraceQL filter, for example { status = error }"}},
		narrow: "Select spans with the argument query, such as { status = error } or { duration > 100ms }.",
		kind:   "trace", encoding: "json", version: "2", request: func(args map[string]string, _ time.Time) (string, error) {
			target := "/api/v2/traces/" + url.PathEscape(args["trace_id"])
			if q := args["query"]; q != "" {
				target += "?" + url.Values{"q": {q}}.Encode()
			}
			return target, nil
		}},
	{name: "get-attribute-names", about: "List the attributes that spans have and that queries can use",
		args: []argument{
			{name: "scope", about: "Only attributes of this scope: span, resource, event, link or instrumentation"},
			startArgument, endArgument, environmentArgument, namespaceArgument},
		narrow: "List one scope with the argument scope.",
		kind:   "attribute-names", encoding: "json", version: "2",
		request: func(args map[string]string, now time.Time) (string, error) {
			return tagRequest("/api/v2/search/tags", url.Values{"scope": {args["scope"]}}, args, now)
		}},
	{name: "get-attribute-values", about: "List the values of an attribute, for example all services with resource.service.name",
		args: []argument{
			{name: "name", about: "Attribute with its scope, for example span.http.request.method", required: true},
			{name: "filter-query", about: "Only values of spans that match this TraceQL filter, for example { resource.service.name = \"checkout\" }"},
			startArgument, endArgument, environmentArgument, namespaceArgument,
		},
		narrow: "Select spans with the argument filter-query.",
		kind:   "attribute-values", encoding: "json", version: "2",
		request: func(args map[string]string, now time.Time) (string, error) {
			filter := url.Values{}
			if q := args["filter-query"]; q != "" {
				if _, err := traceql.Parse(q); err != nil {
					return "", queryError(err)
				}
				filter.Set("q", q)
			}
			return tagRequest("/api/v2/search/tag/"+url.PathEscape(args["name"])+"/values", filter, args, now)
		}},
}

func queryError(err error) error {
	return fmt.Errorf("invalid TraceQL, see the tool docs-traceql: %w", err)
}

// search returns the request for a search or a metrics query.
func search(path string, metrics bool) func(map[string]string, time.Time) (string, error) {
	return func(args map[string]string, now time.Time) (string, error) {
		q, err := traceql.Parse(args["query"])
		switch {
		case err != nil:
			return "", queryError(err)
		case metrics && q.Metric == nil:
			return "", errors.New("this is a search query; use the tool traceql-search, or add a function such as | rate()")
		case !metrics && q.Metric != nil:
			return "", errors.New("this is a metrics query; use the tool traceql-metrics-instant or traceql-metrics-range")
		}
		return inRange(path, url.Values{"q": {args["query"]}}, args, now)
	}
}

// inRange returns a request with some parameters and the time range of the arguments.
func inRange(path string, params url.Values, args map[string]string, now time.Time) (string, error) {
	end, err := moment(args["end"], now)
	if err != nil {
		return "", err
	}
	start, err := moment(args["start"], end.Add(-time.Hour))
	if err != nil {
		return "", err
	}
	params.Set("start", strconv.FormatInt(start.Unix(), 10))
	params.Set("end", strconv.FormatInt(end.Unix(), 10))
	return path + "?" + params.Encode(), nil
}

// tagRequest returns the request for a list of tags or values. Without a time range, the API chooses one.
func tagRequest(path string, params url.Values, args map[string]string, now time.Time) (string, error) {
	if args["start"] == "" && args["end"] == "" {
		return path + "?" + params.Encode(), nil
	}
	return inRange(path, params, args, now)
}

func moment(text string, otherwise time.Time) (time.Time, error) {
	if text == "" {
		return otherwise, nil
	}
	return time.Parse(time.RFC3339, text)
}
