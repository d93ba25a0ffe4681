package server

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
)

// servers returns a function that runs each kind of server.
func servers(h http.Handler) map[string]func(context.Context, net.Listener) error {
	return map[string]func(context.Context, net.Listener) error{
		"HTTP": func(ctx context.Context, l net.Listener) error {
			return RunHTTP(ctx, "http server", l, h, slog.New(slog.DiscardHandler))
		},
		"gRPC": func(ctx context.Context, l net.Listener) error {
			return NewGRPC(nil, nil, peer.NewClient(peer.Config{})).Run(ctx, l)
		},
	}
}

// TestServersStopBeforeTheyBegin stops the servers of a node at the moment they
// start: that is no failure.
func TestServersStopBeforeTheyBegin(t *testing.T) {
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	for range 50 {
		for name, serve := range servers(http.NotFoundHandler()) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			if err := serve(stopped, l); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if l.Close() == nil {
				t.Errorf("%s: the listener was left open", name)
			}
		}
	}
}

// pipe is a listener in a bubble: it accepts what is sent to it until it is closed.
type pipe struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newPipe() *pipe { return &pipe{conns: make(chan net.Conn), closed: make(chan struct{})} }

func (p *pipe) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *pipe) Close() error {
	p.once.Do(func() { close(p.closed) })
	return nil
}

func (p *pipe) Addr() net.Addr { return &net.TCPAddr{} }

// TestServersStopInTime stops servers that have a connection which says nothing,
// and one whose answer is not ready in time: they are cut off, which is no failure.
func TestServersStopInTime(t *testing.T) {
	ends := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	for name, serve := range servers(ends) {
		synctest.Test(t, func(t *testing.T) {
			l := newPipe()
			ctx, stop := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- serve(ctx, l) }()
			for _, says := range []string{"", "GET / HTTP/1.1\r\nHost: x\r\n\r\n"} {
				ours, theirs := net.Pipe()
				defer ours.Close()
				l.conns <- theirs
				go io.WriteString(ours, says) //nolint:errcheck // cut off
				go io.Copy(io.Discard, ours)  //nolint:errcheck // cut off
			}
			synctest.Wait()
			stop()
			began := time.Now()
			if err := <-done; err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if took := time.Since(began); took > 2*shutdownGrace {
				t.Errorf("%s: stops after %s", name, took)
			}
		})
	}
}
