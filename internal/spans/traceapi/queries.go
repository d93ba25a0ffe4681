package traceapi

import (
	"net"
	"strings"
	"time"
)

// The paths about queries. They concern every tenant that the token and the header X-Scope-OrgID permit.
const (
	Queries       = "/api/queries" // GET returns a [QueryList]; DELETE of Queries + "/" + an ID takes a [CancelRequest]
	RecentQueries = Queries + "/recent"
)

// QueryList lists the running queries of all query-frontends, the most expensive first.
type QueryList struct {
	Queries []Query `json:"queries"`
	// Omitted counts the cheaper queries that did not fit.
	Omitted int `json:"omitted,omitempty"`
	// Missing names the query-frontends that could not be asked, each with the reason.
	Missing []string `json:"missing,omitempty"`
}

// Query is a running query.
type Query struct {
	ID string `json:"id"`
	// Frontend is the instance that runs it.
	Frontend string `json:"frontend"`
	// Tenant has several tenants, separated by "|", for a query over all of them.
	Tenant string `json:"tenant"`
	// Kind is "search", "metrics", "metadata" for tags, or "traces" for a lookup.
	Kind   string `json:"kind"`
	Caller Caller `json:"caller"`
	// Text is the TraceQL query, or the ID of a trace. Form is the text without its values. Both are cut after 2 KiB.
	Text string `json:"text"`
	Form string `json:"form"`
	// FormID is the ID of the form in a [QueryFormList], and of its block.
	FormID string `json:"formId"`
	// Start and End are the time range. They are absent if it is open.
	Start time.Time `json:"start,omitzero"`
	End   time.Time `json:"end,omitzero"`
	Age   float64   `json:"ageSeconds"`
	// JobsDone of Jobs have ended. A query that runs in several rounds adds jobs with each round.
	JobsDone int       `json:"jobsDone"`
	Jobs     int       `json:"jobs"`
	Cost     QueryCost `json:"cost"`
}

// Caller is the origin of a query. Apart from Address, these are headers that the client has chosen.
type Caller struct {
	Address      string `json:"address,omitempty"`
	ForwardedFor string `json:"forwardedFor,omitempty"`
	// User, Dashboard and Panel are sent by Grafana. Dashboard is the UID.
	User      string `json:"user,omitempty"`
	Dashboard string `json:"dashboard,omitempty"`
	Panel     string `json:"panel,omitempty"`
}

// QueryCost is the work that queries have caused.
type QueryCost struct {
	// JobTime is the sum of the times that the jobs have spent on queriers, running or waiting.
	JobTime float64 `json:"jobSeconds"`
	// The other fields count only the jobs that have ended.
	Spans           int64 `json:"inspectedSpans"`
	Bytes           int64 `json:"inspectedBytes"`
	StorageRequests int64 `json:"storageRequests"`
}

// Add adds another cost.
func (c *QueryCost) Add(more QueryCost) {
	c.JobTime += more.JobTime
	c.Spans += more.Spans
	c.Bytes += more.Bytes
	c.StorageRequests += more.StorageRequests
}

// QueryFormList lists the finished queries of all query-frontends by their form, the most expensive first.
type QueryFormList struct {
	Forms []QueryForm `json:"forms"`
	// Since is the time from which queries are counted. It is never before the start of the oldest query-frontend.
	Since time.Time `json:"since"`
	// Truncated is true if there were too many forms, so that cheap ones are missing or counted too low.
	Truncated bool `json:"truncated,omitempty"`
	// Missing names the query-frontends that could not be asked or have ended since then, each with the reason.
	Missing []string `json:"missing,omitempty"`
}

// QueryForm sums up the finished queries of a tenant that differ only in their values.
type QueryForm struct {
	// ID is the [FormID].
	ID     string `json:"id"`
	Tenant string `json:"tenant"`
	Kind   string `json:"kind"`
	Form   string `json:"form"`
	// Count includes the Failed queries, among which are the cancelled ones, and the attempts that were Blocked.
	Count   int       `json:"count"`
	Failed  int       `json:"failed"`
	Blocked int       `json:"blocked"`
	Longest float64   `json:"longestSeconds"`
	Last    time.Time `json:"last"`
	Cost    QueryCost `json:"cost"`
	// Text, Caller and Range describe the longest of the queries. Range is 0 if its time range was open.
	Text   string  `json:"text"`
	Caller Caller  `json:"caller"`
	Range  float64 `json:"rangeSeconds"`
}

// CancelRequest cancels a query. The response is the [Query] as it was then.
type CancelRequest struct {
	// Reason is shown to the caller of the query, and goes into the audit log.
	Reason string `json:"reason,omitempty"`
}

// String names the caller in few words: Grafana's user and dashboard, and the host.
func (c Caller) String() string {
	host, _, err := net.SplitHostPort(c.Address)
	if err != nil {
		host = c.Address
	}
	if first, _, _ := strings.Cut(c.ForwardedFor, ","); first != "" {
		host = first
	}
	if c.User != "" {
		host = c.User + "@" + host
	}
	if c.Dashboard != "" {
		host += "/d/" + c.Dashboard
	}
	return host
}

// Range returns the length of the time range in seconds, or 0 if it is open.
func (q *Query) Range() float64 {
	if q.Start.IsZero() || q.End.IsZero() {
		return 0
	}
	return q.End.Sub(q.Start).Seconds()
}

// QueryLoad sums up the running and the recently finished queries of a tenant.
type QueryLoad struct {
	Running int `json:"running"`
	// Finished counts the queries since Since, including the Failed and the Blocked ones.
	Finished int       `json:"finished"`
	Failed   int       `json:"failed"`
	Blocked  int       `json:"blocked"`
	Since    time.Time `json:"since"`
	Cost     QueryCost `json:"cost"`
	// Partial is true if some queries could not be counted.
	Partial bool `json:"partial,omitempty"`
}

// LoadByTenant sums up two lists for each tenant that occurs in them. A query over several tenants counts for each.
func LoadByTenant(running *QueryList, recent *QueryFormList) map[string]*QueryLoad {
	isPartial := len(running.Missing)+len(recent.Missing)+running.Omitted > 0 || recent.Truncated
	loads := map[string]*QueryLoad{}
	add := func(tenants string, more QueryLoad) {
		for tenant := range strings.SplitSeq(tenants, "|") {
			if loads[tenant] == nil {
				loads[tenant] = &QueryLoad{Since: recent.Since, Partial: isPartial}
			}
			sum := loads[tenant]
			sum.Running += more.Running
			sum.Finished += more.Finished
			sum.Failed += more.Failed
			sum.Blocked += more.Blocked
			sum.Cost.Add(more.Cost)
		}
	}
	for _, q := range running.Queries {
		add(q.Tenant, QueryLoad{Running: 1, Cost: q.Cost})
	}
	for _, f := range recent.Forms {
		add(f.Tenant, QueryLoad{Finished: f.Count, Failed: f.Failed, Blocked: f.Blocked, Cost: f.Cost})
	}
	return loads
}
