package assembly

import (
	"slices"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/reference"
)

// operation describes a route of the HTTP port for docs/reference/openapi.yaml, with a request that tries it.
type operation struct {
	route   string // method and path
	summary string
	params  string // keys of parameters, without those in the path
	body    any    // an example of the request; its type gives the schema
	returns any    // a protobuf message, Go value or schema for JSON; a media type; nil for no body
	status  int    // of success; 0 is 200

	shows   string // text that the response to the example contains, so that an empty one does not pass
	refused int    // status of the example, where a single process cannot carry it out
}

// parameter is in the query, unless it is in the path or its name is capitalized like a header.
type parameter struct{ typ, example, about string }

const exampleTrace = "5b8efff798038103d269b633813fc60c"

// parameters are listed by name. A suffix after # separates several meanings of a name.
var parameters = map[string]parameter{
	"X-Scope-OrgID":  {"string", "", "The tenant, with multitenancy_enabled. Queries accept several, separated by |."},
	"If-Match":       {"string", "", "The ETag of the overrides to replace, or 0 if there are none."},
	"ids":            {"string", exampleTrace, "Up to 1,000 trace IDs, separated by commas."},
	"traceID":        {"string", exampleTrace, "A trace ID of up to 32 hexadecimal digits."},
	"instance":       {"string", "tempod-0", "The ID of an ingester or live-store."},
	"trace":          {"string", exampleTrace, "A trace ID of up to 32 hexadecimal digits."},
	"queryID":        {"string", "0123456789ab", "The ID of a running query."},
	"overrideID":     {"string", "0123456789ab", "The ID of a temporary override."},
	"tag":            {"string", "name", "An attribute or intrinsic. Version 2 takes it as in TraceQL, such as span.http.method."},
	"tenant":         {"string", "single-tenant", "The name of a tenant."},
	"ring":           {"string", "ingester", "The name or the escaped key of a ring."},
	"partition":      {"integer", "0", "The number of a partition."},
	"q":              {"string", `{ span.items > 0 }`, "A TraceQL query that selects spans."},
	"q#metrics":      {"string", `{} | rate() by (name)`, "A TraceQL metrics query."},
	"start":          {"integer", "", "Start of the time range in Unix seconds. A search needs end too."},
	"end":            {"integer", "", "End of the time range in Unix seconds."},
	"start#metrics":  {"string", "", "Start in Unix seconds, nanoseconds or RFC 3339. Default: end minus since."},
	"end#metrics":    {"string", "", "End in Unix seconds, nanoseconds or RFC 3339. Default: now."},
	"since":          {"string", "30m", "Without start: the length of the time range. Default for metrics: 1h."},
	"since#journal":  {"integer", "", "The earliest time to cover, in Unix seconds."},
	"until":          {"integer", "", "The latest time to cover, in Unix seconds."},
	"step":           {"string", "1m", "Time between samples, in seconds or as a duration. Default: by the time range."},
	"exemplars":      {"integer", "5", "The largest number of exemplars."},
	"maxSeries":      {"integer", "", "The largest number of series."},
	"limit":          {"integer", "20", "The largest number of traces, names or values."},
	"cursor":         {"string", "", "With the hint order: empty for the first page, then the field nextCursor that this parameter adds to the response."},
	"quick":          {"boolean", "", aboutQuick},
	"spss":           {"integer", "3", "The largest number of spans per span set."},
	"tags":           {"string", "", "Instead of q: attributes in logfmt, such as service.name=cart."},
	"minDuration":    {"string", "", "The shortest duration of a trace."},
	"maxDuration":    {"string", "", "The longest duration of a trace."},
	"scope":          {"string", "", "One of resource, span, event, link, instrumentation and intrinsic. Default: all."},
	"scope#limits":   {"string", "", "api for what the tenant has set (default), merged for the resulting limits."},
	"maxStaleValues": {"integer", "", "Stop after this many known values in a row."},
	"tokens":         {"boolean", "true", "Include the tokens."},
	"format":         {"string", "json", "json; without it or Accept: application/json, the response is an HTML page."},
	"reason":         {"string", "", "The reason of a change, for the audit log."},

	"q#lookup":                      {"string", "", "A TraceQL query that selects the spans to return. The status is PARTIAL if it leaves some out."},
	"part":                          {"string", "", "One of N parts of the spans, from 0/N to N-1/N. Default: all."},
	"keep_hierarchy":                {"boolean", "", "With q: also return the ancestors of these spans."},
	"ancestor_depth":                {"integer", "", "With keep_hierarchy: the levels of ancestors. Default: -1, all."},
	"match_depth":                   {"integer", "", "With q: the levels of descendants to return; -1 for all. Default: 0."},
	"span_pruning":                  {"boolean", "", "Replace similar leaf spans by a summary span. The status is PARTIAL then."},
	"span_pruning_group_by":         {"string", "", "Patterns of the attributes in which these spans must agree, separated by commas."},
	"span_pruning_min_spans":        {"integer", "", "The smallest group that is replaced. Default: 5."},
	"span_pruning_max_parent_depth": {"integer", "", "The levels of their ancestors that may be replaced too; -1 for all. Default: 1."},

	"partial":                          {"boolean", "", "Accept a result that lacks data. Default: read.allow_partial_results."},
	"X-Allow-Partial-Results":          {"boolean", "", "The same as partial, for clients that can only set headers."},
	"skip-conflicting-overrides-check": {"boolean", "", "Also replace limits that the operator has set."},
}

