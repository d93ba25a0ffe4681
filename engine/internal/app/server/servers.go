package server

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/support/grpcserve"
	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/support/httpserve"
	"github.com/ringctl/ringctl/internal/support/panics"
	"github.com/ringctl/ringctl/internal/support/security"
)

// shutdownGrace bounds the time for requests in progress when a server shuts down.
// The rest is cut off, which callers handle as the failure of a node.
const shutdownGrace = 10 * time.Second

// RunHTTP serves HTTP until ctx ends. The name is for the log.
func RunHTTP(ctx context.Context, name string, l net.Listener, h http.Handler, log *slog.Logger) error {
	srv := &http.Server{Handler: panics.Handler(h), ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute,
		IdleTimeout: 2 * time.Minute, Protocols: new(http.Protocols)}
	srv.Protocols.SetHTTP1(true)
	srv.Protocols.SetHTTP2(true)
	srv.Protocols.SetUnencryptedHTTP2(true) // for gRPC
	cutOff, err := httpserve.Run(ctx, srv, l, shutdownGrace)
	if cutOff {
		log.Warn("the shutdown interrupted requests in progress", "server", name, "after", shutdownGrace)
	}
	return err
}

// withGRPC passes gRPC calls on an HTTP port to srv, and other requests to h.
func withGRPC(h http.Handler, srv *grpc.Server) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 2 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc") {
			srv.ServeHTTP(w, r)
			return
		}
		h.ServeHTTP(w, r)
	})
}

// NewGRPC returns the server for calls of other nodes and of clients that stream results.
func NewGRPC(
	certs *security.Source, tokens *auth.Tokens, c *peer.Client, more ...grpc.ServerOption,
) *grpcserve.Server {
	creds := peer.Credentials(certs.Nodes)
	if certs.AcceptsPlain() {
		creds = peer.OrPlain(creds, security.StartsTLS)
	}
	options := append(peer.ServerOptions(), grpc.Creds(creds), grpc.InTapHandle(tokens.Tap(accessOfMethod)),
		c.NameZone(), c.RefuseOtherClusters())
	srv := grpcserve.New(shutdownGrace, append(options, more...)...)
	peer.Register(srv, c)
	return srv
}
