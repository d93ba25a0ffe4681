// Package wrongport tells senders that they have reached the wrong port, in the protocol that they speak.
//
// A server closes a connection in another protocol before any handler runs, so its sender sees only "connection reset".
// [Screen] therefore looks at the first bytes of each connection before the server gets it.
package wrongport

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"
)

// Greeting is the protocol with which a connection begins.
type Greeting string

// The greetings. gRPC without TLS begins with that of HTTP/2.
const (
	Unknown Greeting = ""
	HTTP1   Greeting = "HTTP/1"
	HTTP2   Greeting = "HTTP/2"
	TLS     Greeting = "TLS"
)

const (
	greetingBytes = 4
	// greetingWait is the time after which a silent connection goes to the server, whose own timeouts then apply.
	greetingWait = 2 * time.Second
	// refusalTimeout bounds each step of a connection that is only told about its mistake.
	refusalTimeout = 5 * time.Second
)

func greetingOf(first []byte) Greeting {
	const handshakeRecord = 0x16
	switch {
	case len(first) > 0 && first[0] == handshakeRecord:
		return TLS
	case string(first) == "PRI ":
		return HTTP2
	case slices.Contains([]string{"POST", "GET ", "PUT ", "HEAD", "OPTI"}, string(first)):
		return HTTP1
	}
	return Unknown
}

// Screen returns a listener with the connections of l for which refuse returns "". Every request on another connection
// gets that text as its error. A connection with TLS is closed instead, because its sender trusts no plain text.
func Screen(l net.Listener, refuse func(g Greeting, from net.Addr) string) net.Listener {
	ctx, cancel := context.WithCancel(context.Background())
	s := &screen{refuse: refuse, cancel: cancel}
	s.passed, s.refused = queue{l, ctx.Done(), make(chan accepted)}, queue{l, ctx.Done(), make(chan accepted)}
	s.start = sync.OnceFunc(func() {
		s.running.Go(func() { s.sort(ctx, l) })
		s.running.Go(s.explain)
	})
	return s
}

type screen struct {
	refuse          func(Greeting, net.Addr) string
	passed, refused queue
	start           func() // with the first Accept, when all that refuse needs is ready
	cancel          context.CancelFunc
	running         sync.WaitGroup
}

// Accept implements net.Listener.
func (s *screen) Accept() (net.Conn, error) {
	s.start()
	return s.passed.Accept()
}

// Addr implements net.Listener.
func (s *screen) Addr() net.Addr { return s.passed.Addr() }

// Close implements net.Listener.
func (s *screen) Close() error {
	s.cancel()
	err := s.passed.port.Close()
	s.start() // so that no later Accept adds to running
	s.running.Wait()
	return err
}

// sort waits for each greeting in a goroutine of its own, so that a silent connection delays no other.
func (s *screen) sort(ctx context.Context, l net.Listener) {
	for ctx.Err() == nil {
		conn, err := l.Accept()
		if err != nil {
			s.passed.put(accepted{err: err}) // the server decides whether and when to go on
			continue
		}
		s.running.Go(func() { s.route(ctx, conn) })
	}
}

func (s *screen) route(ctx context.Context, raw net.Conn) {
	stop := context.AfterFunc(ctx, func() { _ = raw.Close() })
	_ = raw.SetReadDeadline(time.Now().Add(greetingWait)) // the server notices a broken connection
	conn, first := peek(raw)
	_ = raw.SetReadDeadline(time.Time{})
	stop()
	g, reason := greetingOf(first), ""
	if g != Unknown {
		reason = s.refuse(g, raw.RemoteAddr())
	}
	switch {
	case reason == "":
		s.passed.put(accepted{conn: conn})
	case g == TLS:
		_ = conn.Close()
	default:
		s.refused.put(accepted{conn: refusedConn{conn, reason}})
	}
}

type refusedConn struct {
	net.Conn
	reason string
}

type reasonKey struct{}

// explain serves the refused connections until the screen is closed.
func (s *screen) explain() {
	srv := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			reason, _ := req.Context().Value(reasonKey{}).(string)
			Respond(w, req, http.StatusBadRequest, reason)
		}),
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, reasonKey{}, c.(refusedConn).reason)
		},
		ReadTimeout: refusalTimeout, WriteTimeout: refusalTimeout, IdleTimeout: refusalTimeout,
		Protocols: new(http.Protocols),
	}
	srv.Protocols.SetHTTP1(true)
	srv.Protocols.SetUnencryptedHTTP2(true)
	defer srv.Close()        //nolint:errcheck // a queue closes without an error
	_ = srv.Serve(s.refused) // it ends with the queue
}

// queue is a listener for some of the connections of a port.
type queue struct {
	port   net.Listener
	closed <-chan struct{}
	next   chan accepted
}

type accepted struct {
	conn net.Conn
	err  error
}

func (q queue) put(a accepted) {
	select {
	case q.next <- a:
	case <-q.closed:
		if a.conn != nil {
			_ = a.conn.Close()
		}
	}
}

// Accept implements net.Listener.
func (q queue) Accept() (net.Conn, error) {
	select {
	case a := <-q.next:
		return a.conn, a.err
	case <-q.closed:
		return nil, net.ErrClosed
	}
}

// Addr implements net.Listener.
func (q queue) Addr() net.Addr { return q.port.Addr() }

// Close implements net.Listener. The screen closes the port.
func (queue) Close() error { return nil }
