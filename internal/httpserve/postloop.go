package httpserve

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"
)

// restWait is the time that a loop waits for the rest of a request, which some clients send apart from its header. The
// timeouts of the server begin after it.
const restWait = 50 * time.Millisecond

// minBuffer is the size with which the buffer of a loop starts. It grows on demand, because thousands of applications
// may each keep a connection.
const minBuffer = 2 << 10

// postLoop serves the small posts of one connection; see smallposts.go.
type postLoop struct {
	*smallPosts
	conn     *conn
	buf      []byte        // conn.unread lies in it
	accepted *http.Request // by the server
	isIdle   atomic.Bool   // a request or a shutdown clears it, and only the first of them takes effect

	// req is the last request that was parsed. Its header is these bytes around the digits of its length, so a header
	// with the same bytes needs no parser. They are nil if the header has no such form.
	req                       *http.Request
	beforeLength, afterLength []byte

	// The handler gets a copy of req, so that what it changes, such as the tenant of a token, stays with one request.
	served   http.Request
	header   http.Header
	body     requestBody
	response response
}

func newPostLoop(s *smallPosts, c *conn, accepted *http.Request) *postLoop {
	l := &postLoop{smallPosts: s, conn: c, accepted: accepted, buf: make([]byte, max(minBuffer, len(c.unread)))}
	c.unread = l.buf[:copy(l.buf, c.unread)]
	l.header, l.response.header = http.Header{}, http.Header{}
	return l
}

// run serves requests. It returns true if the server must go on, and false if the connection is over.
//
//nolint:contextcheck // the contexts of a shutdown do not derive from that of a request
func (l *postLoop) run(ctx context.Context) (open bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.running, func() {
		if l.isIdle.CompareAndSwap(true, false) {
			_ = l.conn.Close()
		}
	})()
	defer context.AfterFunc(l.graceful, func() {
		cancel()
		_ = l.conn.Close()
	})()
	for l.awaitRequest() {
		if !l.readRequest(ctx) {
			return l.conn.SetDeadline(time.Time{}) == nil
		}
		l.response.reset(deadline(l.srv.WriteTimeout))
		l.next.ServeHTTP(&l.response, &l.served)
		isLast := l.running.Err() != nil
		if isLast {
			l.response.header.Set("Connection", "close")
		}
		if l.response.send(l.conn) != nil || isLast {
			break
		}
	}
	return false
}

// deadline returns the end of a timeout of an [http.Server].
func deadline(timeout time.Duration) time.Time {
	if timeout <= 0 {
		return time.Time{}
	}
	return time.Now().Add(timeout)
}

// awaitRequest waits for the first byte of a request. Like the server, it skips empty lines after a post.
func (l *postLoop) awaitRequest() bool {
	hasRequest := func() bool {
		l.conn.unread = bytes.TrimLeft(l.conn.unread, "\r\n")
		return len(l.conn.unread) > 0
	}
	if hasRequest() {
		return true
	}
	l.isIdle.Store(true) // before the check, so that a shutdown either sees it or is seen
	if l.running.Err() != nil || l.conn.SetReadDeadline(deadline(cmp.Or(l.srv.IdleTimeout, l.srv.ReadTimeout))) != nil {
		return false
	}
	for l.readMore() {
		if hasRequest() {
			return l.isIdle.CompareAndSwap(true, false)
		}
	}
	return false
}

// readMore adds to the unread bytes, if there is room and the client sends some in time.
func (l *postLoop) readMore() bool {
	if size := len(l.buf); len(l.conn.unread) == size && size < maxPost {
		l.buf = make([]byte, min(2*size, maxPost))
	}
	have := copy(l.buf, l.conn.unread)
	n, _ := l.conn.Conn.Read(l.buf[have:]) // an error occurs again in the next read
	l.conn.unread = l.buf[:have+n]
	return n > 0
}

// readRequest sets served to the next request. If the loop cannot serve it, it consumes nothing and returns false.
func (l *postLoop) readRequest(ctx context.Context) bool {
	waits := false
	readRest := func() bool {
		waits = waits || l.conn.SetReadDeadline(time.Now().Add(restWait)) == nil
		return waits && l.readMore()
	}
	const endOfHeader = "\r\n\r\n"
	head := bytes.Index(l.conn.unread, []byte(endOfHeader))
	for ; head < 0; head = bytes.Index(l.conn.unread, []byte(endOfHeader)) {
		if !readRest() {
			return false
		}
	}
	head += len(endOfHeader)
	if header := l.conn.unread[:head]; !l.recall(header) && !l.parse(ctx, header) {
		return false
	}
	end := head + int(l.req.ContentLength)
	for len(l.conn.unread) < end {
		if end > maxPost || !readRest() {
			return false
		}
	}
	l.body.Reset(l.conn.unread[head:end])
	clear(l.header)
	maps.Copy(l.header, l.req.Header)
	l.served, l.conn.unread = *l.req, l.conn.unread[end:]
	l.served.Header, l.served.Body = l.header, &l.body
	return true
}

// recall sets the length of req, if a header differs from the last one in nothing else.
func (l *postLoop) recall(header []byte) bool {
	rest, startsAlike := bytes.CutPrefix(header, l.beforeLength)
	digits, endsAlike := bytes.CutSuffix(rest, l.afterLength)
	if l.beforeLength == nil || !startsAlike || !endsAlike {
		return false
	}
	length, err := strconv.ParseUint(string(digits), 10, 16)
	l.req.ContentLength = int64(length)
	return err == nil && length > 0
}

// parse sets req, if the server would accept a header. Beyond what the parser checks, the server only checks the host
// and the names of fields. So those must be the ones that it has accepted.
func (l *postLoop) parse(ctx context.Context, header []byte) bool {
	r := bufio.NewReaderSize(bytes.NewReader(header), len(header))
	req, err := http.ReadRequest(r)
	if err != nil || r.Buffered() > 0 { // the parser also takes a bare line feed for the end of a line
		return false
	}
	sameTarget := req.RequestURI == l.accepted.RequestURI && req.Host == l.accepted.Host
	sameNames := maps.EqualFunc(req.Header, l.accepted.Header, func(_, _ []string) bool { return true })
	if !isSmallPost(req) || !sameTarget || !sameNames {
		return false
	}
	delete(req.Header, "Content-Length") // recall does not update it
	req.RemoteAddr = l.accepted.RemoteAddr
	l.req = req.WithContext(ctx)
	l.beforeLength, l.afterLength = cutAtLength(slices.Clone(header))
	return true
}

// cutAtLength returns the bytes of a valid header before and after the digits of its length, or nil if these are not
// certain.
func cutAtLength(header []byte) (before, after []byte) {
	const name, line = "content-length", "\r\ncontent-length: "
	lower := slices.Clone(header)
	for i, b := range lower { // bytes.ToLower may change the size of other text
		if 'A' <= b && b <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	start := bytes.Index(lower, []byte(line))
	if start < 0 || bytes.Count(lower, []byte(name)) > 1 {
		return nil, nil
	}
	before, after = header[:start+len(line)], bytes.TrimLeft(header[start+len(line):], "0123456789")
	if len(before)+len(after) == len(header) {
		return nil, nil
	}
	return before, after
}

type requestBody struct{ bytes.Reader }

// Close implements [io.Closer].
func (*requestBody) Close() error { return nil }
