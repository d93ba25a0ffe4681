package distributor

import (
	"context"
	"errors"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// statusOf converts the error of a failed push to the status that the sender gets.
func (d *Distributor) statusOf(l tenant.Limits, err error) error {
	var quorum *QuorumError
	var live *liveTracesError
	if errors.As(err, &live) {
		return d.retryLater(l, codes.ResourceExhausted, err.Error())
	}
	if errors.As(err, &quorum) && quorum.allFull() || errors.Is(err, spanlog.ErrBusy) {
		return d.busy(l, err.Error())
	}
	if errors.Is(err, context.Canceled) {
		return status.FromContextError(err).Err()
	}
	return d.retryLater(l, codes.Unavailable, err.Error())
}

// retryLater returns a status that tells OTLP senders when to retry. Most senders
// drop the spans without that hint, which a tenant can disable.
func (d *Distributor) retryLater(l tenant.Limits, c codes.Code, msg string) error {
	st := status.New(c, msg)
	if l.Ingestion.RetryInfoEnabled {
		if hinted, err := st.WithDetails(&errdetails.RetryInfo{RetryDelay: durationpb.New(d.cfg.RetryHint)}); err == nil {
			st = hinted
		}
	}
	return st.Err()
}

// busy returns a status that senders retry, for a lack of room that is not a limit of the tenant.
func (d *Distributor) busy(l tenant.Limits, msg string) error {
	if !l.Ingestion.RetryInfoEnabled { // ResourceExhausted without the hint means "drop"
		return status.Error(codes.Unavailable, msg)
	}
	return d.retryLater(l, codes.ResourceExhausted, msg)
}
