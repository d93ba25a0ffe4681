package frontend

import (
	"errors"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/ringapi"
)

// recordOutcome remembers whether a query has failed for a fault of the cluster. A query that is refused, is cancelled
// or runs out of time says more about itself than about the cluster, and is left out.
func (f *Frontend) recordOutcome(err error) {
	switch code := codeOf(err); {
	case code == codes.OK || code == codes.NotFound:
		f.outcomes.Record(struct{}{}, nil, f.now)
	case httpStatus(err) >= 500 && code != codes.DeadlineExceeded:
		f.outcomes.Record(struct{}{}, err, f.now)
	}
}

// Failures counts the latest queries if one has failed in the last seconds; otherwise it returns nil. The error has
// only the kind of failure, because callers may belong to another tenant than the query.
func (f *Frontend) Failures() *ringapi.Outcomes {
	counted, failed := f.outcomes.Failures(f.now(), func(err error) string {
		switch {
		case errors.Is(err, errNoQuerier()):
			return "no querier is healthy"
		case codeOf(err) == codes.Unavailable:
			return "a querier, a replica or a block cannot be read"
		}
		return "its log has the cause"
	})[struct{}{}]
	if !failed {
		return nil
	}
	return &counted
}