const aboutQuick = "For a client that only collects IDs: in a large bucket, spans far from the time range then count " +
	"neither for the order nor for the counts of a trace that has its root."

const plainText = "text/plain"

var anyObject = &jsonschema.Schema{Type: "object"}

// operations returns all operations, in an order in which their examples succeed.
func operations() []operation {
	return slices.Concat(queryOperations(), tenantOperations(), traceOperations(), statusOperations(), ringOperations(), pageOperations())
}

func queryOperations() []operation {
	const (
		lookup  = "X-Scope-OrgID X-Allow-Partial-Results partial start end since"
		part    = " q#lookup keep_hierarchy ancestor_depth match_depth span_pruning span_pruning_group_by span_pruning_min_spans span_pruning_max_parent_depth"
		tags    = lookup + " q limit maxStaleValues"
		metrics = "X-Scope-OrgID X-Allow-Partial-Results partial q#metrics start#metrics end#metrics since maxSeries"
	)
	side := object{"traceId": exampleTrace, "start": 1, "end": 1 << 32}
	batches := &jsonschema.Schema{Type: "object", Required: []string{"batches"}, Properties: reference.Schemas{
		"batches": {Type: "array", Items: &jsonschema.Schema{Ref: reference.SchemaPrefix + "trace.v1.ResourceSpans"}},
	}}
	return []operation{
		{route: "GET /api/traces/{traceID}", summary: "Get a trace; 404 if it is unknown",
			params: lookup, returns: batches, shows: "buy"},
		{route: "GET /api/v2/traces/{traceID}", summary: "Get a trace with a status; an unknown one is empty",
			params: lookup + " part" + part, returns: &tempopb.TraceByIDResponse{}, shows: "buy"},
		{route: "GET /api/v2/traces", summary: "Get many traces as protobuf: a field 1 of type TracesData for each of the " +
			"first IDs, which is empty if only the lookup of that trace can say what it lacks",
			params: lookup + " ids", returns: "application/protobuf", shows: "buy"},
		{route: "POST /api/v2/traces/diff", summary: "Compare two traces; start, end and format are optional", params: "X-Scope-OrgID",
			body: object{"base": side, "compare": side, "format": "trace-summary-v0-native"}, returns: anyObject, shows: "buy"},
		{route: "GET /api/search", summary: "Search traces",
			params:  lookup + " q limit cursor quick spss tags minDuration maxDuration",
			returns: &tempopb.SearchResponse{}, shows: "buy"},
		{route: "GET /api/search/tags", summary: "List the names of attributes",
			params: tags + " scope", returns: &tempopb.SearchTagsResponse{}, shows: "items"},
		{route: "GET /api/v2/search/tags", summary: "List the names of attributes by scope",
			params: tags + " scope", returns: &tempopb.SearchTagsV2Response{}, shows: "items"},
		{route: "GET /api/search/tag/{tag}/values", summary: "List the values of an attribute",
			params: tags, returns: &tempopb.SearchTagValuesResponse{}, shows: "buy"},
		{route: "GET /api/v2/search/tag/{tag}/values", summary: "List the values of an attribute with their types",
			params: tags, returns: &tempopb.SearchTagValuesV2Response{}, shows: "buy"},
		{route: "GET /api/metrics/query_range", summary: "Compute time series from spans",
			params: metrics + " step exemplars", returns: &tempopb.QueryRangeResponse{}, shows: "buy"},
		{route: "GET /api/metrics/query", summary: "Compute one value per series from spans",
			params: metrics, returns: &tempopb.QueryInstantResponse{}, shows: "buy"},
	}
}

