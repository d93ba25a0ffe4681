package frontend

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// abandonedAfter is the time from which a client that gives up has met its own timeout.
const abandonedAfter = 10 * time.Second

// recordOutcome remembers whether a query has failed for a fault of the cluster, or has run out of time. A query that
// is refused or soon cancelled says more about itself than about the cluster, and is left out.
//
// Metrics queries are counted apart from the others, because they need more of the replicas. Frequent searches would
// otherwise hide that they all fail.
func (f *Frontend) recordOutcome(op string, took time.Duration, err error) {
	isMetrics := op == "metrics"
	switch code := codeOf(err); {
	case code == codes.OK || code == codes.NotFound:
		f.outcomes.Record(isMetrics, nil, f.now)
	case code == codes.Canceled && took >= abandonedAfter && !isCancelled(err):
		f.failed.Add(1)
		f.outcomes.Record(isMetrics, context.DeadlineExceeded, f.now)
	case httpStatus(err) >= 500:
		f.failed.Add(1)
		f.outcomes.Record(isMetrics, err, f.now)
	}
}

// FailedQueries counts all queries that have failed for a fault of the cluster, or have run out of time.
func (f *Frontend) FailedQueries() uint64 { return f.failed.Load() }

// Failures counts the latest queries of the kind that fails most, if one has failed in the last seconds; otherwise it
// returns nil.
func (f *Frontend) Failures() *ringapi.Outcomes {
	all := f.outcomes.Failures(f.now(), publicError)
	if len(all) == 0 {
		return nil
	}
	// One failure less lets two of three queries count for more than a single one.
	share := func(o ringapi.Outcomes) float64 { return float64(o.Failed-1) / float64(o.Total) }
	worst := slices.MaxFunc(slices.Collect(maps.Values(all)), func(a, b ringapi.Outcomes) int {
		return cmp.Or(cmp.Compare(share(a), share(b)), cmp.Compare(a.Total, b.Total), cmp.Compare(a.Error, b.Error))
	})
	return &worst
}

// publicError returns only the kind of a failure, because callers may belong to another tenant than the query.
func publicError(err error) string {
	switch {
	case errors.Is(err, errNoQuerier()):
		return "no querier is healthy"
	case codeOf(err) == codes.Unavailable:
		return "a querier, a replica or a block cannot be read"
	case codeOf(err) == codes.DeadlineExceeded:
		return "they time out"
	}
	return "its log has the cause"
}
