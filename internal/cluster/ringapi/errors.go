package ringapi

import (
	"errors"
	"net/http"
	"strings"
)

// Code is the machine-readable reason of a refusal. Programs use it instead of the message.
type Code string

const (
	// CodeInvalid: the request is invalid in any state of the ring.
	CodeInvalid Code = "invalid_argument"
	// CodeUnauthenticated: the change needs a credential.
	CodeUnauthenticated Code = "unauthenticated"
	// CodeDenied: the caller must not make the change, or changes are disabled on the server.
	CodeDenied Code = "permission_denied"
	// CodeNotFound: the ring, instance, partition or owner does not exist.
	CodeNotFound Code = "not_found"
	// CodeMethod: the path does not support the method.
	CodeMethod Code = "method_not_allowed"
	// CodeNotAllowed: the state does not permit the change, such as an invalid transition or an active owner.
	CodeNotAllowed Code = "not_allowed"
	// CodeLocked: the partition is locked.
	CodeLocked Code = "locked"
	// CodeChanged: the entry changed in the meantime, so the condition of the request is not met.
	CodeChanged Code = "changed"
	// CodeUnavailable: the server cannot respond, because it starts, shuts down or cannot reach its store.
	CodeUnavailable Code = "unavailable"
	// CodeTimeout: the operation did not finish in time and may or may not have taken effect.
	CodeTimeout Code = "timeout"
	// CodeInternal: the server failed.
	CodeInternal Code = "internal"
)

// Status maps a code to HTTP, gRPC and the command line.
type Status struct {
	Code Code
	// HTTP is the status code.
	HTTP int
	// GRPC is the number of the gRPC status (google.golang.org/grpc/codes).
	GRPC uint32
	// Exit is the exit code of the command line.
	Exit int
}

// Statuses returns the status of every code.
func Statuses() []Status {
	return []Status{
		{CodeInvalid, http.StatusBadRequest, 3, 2},
		{CodeUnauthenticated, http.StatusUnauthorized, 16, 5},
		{CodeDenied, http.StatusForbidden, 7, 5},
		{CodeNotFound, http.StatusNotFound, 5, 4},
		{CodeMethod, http.StatusMethodNotAllowed, 12, 2},
		{CodeNotAllowed, http.StatusConflict, 9, 5},
		{CodeLocked, http.StatusLocked, 9, 5},
		{CodeChanged, http.StatusPreconditionFailed, 10, 5},
		{CodeUnavailable, http.StatusServiceUnavailable, 14, 3},
		{CodeTimeout, http.StatusGatewayTimeout, 4, 7},
		{CodeInternal, http.StatusInternalServerError, 13, 3},
	}
}

// StatusOf returns the status of a code, that of [CodeInternal] for an unknown one.
func StatusOf(c Code) Status {
	table := Statuses()
	for _, s := range table {
		if s.Code == c {
			return s
		}
	}
	return table[len(table)-1]
}

// Error is a refusal. Its JSON is the body of every response with a status of 400 and above.
type Error struct {
	Code    Code   `json:"code"`
	Message string `json:"message"`
	// Ring is the key of the ring concerned, Subject the instance, partition or owner.
	Ring    string `json:"ring,omitempty"`
	Subject string `json:"subject,omitempty"`
	// Hint suggests the next step to the user, often a ringctl command.
	Hint string `json:"hint,omitempty"`
}

// Error returns the message with ring, subject and hint.
func (e *Error) Error() string {
	var b strings.Builder
	if e.Ring != "" {
		b.WriteString("ring " + e.Ring + ": ")
	}
	if e.Subject != "" {
		b.WriteString(e.Subject + ": ")
	}
	b.WriteString(e.Message)
	if e.Hint != "" {
		b.WriteString(" (" + e.Hint + ")")
	}
	return b.String()
}

// Is compares codes, so that &Error{Code: CodeLocked} works as a target of errors.Is.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Code == e.Code
}

// AsError returns the [Error] in the chain of err, or an Error with [CodeInternal] and the text of err.
// It returns nil for nil.
func AsError(err error) *Error {
	if err == nil {
		return nil
	}
	var e *Error
	if errors.As(err, &e) {
		return e
	}
	return &Error{Code: CodeInternal, Message: err.Error()}
}