func traceOperations() []operation {
	const pin = traceapi.Pins + "/{traceID}"
	return []operation{
		{route: "PUT " + pin, summary: "Keep a trace beyond the retention", params: "X-Scope-OrgID",
			body: traceapi.PinRequest{Reason: "incident 42"}, returns: traceapi.Pin{}, shows: "incident 42"},
		{route: "GET " + traceapi.Pins, summary: "List the pinned traces", params: "X-Scope-OrgID",
			returns: traceapi.PinList{}, shows: exampleTrace},
		{route: "DELETE " + pin, summary: "Remove the pin of a trace", params: "X-Scope-OrgID",
			body: traceapi.PinRequest{Reason: "resolved"}, returns: traceapi.Pin{}, shows: exampleTrace},
		{route: "POST " + traceapi.Deletions, summary: "Delete traces, or count them in a dry run", params: "X-Scope-OrgID",
			body: traceapi.DeleteRequest{TraceIDs: []string{"abc"}, Reason: "ticket 7"}, returns: traceapi.DeleteResponse{}, shows: "deletion"},
		{route: "GET " + traceapi.Deletions, summary: "List the deletions with their states", params: "X-Scope-OrgID",
			returns: traceapi.DeletionList{}, shows: "ticket 7"},
		{route: "GET " + traceapi.StoredTimes, summary: "List the ranges of time in which spans are stored",
			params: "X-Scope-OrgID", returns: traceapi.Stored{}, shows: "ranges"},
		{route: "GET " + traceapi.SizePath, summary: "Rank attributes, services and span names by their stored bytes",
			params: "X-Scope-OrgID start end limit", returns: traceapi.Size{}, shows: "attributes"},
		{route: "GET " + traceapi.UnkeptTraces, summary: "List the deleted traces and the retention, for an import",
			params: "X-Scope-OrgID", returns: traceapi.Unkept{}, shows: "abc"},
		{route: "GET " + traceapi.Losses, summary: "List the spans that damaged disks have lost",
			returns: traceapi.LossList{}, shows: "losses"},
		{route: "DELETE " + traceapi.Losses + "/{instance}", summary: "Accept the losses of an instance",
			body: traceapi.AcceptRequest{Reason: "disk replaced"}, returns: traceapi.LossList{}, refused: 404},
	}
}

