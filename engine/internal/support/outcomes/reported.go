package outcomes

import (
	"errors"

	"google.golang.org/grpc/status"
)

// reportedError is a gRPC status that ringctl learns about from the component that has returned it.
type reportedError struct{ error }

func (e reportedError) Unwrap() error { return e.error }

// GRPCStatus keeps the message and the details, which gRPC would rewrite for an ordinary wrapper.
func (e reportedError) GRPCStatus() *status.Status { return status.Convert(e.error) }

// Reported marks a gRPC status as a refusal that is reported already. The receiver reports all refusals without this
// mark, so that a new kind of refusal cannot go unnoticed.
func Reported(err error) error { return reportedError{err} }

// IsReported reports whether an error has the mark of [Reported].
func IsReported(err error) bool { return errors.As(err, new(reportedError)) }
