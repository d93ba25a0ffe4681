package httpserve_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/test/bufconn"

	"github.com/ringctl/ringctl/internal/httpserve"
	"github.com/ringctl/ringctl/internal/testsize"
)

const (
	headerTimeout, readTimeout, writeTimeout = 10 * time.Second, 30 * time.Second, 40 * time.Second
	idleTimeout, postGrace                   = 2 * time.Minute, 5 * time.Second
	warmUp                                   = 20 // posts after which a loop has the connection
)

type runFunc func(context.Context, *http.Server, net.Listener, time.Duration) (bool, error)

// echo responds with all that it knows of a request. Its field X-Do makes it sleep, panic or fail.
type echo struct{ byLoop atomic.Int64 }

func (e *echo) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if _, byServer := w.(http.Flusher); !byServer {
		e.byLoop.Add(1)
	}
	body, err := io.ReadAll(req.Body)
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("X-Unsafe", "a\r\nX-Injected: b")
	switch do := req.Header.Get("X-Do"); do {
	case "panic":
		panic(http.ErrAbortHandler)
	case "fail":
		w.WriteHeader(http.StatusTooManyRequests)
	default:
		pause, _ := time.ParseDuration(do)
		select {
		case <-time.After(pause):
		case <-req.Context().Done():
		}
	}
	header := req.Header.Clone()
	header.Del("Content-Length")
	req.Header.Add("X-Do", "seen") // a handler may change the header, as that for tokens does
	req.Header.Set("X-Seen", "yes")
	fmt.Fprintf(w, "%s %s %s from %s %v %d %q, broken: %v",
		req.Method, req.Host, req.URL, req.RemoteAddr, header, req.ContentLength, body, err != nil)
}

// client is one connection to a server of its own.
type client struct {
	net.Conn
	responses *bufio.Reader
	handler   echo
	stop      context.CancelFunc
	cutOff    chan bool
}

// pipeListener accepts one pipe. Its deadlines are exact, unlike those of the connections of bufconn.
type pipeListener struct {
	net.Listener
	pipe net.Conn
}

func (l *pipeListener) Accept() (conn net.Conn, _ error) {
	if l.pipe == nil {
		return l.Listener.Accept()
	}
	conn, l.pipe = l.pipe, nil
	return conn, nil
}

func newClient(t *testing.T, run runFunc) *client {
	ctx, stop := context.WithCancel(t.Context())
	near, far := net.Pipe()
	c := &client{Conn: near, responses: bufio.NewReader(near), stop: stop, cutOff: make(chan bool, 1)}
	l := &pipeListener{bufconn.Listen(1), far}
	srv := &http.Server{
		Handler: &c.handler, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
		ReadHeaderTimeout: headerTimeout, ReadTimeout: readTimeout, WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
	}
	go func() {
		defer close(c.cutOff)
		cutOff, err := run(ctx, srv, l, postGrace)
		if err != nil {
			t.Errorf("the server ended with %v, want no error", err)
		}
		c.cutOff <- cutOff
	}()
	t.Cleanup(func() {
		c.Close()
		stop()
		<-c.cutOff
		time.Sleep(time.Minute) // a server lingers after an error, in the time of the test
	})
	return c
}

// newWarmClient returns a client whose connection is in a loop.
func newWarmClient(t *testing.T) *client {
	c := newClient(t, httpserve.RunForSmallPosts)
	for range warmUp {
		fmt.Fprint(c, post("X-Do: nothing\r\n", "span"))
		c.next()
	}
	if c.handler.byLoop.Load() == 0 {
		t.Fatalf("a loop served none of %d posts, want the last ones", warmUp)
	}
	return c
}

const closed = "closed"

