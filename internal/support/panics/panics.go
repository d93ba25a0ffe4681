// Package panics confines a panic to the request that caused it: [Recover] converts it to an error, and the other
// functions do so for whole servers. Every goroutine that works for a request needs Recover, because a panic in a
// goroutine ends the process.
package panics

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Error is the error of a request that panicked.
type Error struct {
	Value    any    // of the panic
	Position string // file:line of the panic
}

// Error implements error.
func (e *Error) Error() string {
	return fmt.Sprintf("internal error: %v at %s; please report this", e.Value, e.Position)
}

// GRPCStatus returns the status of the response.
func (e *Error) GRPCStatus() *status.Status { return status.New(codes.Internal, e.Error()) }

// Recover sets *err to an [Error] if the function panics, and logs the stack. Use it as
//
//	defer panics.Recover(&err)
func Recover(err *error) {
	if v := recover(); v != nil {
		slog.Default().Error("a request panicked; please report this", "panic", v, "stack", string(debug.Stack()))
		*err = &Error{Value: v, Position: position()}
	}
}

// position returns the file and line of the panic that is being recovered.
func position() string {
	var pcs [64]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for panicking, more := false, true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		inRuntime := strings.HasPrefix(f.Function, "runtime.")
		if panicking = panicking || inRuntime; panicking && !inRuntime {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line)
		}
	}
	return "unknown position"
}

// ServerOptions returns the options that protect a gRPC server.
func ServerOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ChainUnaryInterceptor(func(ctx context.Context, req any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (resp any, err error) {
			defer Recover(&err)
			return next(ctx, req)
		}),
		grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, next grpc.StreamHandler) (err error) {
			defer Recover(&err)
			return next(srv, stream)
		}),
	}
}

// Handler responds with status 500 if next panics before its response.
func Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := serve(next, w, r); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

func serve(next http.Handler, w http.ResponseWriter, r *http.Request) (err error) {
	defer func() {
		var p *Error
		if errors.As(err, &p) && p.Value == http.ErrAbortHandler { //nolint:errorlint // the value of a panic, never wrapped
			panic(http.ErrAbortHandler) // closes the connection, as the handler demands
		}
	}()
	defer Recover(&err)
	next.ServeHTTP(w, r)
	return nil
}
