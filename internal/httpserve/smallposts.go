package httpserve

import (
	"context"
	"math"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"
)

// Applications without a collector post each span in a request of its own. For each request, an [http.Server] parses
// the same header again, starts a goroutine that watches the connection, and moves its deadlines about ten times. That
// takes longer than storing the span.
//
// So after some small posts in a row, a connection moves from the server to a [postLoop]. One rule keeps that safe: the
// loop serves only complete requests that are like one that the server has accepted. With anything else, it returns the
// connection to the server, together with all bytes that it has not served. So malformed and slow requests remain the
// job of the server.

const (
	// maxPost is the size of the largest request, with its header, that a loop serves.
	maxPost = 16 << 10
	// postsInARow is the number of small posts after which a connection moves. So a client whose requests the loop
	// cannot serve pays for a move there and back at most once in so many requests.
	postsInARow = 16
)

// RunForSmallPosts is [Run] for clients that post many small bodies over HTTP/1.1. It also sets srv.Handler and
// srv.ConnContext.
//
// The handler must respond to posts with a status that allows a body, and set the type of that body. It must not keep a
// request, change its URL, or rely on its field TLS. The context of a small post may go on after its client has left.
func RunForSmallPosts(ctx context.Context, srv *http.Server, l net.Listener, grace time.Duration) (bool, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	graceful, cut := context.WithCancel(context.WithoutCancel(ctx))
	defer cut()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(grace, cut) })()
	s := &smallPosts{srv: srv, next: srv.Handler, running: ctx, graceful: graceful}
	s.loops = semaphore.NewWeighted(anyNumber)
	srv.Handler = s
	srv.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, postCountKey{}, new(int))
	}
	cutOff, err := Run(ctx, srv, l, grace)
	stop()
	allEnded := s.loops.TryAcquire(anyNumber) || s.loops.Acquire(graceful, anyNumber) == nil
	return cutOff || !allEnded, err
}

// anyNumber is the size of smallPosts.loops, which counts loops without limiting them.
const anyNumber = math.MaxInt64

// postCountKey is the key of a connection's number of small posts in a row.
type postCountKey struct{}

// smallPosts is a handler that moves connections to loops.
type smallPosts struct {
	srv  *http.Server
	next http.Handler
	// running ends with the start of the shutdown, and graceful with its grace period.
	running, graceful context.Context
	// loops counts the loops, because the server does not wait for them. A shutdown takes all, so that no more start.
	loops *semaphore.Weighted
}

// isSmallPost reports whether a request is small, and needs nothing of a server but a response.
func isSmallPost(req *http.Request) bool {
	isSmall := req.Method == http.MethodPost && req.ContentLength > 0 && req.ContentLength < maxPost
	isPlain := req.Proto == "HTTP/1.1" && !req.Close && req.Header["Expect"] == nil && req.Header["Upgrade"] == nil
	return isSmall && isPlain && req.Host != "" && strings.HasPrefix(req.RequestURI, "/")
}

// ServeHTTP implements [http.Handler].
func (s *smallPosts) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if !isDue(req) || !s.runLoop(w, req) {
		s.next.ServeHTTP(w, req)
	}
}

// isDue counts a request, and reports whether its connection should move.
func isDue(req *http.Request) bool {
	if req.ProtoMajor != 1 { // in HTTP/2, concurrent requests would share the count
		return false
	}
	count := req.Context().Value(postCountKey{}).(*int)
	*count++
	if !isSmallPost(req) {
		*count = 0
	}
	return *count >= postsInARow
}

// runLoop serves a request and those after it. If it returns false, it has done nothing.
func (s *smallPosts) runLoop(w http.ResponseWriter, req *http.Request) bool {
	if !s.loops.TryAcquire(1) {
		return false
	}
	defer s.loops.Release(1)
	head, err := httputil.DumpRequest(req, false)
	if err != nil {
		return false
	}
	raw, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return false
	}
	c, wasMoved := raw.(*conn)
	if !wasMoved {
		c = &conn{Conn: raw}
	}
	// The server has consumed the header of the request, so the loop gets a copy of it in front of the body.
	following, _ := buffered.Peek(buffered.Reader.Buffered())
	c.unread = append(append(head, following...), c.unread...)
	returned := false
	defer func() { // also after a panic of the handler
		if !returned {
			_ = c.Close()
		}
	}()
	if newPostLoop(s, c, req).run(req.Context()) {
		l := &oneConn{conn: c}
		_ = s.srv.Serve(l) // it returns at once, and takes no connection during a shutdown
		returned = l.accepted
	}
	return true
}

// conn is a connection with bytes that were read from it, but not served.
type conn struct {
	net.Conn
	unread []byte
}

// Read implements [net.Conn].
func (c *conn) Read(p []byte) (int, error) {
	if len(c.unread) == 0 {
		c.unread = nil // frees the buffer of the loop
		return c.Conn.Read(p)
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// CloseWrite lets the server deliver an error before it closes a connection whose client is still sending.
func (c *conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// oneConn is a listener with one connection.
type oneConn struct {
	conn     net.Conn
	accepted bool
}

// Accept implements [net.Listener].
func (l *oneConn) Accept() (net.Conn, error) {
	if l.accepted {
		return nil, net.ErrClosed
	}
	l.accepted = true
	return l.conn, nil
}

// Close implements [net.Listener].
func (*oneConn) Close() error { return nil }

// Addr implements [net.Listener].
func (l *oneConn) Addr() net.Addr { return l.conn.LocalAddr() }
