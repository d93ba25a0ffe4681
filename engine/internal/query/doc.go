// Package query defines the requests and responses of the read path and merges responses.
//
// A [Request] contains a search, a metrics query, a request for tags or a trace id. The query-frontend divides it into
// jobs ([Job]) for queriers, and these query replicas and blocks. Package executor evaluates a request over the sources
// of one process, with these packages:
//
//	search, metrics, tags   plans and results of each kind of request
//	dedup                   counts every span once, although replicas and blocks have copies
//	eval                    evaluates filters and pipelines on one segment
//	budget                  limits the memory of queries
//
// Storage implements columnar.Source. These packages start no goroutines (except executor) and do no I/O of their own.
package query