// next describes the next response, or returns closed.
func (c *client) next() string {
	r, err := http.ReadResponse(c.responses, nil)
	if err != nil {
		return closed
	}
	body, err := io.ReadAll(r.Body)
	_, badDate := http.ParseTime(r.Header.Get("Date"))
	r.Header.Del("Date")
	r.Header.Del("Content-Length") // the server sends long responses in chunks
	return fmt.Sprintf("%s %v, dated: %v, last: %v, %s %v", r.Status, r.Header, badDate == nil, r.Close, body, err)
}

func post(fields, body string) string {
	return fmt.Sprintf("POST /v1/traces HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n%s\r\n%s", len(body), fields, body)
}

// oddities are pairs of a part of a post and its replacement. The server accepts some of them.
var oddities = [][2]string{
	{"POST", "PUT"}, {"POST", "\r\nPOST"}, {"POST", "PO ST"}, {"/v1/traces", "/other"}, {"/v1/traces", "/v1/traces?a"},
	{"/v1/traces", "http://a/v1/traces"}, {"/v1/traces HTTP/1.1\r\nHost: a", "http://a/v1/traces HTTP/1.1"},
	{"HTTP/1.1", "HTTP/1.0"}, {"HTTP/1.1", "HTTP/1.2"}, {"HTTP/1.1", "HTTP/2.0"},
	{"Host: a", "Host: b"}, {"Host: a", "Host: a b"}, {"Host: a", "Host:"}, {"Host: a\r\n", ""},
	{"Host: a", "Host: a\r\nHost: a"}, {"\r\n", "\n"}, {"\r\n\r\n", "\n\n"}, {"\r\n\r\n", "\n\nHost: b\r\n\r\n"},
	{"Length: ", "Length: 0"}, {"Length: ", "Length: +"}, {"Length: ", "Length: -"}, {"Length: ", "Length: 1"},
	{"Length: ", "Length:"}, {"Length: ", "Length:  "}, {"Length: ", "Length : "}, {"Length: ", "LENGTH: "},
	{"Length: ", "Length: 4\r\nContent-Length: "}, {"\r\nX-Do", "\r\nContent-Length: 4\r\nX-Do"},
	{"\r\nX-Do", "\r\n 1\r\nX-Do"}, {"\r\nX-Do", " \r\nX-Do"}, {"Content-Length", "X-Content-Length"},
	{"X-Do", "Transfer-Encoding: chunked\r\nX-Do"}, {"X-Do", "Transfer-Encoding : chunked\r\nX-Do"},
	{"X-Do", "Expect: 100-continue\r\nX-Do"}, {"X-Do", "Expect: more\r\nX-Do"}, {"X-Do", "Connection: close\r\nX-Do"},
	{"X-Do", "Connection: keep-alive\r\nX-Do"}, {"X-Do", "Upgrade: h2c\r\nX-Do"}, {"X-Do", "Pragma: no-cache\r\nX-Do"},
	{"X-Do", "X Do"}, {"X-Do", "X-Long: " + strings.Repeat("x", 20_000) + "\r\nX-Do"},
	{"nothing", "fail"}, {"nothing", "panic"}, {"nothing", "a\x00b"}, {"nothing", "İ content-length: 4"},
}

func oddPost(oddity [2]string, body string) string {
	return strings.Replace(post("X-Do: nothing\r\n", body), oddity[0], oddity[1], 1)
}

// An oddity may occur first within a loop, or be there when the loop starts. The request with which it starts may be
// too large for it.
func TestOddPostsAgainstTheServer(t *testing.T) {
	usual := post("X-Do: nothing\r\n", "span")
	for i, oddity := range oddities {
		odd, longer := oddPost(oddity, "span"), oddPost(oddity, "spans")
		compareWithServer(t, uint64(i), strings.Repeat(usual, warmUp)+odd+longer+usual)
		compareWithServer(t, uint64(i), strings.Repeat(odd, warmUp)+longer+usual)
		compareWithServer(t, uint64(i), strings.Repeat(odd, 15)+oddPost(oddity, strings.Repeat("y", 16_380))+usual)
	}
}