func tenantOperations() []operation {
	const change = "X-Scope-OrgID If-Match skip-conflicting-overrides-check"
	limits := object{"metrics_generator": object{"collection_interval": "30s"}}
	return []operation{
		{route: "POST /api/overrides", summary: "Replace the tenant's own limits", params: change, body: limits},
		{route: "PATCH /api/overrides", summary: "Change the tenant's own limits by a JSON merge patch",
			params: change, body: limits, returns: anyObject},
		{route: "GET /api/overrides", summary: "Get the tenant's own limits, with their version as ETag",
			params: "X-Scope-OrgID scope#limits", returns: anyObject, shows: "30s"},
		{route: "DELETE /api/overrides", summary: "Remove the tenant's own limits", params: "X-Scope-OrgID If-Match"},
		{route: "GET " + traceapi.Queries, summary: "List the running queries of all query-frontends",
			params: "X-Scope-OrgID", returns: traceapi.QueryList{}, shows: "queries"},
		{route: "GET " + traceapi.RecentQueries, summary: "List the finished queries by their form",
			params: "X-Scope-OrgID", returns: traceapi.QueryFormList{}, shows: "span.items"},
		{route: "DELETE " + traceapi.Queries + "/{queryID}", summary: "Cancel a query", params: "X-Scope-OrgID",
			body: traceapi.CancelRequest{Reason: "too slow"}, returns: traceapi.Query{}, refused: 404},
		{route: "PUT " + traceapi.Overrides, summary: "Block the form of a query, or change limits, for a while",
			body: traceapi.OverrideRequest{Tenant: "single-tenant", Reason: "incident 43",
				Limits: map[string]string{"read.max_search_duration": "24h"}},
			returns: traceapi.OverrideList{}, shows: "incident 43"},
		{route: "GET " + traceapi.Overrides, summary: "List the temporary overrides", params: "X-Scope-OrgID",
			returns: traceapi.OverrideList{}, shows: "incident 43"},
		{route: "GET " + traceapi.Limits, summary: "List the limits in force with their sources",
			params: "X-Scope-OrgID", returns: traceapi.LimitList{}, shows: "temporary"},
		{route: "DELETE " + traceapi.Overrides + "/{overrideID}", summary: "Lift a temporary override",
			body: traceapi.LiftRequest{Reason: "resolved"}, returns: traceapi.OverrideList{}, refused: 404},
		{route: "POST /api/mcp", summary: "Call the Model Context Protocol", params: "X-Scope-OrgID",
			body: object{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}, returns: anyObject, shows: "traceql"},
		{route: "GET " + server.UsagePath, summary: "Get the received bytes by the attributes of cost attribution",
			returns: plainText,
			shows:   "tempo_usage_tracker_bytes_received_total{service_name="},
		{route: "GET " + server.GeneratedPath, summary: "Get the metrics made of spans", params: "tenant",
			returns: plainText},
	}
}

func statusOperations() []operation {
	return []operation{
		{route: "GET /", summary: "Show services and traces, or else the process", returns: "text/html"},
		{route: "GET /process", summary: "Show the addresses and pages of the process", returns: "text/html", shows: "otlp"},
		{route: "GET /api/page", summary: "Draw a view for the page at /; its parameters and markup may change",
			params: "X-Scope-OrgID", returns: "text/html", shows: "shop"},
		{route: "GET /ready", summary: "Check readiness; 503 names what is missing", returns: plainText},
		{route: "GET /metrics", summary: "Get the metrics of the process", returns: plainText},
		{route: "GET /api/echo", summary: "Check the connection, as Grafana does", returns: plainText},
		{route: "GET /api/status/buildinfo", summary: "Get the version", returns: BuildInfo{}},
		{route: "GET /status", summary: "Show all status pages in one", returns: plainText},
		{route: "GET /status/version", summary: "Show the version", returns: plainText},
		{route: "GET /status/services", summary: "List the services of the process", returns: plainText},
		{route: "GET /status/replicas", summary: "List the replicas with the same recent spans", returns: plainText},
		{route: "GET /status/endpoints", summary: "List the paths that the process serves", returns: plainText},
		{route: "GET /status/config", summary: "Show the settings of the rings", returns: plainText},
		{route: "GET /status/overrides", summary: "List the tenants with overrides", returns: plainText},
		{route: "GET /status/overrides/{tenant}", summary: "Show the limits of a tenant", returns: plainText},
		{route: "GET /status/runtime_config", summary: "Show the write limits of all tenants", returns: plainText},
		{route: "GET /status/metrics-generator", summary: "List the labels with the most values", returns: plainText},
	}
}

