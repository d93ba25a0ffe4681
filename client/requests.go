package client

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Requests counts what clients have sent to one process since its start.
type Requests struct {
	// Unit is "spans" or "writes". Accepted and Refused count these.
	Unit              string
	Accepted, Refused float64
	// FailedQueries counts the responses with a status of 5xx.
	Queries, FailedQueries float64
	// QueriesWithin counts the queries that took at most so many seconds. The last bound is infinite.
	QueriesWithin map[float64]float64
}

// Since returns the requests after an earlier count of the same run of the process.
func (r Requests) Since(before Requests) Requests {
	r.Accepted = max(r.Accepted-before.Accepted, 0)
	r.Refused = max(r.Refused-before.Refused, 0)
	r.Queries = max(r.Queries-before.Queries, 0)
	r.FailedQueries = max(r.FailedQueries-before.FailedQueries, 0)
	r.QueriesWithin = maps.Clone(r.QueriesWithin)
	for bound, n := range r.QueriesWithin {
		r.QueriesWithin[bound] = max(n-before.QueriesWithin[bound], 0)
	}
	return r
}

// The metrics of the products that serve traces. tempod measures the queries over HTTP and gRPC in one histogram.
// Tempo has one histogram for all requests, in which the jobs of its queriers have routes of their own.
const (
	acceptedSpans  = "tempo_receiver_accepted_spans"
	refusedSpans   = "tempo_receiver_refused_spans"
	discardedSpans = "tempo_discarded_spans_total"
	queryDuration  = "tempo_query_frontend_query_duration_seconds"
	traceRequests  = "tempo_request_duration_seconds"
	traceRoutes    = `.*api_(v2_)?(traces|search|metrics).*|/tempopb\.StreamingQuerier/.*`
	jobRoute       = "querier_"
)

// requestMetrics returns the names of the metrics that [requestsOf] needs.
func requestMetrics(described *product.Product) []string {
	if described.ServesTraces {
		return []string{acceptedSpans, refusedSpans, discardedSpans, queryDuration, traceRequests}
	}
	return []string{described.Traffic.Writes.All.Metric, described.Traffic.Queries.All.Metric}
}

// requestsOf returns the requests of clients. Only distributors and query-frontends count, because the processes behind
// them would count the same requests again.
func requestsOf(m transport.Metrics, p *model.Process) Requests {
	described := product.Named(p.Product)
	r := Requests{Unit: "writes", QueriesWithin: map[float64]float64{}}
	if described.ServesTraces {
		r.Unit = "spans"
	}
	if p.Runs("distributor") {
		r.countWrites(m, described)
	}
	if p.Runs("query-frontend") {
		r.countQueries(m, described)
	}
	return r
}

func (r *Requests) countWrites(m transport.Metrics, described *product.Product) {
	if described.ServesTraces {
		r.Accepted = m.Sum(acceptedSpans)
		r.Refused = refusedSpansIn(m)
		return
	}
	writes := described.Traffic.Writes.All
	for _, s := range onRoutes(m, writes.Metric, writes.Labels["route"]) {
		switch status := s.Labels["status_code"]; {
		case strings.HasPrefix(status, "2"):
			r.Accepted += s.Count
		case status != "405": // the response to a health check
			r.Refused += s.Count
		}
	}
}

// refusedSpansIn takes the larger of two counters. Each of them lacks some refusals, and they overlap.
func refusedSpansIn(m transport.Metrics) float64 {
	return max(m.Sum(refusedSpans), m.Sum(discardedSpans))
}

func (r *Requests) countQueries(m transport.Metrics, described *product.Product) {
	queries := described.Traffic.Queries.All
	responses := onRoutes(m, queries.Metric, queries.Labels["route"])
	if described.ServesTraces {
		responses = slices.DeleteFunc(onRoutes(m, traceRequests, traceRoutes), func(s transport.Series) bool {
			return strings.Contains(s.Labels["route"], jobRoute)
		})
	}
	for _, s := range responses {
		if strings.HasPrefix(s.Labels["status_code"], "5") {
			r.FailedQueries += s.Count
		}
	}
	if described.Native {
		responses = m.Series(queryDuration)
	}
	for _, s := range responses {
		r.Queries += s.Count
		for bound, n := range s.Buckets {
			r.QueriesWithin[bound] += n
		}
	}
	r.QueriesWithin[math.Inf(1)] = r.Queries
}

// routePatterns has the compiled patterns of the products, so that a thousand processes do not compile them again.
var routePatterns sync.Map

// onRoutes returns the series of a histogram of requests whose route matches a pattern.
func onRoutes(m transport.Metrics, metric, routes string) []transport.Series {
	cached, isCompiled := routePatterns.Load(routes)
	if !isCompiled {
		cached, _ = routePatterns.LoadOrStore(routes, regexp.MustCompile("^(?:"+routes+")$"))
	}
	pattern, _ := cached.(*regexp.Regexp)
	return slices.DeleteFunc(m.Series(metric), func(s transport.Series) bool {
		return !pattern.MatchString(s.Labels["route"])
	})
}
