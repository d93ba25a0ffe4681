package frontend

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
)

// clientError is an error in the request of the client.
type clientError struct{ error }

func badRequest(format string, args ...any) error { return clientError{fmt.Errorf(format, args...)} }

// Clients of Tempo, Grafana among them, look for some of these texts.
var (
	errNoTenant      = errors.New("no org id: set the X-Scope-OrgID header to the tenant whose spans you query")
	errNotFound      = errors.New("trace not found")
	errTraceTooLarge = errors.New("trace is too large")
	errBusy          = errors.New("too many outstanding requests: the tenant has query_frontend.max_outstanding_per_tenant requests in progress; retry later")
)

// errNoQuerier returns the error for a cluster without queriers.
func errNoQuerier() error {
	return status.Error(codes.Unavailable, "no querier is healthy; see: ringctl members querier")
}

// errUnreadable returns the error for a response that lacks everything.
func errUnreadable(missing []string) error {
	return status.Error(codes.Unavailable, "could not be queried: "+briefMissing(missing))
}

// codeOf returns the gRPC code of an error.
func codeOf(err error) codes.Code {
	var bad clientError
	switch {
	case errors.As(err, &bad):
		return codes.InvalidArgument
	case isCancelled(err):
		return codes.Canceled
	case errors.Is(err, errNoTenant):
		return codes.Unauthenticated
	case errors.Is(err, errNotFound):
		return codes.NotFound
	case errors.Is(err, errBusy):
		return codes.Aborted
	case errors.Is(err, errTraceTooLarge):
		return codes.ResourceExhausted
	}
	return status.Code(peer.StatusOf(err))
}

// endsRequest reports whether an error concerns the request itself, and not only some of its data.
func endsRequest(err error) bool {
	switch codeOf(err) {
	case codes.InvalidArgument, codes.ResourceExhausted, codes.Aborted, codes.Canceled, codes.DeadlineExceeded:
		return true
	}
	return false
}

// retryAfter is the time after which a client should repeat a query that was refused because of other queries. The
// queue of a querier holds about this much work.
const retryAfter = 2 * time.Second

// statusClientClosed is nginx's status for a client that left before the response.
const statusClientClosed = 499

// httpStatus returns the HTTP status of an error.
func httpStatus(err error) int {
	switch codeOf(err) {
	case codes.InvalidArgument:
		return http.StatusBadRequest
	case codes.Unauthenticated:
		return http.StatusUnauthorized
	case codes.NotFound:
		return http.StatusNotFound
	case codes.ResourceExhausted:
		return http.StatusUnprocessableEntity
	case codes.Aborted:
		return http.StatusTooManyRequests
	case codes.Canceled:
		return statusClientClosed
	case codes.DeadlineExceeded:
		return http.StatusGatewayTimeout
	case codes.Unavailable:
		return http.StatusServiceUnavailable
	}
	return http.StatusInternalServerError
}

// message returns the text of an error for the client.
func message(err error) string {
	if isCancelled(err) {
		return err.Error()
	}
	if codeOf(err) == codes.DeadlineExceeded {
		return "the query exceeded query_frontend.api_timeout; query a shorter time range or raise the timeout"
	}
	if s, ok := status.FromError(peer.StatusOf(err)); ok && s.Code() != codes.OK {
		return s.Message()
	}
	return err.Error()
}
