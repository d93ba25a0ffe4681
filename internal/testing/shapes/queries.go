package shapes

import "fmt"

// Kind is the endpoint of a query, and what is counted in its result.
type Kind uint8

// The kinds.
const (
	Search  Kind = iota // traces, at most SearchLimit
	Lookup              // spans of the trace whose ID is the text
	Tags                // nothing
	Count               // the sum of all samples
	Compare             // nothing
)

// SearchLimit is the limit of searches.
const SearchLimit = 20

// Query is a query of [Tenant] with its result.
type Query struct {
	Name string
	Kind Kind
	Text string
	Want int
}

// Queries returns the ten queries that are measured for each shape.
func (t *Truth) Queries() []Query {
	return []Query{
		{"service", Search, `{resource.service.name="s0"}`, min(t.Traces, SearchLimit)},
		{"trace", Lookup, t.Trace.String(), t.TraceSpans},
		{"tags", Tags, "", 0},
		{"all", Count, `{} | count_over_time()`, t.Spans},
		{"errors", Count, `{status=error} | count_over_time() by (resource.service.name)`, t.Errors},
		{"rare key", Count, `{span.retry=true} | count_over_time()`, t.Retries},
		{"text", Count, `{span.message=~"Timeout.*"} | count_over_time()`, t.Timeouts},
		{"request", Search, fmt.Sprintf(`{.request.id=%q}`, t.Request), 1},
		{"structure", Search, `{span.retry=true} >> {status=error && duration>1m}`, 0},
		{"compare", Compare, `{nestedSetParent<0} | compare({status=error})`, 0},
	}
}
