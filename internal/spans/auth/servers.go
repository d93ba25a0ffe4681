package auth

import (
	"context"
	"errors"
	"net/http"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

const orgIDHeader = "X-Scope-OrgID"

// Handler authenticates requests to next. need returns the access that a request needs, or "" if everyone may send it.
func (t *Tokens) Handler(need func(*http.Request) Access, next http.Handler) http.Handler {
	if t == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		access := need(r)
		if access == "" {
			next.ServeHTTP(w, r)
			return
		}
		orgID, err := t.authorize(r.Header.Get("Authorization"), r.Header.Get(orgIDHeader), access)
		if err == nil {
			r.Header.Set(orgIDHeader, orgID)
			next.ServeHTTP(w, r)
			return
		}
		code := http.StatusUnauthorized
		if errors.As(err, new(deniedError)) {
			code = http.StatusForbidden
		} else {
			w.Header().Set("WWW-Authenticate", `Bearer realm="tempod"`)
		}
		http.Error(w, err.Error(), code)
	})
}

// Tap authenticates the calls of a gRPC server. need returns the access that a method needs, or "" if everyone may call
// it.
func (t *Tokens) Tap(need func(method string) Access) tap.ServerInHandle {
	return func(ctx context.Context, call *tap.Info) (context.Context, error) {
		access := Access("")
		if t != nil {
			access = need(call.FullMethodName)
		}
		if access == "" {
			return ctx, nil
		}
		orgID, err := t.authorize(first(call.Header, "authorization"), first(call.Header, orgIDHeader), access)
		if errors.As(err, new(deniedError)) {
			return ctx, status.Error(codes.PermissionDenied, err.Error())
		}
		if err != nil {
			return ctx, status.Error(codes.Unauthenticated, err.Error())
		}
		header := call.Header.Copy()
		header.Set(orgIDHeader, orgID)
		return metadata.NewIncomingContext(ctx, header), nil
	}
}

func first(header metadata.MD, name string) string {
	if values := header.Get(name); len(values) > 0 {
		return values[0]
	}
	return ""
}
