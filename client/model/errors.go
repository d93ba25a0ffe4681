package model

import (
	"context"
	"errors"
	"fmt"
)

// Code classifies results and errors, and is stable across versions. Each has its own exit code.
type Code int

const (
	// CodeOK means yes, or done.
	CodeOK Code = iota
	// CodeNo means that the result is no.
	CodeNo
	// CodeUsage is an invalid request.
	CodeUsage
	// CodeNoView means that no node could be read.
	CodeNoView
	// CodeNotFound means that the ring, instance or partition is in no view.
	CodeNotFound
	// CodeRefused means that a safety check failed; nothing was changed.
	CodeRefused
	// CodeConfirm means that the change was not confirmed; nothing was changed.
	CodeConfirm
	// CodeTimeout means that the condition did not hold in time.
	CodeTimeout
	// CodeNotConverged means that the change was made, but not every node has it yet.
	CodeNotConverged
	// CodeInterrupted means that the user interrupted the command.
	CodeInterrupted
	// CodeOutput means that the result could not be written. A change may have been made.
	CodeOutput
	// CodePartial means that a plan has stopped after some of its changes.
	CodePartial
)

// codeInfo describes a code.
type codeInfo struct {
	name    string
	exit    int // of ringctl
	meaning string
}

// codes returns the table of codes.
func codes() []codeInfo {
	return []codeInfo{
		CodeOK:           {"ok", 0, "yes, or done"},
		CodeNo:           {"no", 1, "the answer is no"},
		CodeUsage:        {"usage", 2, "invalid usage"},
		CodeNoView:       {"no-view", 3, "no node could be read"},
		CodeNotFound:     {"not-found", 4, "no such ring, instance or partition"},
		CodeRefused:      {"refused", 5, "refused by a safety check; nothing was changed"},
		CodeConfirm:      {"confirmation-needed", 6, "not confirmed; nothing was changed"},
		CodeTimeout:      {"timeout", 7, "timeout"},
		CodeNotConverged: {"not-converged", 8, "changed, but not every node has the change yet"},
		CodeInterrupted:  {"interrupted", 130, "interrupted"},
		CodeOutput:       {"output", 9, "the output could not be written"},
		CodePartial:      {"partly-applied", 10, "a plan stopped after some of its changes"},
	}
}

// Codes lists all codes in order.
func Codes() []Code {
	out := make([]Code, len(codes()))
	for i := range out {
		out[i] = Code(i)
	}
	return out
}

// String returns the stable name of the code.
func (c Code) String() string { return codes()[c].name }

// Exit returns the exit code of ringctl.
func (c Code) Exit() int { return codes()[c].exit }

// Meaning describes the code.
func (c Code) Meaning() string { return codes()[c].meaning }

// Error is a failed client operation.
type Error struct {
	Code Code
	// Op names the operation, as in "forget ingester-3".
	Op string
	// Hint suggests the next step; it may be empty.
	Hint string
	// Err is the cause.
	Err error
}

// Error names the operation and the cause.
func (e *Error) Error() string {
	if e.Op == "" {
		return e.Err.Error()
	}
	return e.Op + ": " + e.Err.Error()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// CodeOf returns the code of an error: CodeOK for nil, the code of the first *Error in the chain, otherwise the code for the
// context error, or CodeNoView for any other error.
func CodeOf(err error) Code {
	var e *Error
	switch {
	case err == nil:
		return CodeOK
	case errors.As(err, &e):
		return e.Code
	case errors.Is(err, context.DeadlineExceeded):
		return CodeTimeout
	case errors.Is(err, context.Canceled):
		return CodeInterrupted
	default:
		return CodeNoView
	}
}

// HintOf returns the first hint in the chain, or "".
func HintOf(err error) string {
	var e *Error
	for errors.As(err, &e) {
		if e.Hint != "" {
			return e.Hint
		}
		err = e.Err
	}
	return ""
}

// Fail creates an [Error].
func Fail(code Code, op, hint, format string, args ...any) error {
	return &Error{Code: code, Op: op, Hint: hint, Err: fmt.Errorf(format, args...)}
}