func TestRandomPostsAgainstTheServer(t *testing.T) {
	byLoop, seeds := int64(0), testsize.Of[uint64](200)
	for seed := range seeds {
		r, stream := rand.New(rand.NewPCG(seed, 0)), ""
		for range 5 {
			oddity := [][2]string{{}, oddities[r.IntN(len(oddities))]}[r.IntN(2)]
			for range 1 + r.IntN(2*warmUp) {
				bodies := []string{"", "\r\n\r\n", post("", "smuggled"), strings.Repeat("y", 16_200+r.IntN(200))}
				stream += oddPost(oddity, append(bodies, strings.Repeat("z", r.IntN(120)))[min(r.IntN(60), len(bodies))])
			}
		}
		byLoop += compareWithServer(t, seed, stream[:len(stream)-r.IntN(2)*r.IntN(30)])
	}
	if byLoop < int64(seeds) {
		t.Errorf("loops served %d requests, want at least %d", byLoop, seeds)
	}
}

// compareWithServer checks that a client gets the responses of the plain server, in whichever parts it sends a stream.
// It returns the number of requests that loops have served.
func compareWithServer(t *testing.T, seed uint64, stream string) (byLoop int64) {
	t.Helper()
	var responses [2][]string
	for i, run := range []runFunc{httpserve.Run, httpserve.RunForSmallPosts} {
		synctest.Test(t, func(t *testing.T) {
			c := newClient(t, run)
			go sendInParts(c, stream, rand.New(rand.NewPCG(seed, 1)), 0, time.Millisecond, 100*time.Millisecond)
			for !slices.Contains(responses[i], closed) {
				responses[i] = append(responses[i], c.next())
			}
			byLoop += c.handler.byLoop.Load()
		})
	}
	for i, want := range responses[0] {
		if got := responses[1][i]; got != want {
			short := regexp.MustCompile("x{9,}|y{9,}").ReplaceAllString
			t.Fatalf("seed %d, response %d:\n got %s\nwant %s", seed, i, short(got, "…"), short(want, "…"))
		}
	}
	return byLoop
}

func sendInParts(w io.Writer, stream string, r *rand.Rand, pauses ...time.Duration) {
	for stream != "" {
		n := min(1+r.IntN(1<<r.IntN(16)), len(stream))
		fmt.Fprint(w, stream[:n])
		stream = stream[n:]
		time.Sleep(pauses[r.IntN(len(pauses))])
	}
}

func TestLoopServesPostsUpToItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newWarmClient(t)
		for _, size := range []int{1, 3000, 10, 16_000, 9000, 17_000} {
			before := c.handler.byLoop.Load()
			go fmt.Fprint(c, post("X-Do: nothing\r\n", strings.Repeat("x", size)))
			got := c.next()
			if byLoop := c.handler.byLoop.Load() > before; !strings.HasPrefix(got, "200") || byLoop != (size <= 16_000) {
				t.Errorf("%d bytes: got %.20s, by the loop: %v; want 200, by the loop up to 16 KiB", size, got, byLoop)
			}
		}
	})
}