func ringOperations() []operation {
	const reason = "the machine was retired"
	return []operation{
		{route: "GET " + ringapi.PatternRings, summary: "List the rings", returns: ringapi.RingList{}},
		{route: "GET " + ringapi.PathJournal, summary: "Get the journal of the rings, in the format of ringctl history",
			params: "since#journal until", returns: plainText, refused: 404},
		{route: "GET " + ringapi.PatternRing, summary: "Get a ring", params: "tokens", returns: ringapi.Ring{}, shows: "node-0"},
		{route: "GET " + ringapi.PatternPartitionRing, summary: "Get a partition ring",
			params: "tokens", returns: ringapi.PartitionRing{}, shows: "node-0"},
		{route: "GET " + ringapi.PatternPartition, summary: "Get a partition", params: "tokens", returns: ringapi.Partition{}},
		{route: "GET " + ringapi.PatternPartitionDrain, summary: "Get the progress of a drain", returns: ringapi.DrainStatus{}},
		{route: "GET " + ringapi.PathNode, summary: "Get the readiness, ring settings and leases of this process", returns: ringapi.Node{}},
		{route: "GET " + ringapi.PatternSpanLog, summary: "Get the Kafka topic and its consumers", returns: ringapi.SpanLog{}},
		{route: "GET " + ringapi.PatternTrace, summary: "Count a trace's recent spans here", returns: ringapi.TraceCopy{}},
		{route: "POST " + ringapi.PatternPartition, summary: "Change the state or lock of a partition",
			body: ringapi.PartitionRequest{State: "ACTIVE", Reason: "scale up"}, returns: ringapi.Change{}},
		{route: "POST " + ringapi.PatternForget, summary: "Remove a dead instance",
			body: ringapi.ForgetRequest{Instance: "node-0", Reason: reason}, returns: ringapi.Change{}, refused: 409},
		{route: "POST " + ringapi.PatternPartitionRemove, summary: "Remove an inactive partition without owners",
			body: ringapi.PartitionRemoveRequest{Reason: reason}, returns: ringapi.Change{}, refused: 409},
		{route: "POST " + ringapi.PatternOwnerRemove, summary: "Remove a stopped owner of a partition",
			body: ringapi.OwnerRemoveRequest{Owner: "node-0", Reason: reason}, returns: ringapi.Change{}, refused: 409},
	}
}

// pageOperations returns the routes that tools for Tempo's rings use.
func pageOperations() []operation {
	const partition, owner = " /live-store/prepare-partition-downscale", " /live-store/prepare-downscale"
	all := []operation{
		{route: "GET /memberlist", summary: "Show the gossip cluster", params: "format", returns: anyObject},
		{route: "GET /compactor/ring", summary: "Backend-worker ring, as in Tempo 2", params: "format", returns: ringapi.RingPage{}},
		{route: "GET" + partition, summary: "Get the state of this live-store's partition", returns: anyObject},
		{route: "POST" + partition, summary: "Deactivate this live-store's partition", params: "reason",
			returns: anyObject, refused: 409},
		{route: "POST" + owner, summary: "Give up the partition at the next shutdown", params: "reason",
			status: 204, refused: 409},
		{route: "GET" + owner, summary: "Check whether the partition will be given up", returns: plainText},
		{route: "DELETE" + owner, summary: "Keep the partition at the next shutdown", params: "reason", status: 204},
		{route: "DELETE" + partition, summary: "Activate this live-store's partition again", params: "reason", returns: anyObject},
	}
	for _, r := range config.RingTable {
		op := operation{route: "GET " + r.Path, summary: r.Title, params: "format", returns: ringapi.RingPage{}}
		if r.Partitions != nil {
			op.returns = ringapi.PartitionPage{}
		}
		all = append(all, op)
	}
	return all
}
