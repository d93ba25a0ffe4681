// Package grpcserve runs a gRPC server for as long as a context lasts.
package grpcserve

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/stats"
)

// Server is a gRPC server whose shutdown waits for calls in progress, but not for connections that are still silent.
type Server struct {
	*grpc.Server
	grace      time.Duration
	handshakes handshakes
}

// New returns a server. grace bounds both the handshake of a connection and the wait for calls at shutdown.
func New(grace time.Duration, opts ...grpc.ServerOption) *Server {
	s := &Server{grace: grace}
	own := []grpc.ServerOption{grpc.ConnectionTimeout(grace), grpc.StatsHandler(&s.handshakes)}
	s.Server = grpc.NewServer(append(own, opts...)...)
	return s
}

// Run serves l until ctx ends, and then gives calls in progress the grace period. It closes l.
func (s *Server) Run(ctx context.Context, l net.Listener) error {
	stopped := make(chan struct{})
	cancelStop := context.AfterFunc(ctx, func() {
		defer close(stopped)
		defer time.AfterFunc(s.grace, s.Stop).Stop()
		s.GracefulStop()
	})
	err := s.Serve(listener{l, func(c net.Conn) { s.handshakes.begin(ctx, c, s.grace) }})
	if !cancelStop() {
		<-stopped
	}
	if errors.Is(err, grpc.ErrServerStopped) { // before it began
		return nil
	}
	return err
}

// listener reports each connection. It does not wrap them, because gRPC holds no buffers for an idle [net.TCPConn].
type listener struct {
	net.Listener
	accepted func(net.Conn)
}

// Accept implements net.Listener.
func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		l.accepted(c)
	}
	return c, err
}

// handshakes holds the connections that cannot make calls yet. Proxies open some in reserve, and gRPC begins to stop
// only when all handshakes have ended, although it would serve none of them.
type handshakes struct {
	byRoute sync.Map // of *handshake
}

type route struct{ local, remote string }

type handshake struct {
	keepOpen func() bool
}

// begin closes a connection when ctx ends, unless its handshake has succeeded or timed out by then.
func (h *handshakes) begin(ctx context.Context, c net.Conn, timeout time.Duration) {
	key := route{c.LocalAddr().String(), c.RemoteAddr().String()}
	started := &handshake{context.AfterFunc(ctx, func() { _ = c.Close() })} // gRPC may have closed it
	h.byRoute.Store(key, started)
	time.AfterFunc(timeout, func() { // gRPC does not report a handshake that fails
		started.keepOpen()
		h.byRoute.CompareAndDelete(key, started)
	})
}

// TagConn implements stats.Handler. gRPC calls it after the handshake and before the first call.
func (h *handshakes) TagConn(ctx context.Context, c *stats.ConnTagInfo) context.Context {
	if done, ok := h.byRoute.LoadAndDelete(route{c.LocalAddr.String(), c.RemoteAddr.String()}); ok {
		done.(*handshake).keepOpen()
	}
	return ctx
}

// HandleConn implements stats.Handler.
func (*handshakes) HandleConn(context.Context, stats.ConnStats) {}

// TagRPC implements stats.Handler.
func (*handshakes) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }

// HandleRPC implements stats.Handler.
func (*handshakes) HandleRPC(context.Context, stats.RPCStats) {}