func TestTimeoutsOfSmallPosts(t *testing.T) {
	whole := post("X-Do: nothing\r\n", "span")
	for name, c := range map[string]struct {
		sends string
		want  time.Duration
	}{
		"idle":           {"", idleTimeout},
		"empty line":     {"\r\n", idleTimeout},
		"partial header": {whole[:30], headerTimeout},
		"partial body":   {whole[:len(whole)-1], readTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, began := newWarmClient(t), time.Now()
			go sendInParts(client, c.sends, rand.New(rand.NewPCG(0, 0)), 0)
			client.next()
			if took := time.Since(began); took < c.want || took > c.want+100*time.Millisecond {
				t.Errorf("%s: the server gave up after %v, want %v", name, took, c.want)
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		c := newWarmClient(t)
		fmt.Fprint(c, whole)
		time.Sleep(writeTimeout + time.Second)
		if got := c.next(); got != closed {
			t.Errorf("got %s after the write timeout, want a closed connection", got)
		}
	})
}

// A shutdown waits for the post that a loop serves, up to the grace period, and for nothing else.
func TestShutdownOfSmallPosts(t *testing.T) {
	for _, takes := range []time.Duration{0, 2 * time.Second, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			c, began := newWarmClient(t), time.Now()
			if takes > 0 {
				fmt.Fprint(c, post(fmt.Sprintf("X-Do: %v\r\n", takes), "span"))
			}
			first := make(chan string, 1)
			go func() { first <- c.next() }()
			synctest.Wait()
			c.stop()
			cutOff := <-c.cutOff
			if took, want := time.Since(began), min(takes, postGrace); took != want || cutOff != (takes > postGrace) {
				t.Errorf("a post of %v: the shutdown took %v with cutOff %v, want %v", takes, took, cutOff, want)
			}
			got := <-first
			if takes == 2*time.Second {
				if !strings.HasPrefix(got, "200") || !strings.Contains(got, "last: true") {
					t.Errorf("got the response %s, want 200 and the end of the connection", got)
				}
				got = c.next()
			}
			if takes < postGrace && got != closed {
				t.Errorf("a post of %v: got %s after the shutdown, want a closed connection", takes, got)
			}
		})
	}
}

// One connection with TLS moves to a loop and back several times.
func TestSmallPostsOverTLS(t *testing.T) {
	var handler echo
	certificates := httptest.NewTLSServer(nil)
	defer certificates.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() {
		secure := tls.NewListener(l, certificates.TLS)
		_, err := httpserve.RunForSmallPosts(ctx, &http.Server{Handler: &handler}, secure, time.Minute)
		done <- err
	}()
	addresses := map[string]bool{}
	for i := range 3 * warmUp {
		body := strings.Repeat("x", []int{100_000, 1 + i}[min(i%warmUp, 1)])
		r, err := certificates.Client().Post("https://"+l.Addr().String(), "text/plain", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(r.Body)
		if want := fmt.Sprintf("%q, broken: false", body); err != nil || !strings.HasSuffix(string(got), want) {
			t.Fatalf("post %d: got %.200s and %v, want the end %.200s", i, got, err, want)
		}
		addresses[strings.Fields(string(got))[4]] = true
	}
	stop()
	if err := <-done; err != nil || len(addresses) != 1 || handler.byLoop.Load() < 3 {
		t.Errorf("got %v, the clients %v and %d posts in loops; want no error, one client and posts in three loops",
			err, addresses, handler.byLoop.Load())
	}
}

// BenchmarkSmallPosts posts 300 bytes at a time on loopback. The time includes that of the client.
func BenchmarkSmallPosts(b *testing.B) {
	request := []byte(post("Content-Type: application/x-protobuf\r\nX-Scope-OrgID: a\r\n", strings.Repeat("x", 300)))
	discard := http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) { _, _ = io.Copy(io.Discard, req.Body) })
	for name, run := range map[string]runFunc{"server": httpserve.Run, "loop": httpserve.RunForSmallPosts} {
		b.Run(name, func(b *testing.B) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				b.Fatal(err)
			}
			srv := &http.Server{Handler: discard, ReadTimeout: readTimeout, WriteTimeout: writeTimeout}
			var running sync.WaitGroup
			b.Cleanup(running.Wait)
			running.Go(func() { _, _ = run(b.Context(), srv, l, postGrace) })
			conn, err := net.Dial("tcp", l.Addr().String())
			if err != nil {
				b.Fatal(err)
			}
			defer conn.Close()
			response := make([]byte, 1024)
			b.ReportAllocs()
			for b.Loop() {
				_, _ = conn.Write(request) // the read fails too
				if n, err := conn.Read(response); !bytes.HasPrefix(response[:n], []byte("HTTP/1.1 200")) {
					b.Fatalf("got %q and %v, want status 200", response[:n], err)
				}
			}
		})
	}
}
