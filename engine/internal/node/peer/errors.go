package peer

import (
	"context"
	"errors"
	"strings"
	"syscall"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// fullError is implemented by the error of a store without room.
type fullError interface{ RetryIn() time.Duration }

// limitError is implemented by the error of a store that kept a push except for traces over a limit of their tenant.
type limitError interface {
	LiveTracesExceeded() []trace.ID
	TraceTooLarge() []trace.ID
}

// PushError adds a gRPC code to the error of a store, so that senders know whether to retry.
func PushError(err error) error {
	var full fullError
	var limit limitError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &limit):
		traces := map[trace.ID]Reason{}
		for _, id := range limit.LiveTracesExceeded() {
			traces[id] = LiveTracesExceeded
		}
		for _, id := range limit.TraceTooLarge() {
			traces[id] = TraceTooLarge
		}
		return &RefusedError{Message: err.Error(), Traces: traces}
	case errors.As(err, &full):
		st, detailErr := status.New(codes.ResourceExhausted, err.Error()).WithDetails(&errdetails.RetryInfo{RetryDelay: durationpb.New(full.RetryIn())})
		if detailErr != nil {
			return status.Error(codes.ResourceExhausted, err.Error())
		}
		return st.Err()
	case errors.Is(err, syscall.ENOSPC):
		return status.Error(codes.ResourceExhausted, err.Error()+"; free some space on the replica's disk, it then continues by itself")
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	}
	if _, ok := status.FromError(err); ok {
		return err
	}
	return status.Error(codes.Unavailable, err.Error())
}

// StatusOf adds a gRPC code to an error of package query. To a syntax error it adds the line with a caret below the
// position.
func StatusOf(err error) error {
	var syntax *traceql.Error
	var unsupported *eval.UnsupportedError
	var limit *budget.LimitError
	var busy *budget.BusyError
	switch {
	case errors.As(err, &syntax):
		return status.Error(codes.InvalidArgument, err.Error()+"\n"+position(syntax))
	case errors.As(err, &unsupported):
		return status.Error(codes.InvalidArgument, err.Error())
	case errors.As(err, &limit):
		return status.Error(codes.ResourceExhausted, err.Error())
	case errors.As(err, &busy):
		return status.Error(codes.Aborted, err.Error())
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	}
	return err
}

// position returns the line of the query with a caret below the error, without the message beside it.
func position(e *traceql.Error) string {
	line, rest, _ := strings.Cut(e.Caret(), "\n")
	indent, _, _ := strings.Cut(rest, "^")
	return line + "\n" + indent + "^"
}
