package frontend

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"math/rand"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestAcceptsGzip(t *testing.T) {
	for header, want := range map[string]bool{
		"": false, "gzip": true, "GZIP": true, "x-gzip": true, "deflate": false, "identity": false, "*": true, "br, gzip": true,
		"gzip;q=0": false, "gzip;q=0.0": false, "gzip; q=0.000": false, "gzip;q=0.001": true, "gzip ; q=1": true, "gzip;q=x": false,
		"*;q=0, gzip": true, "gzip;q=0, *": false, "gzip, *;q=0": true, "*;q=0": false, "br;q=1.0, gzip;q=0.8, *;q=0.1": true,
		"identity;q=0.5, gzip;q=0.4": false, "identity;q=0.5, gzip;q=0.5": true, "identity;q=0, gzip;q=0.1": true, ",;,q=1": false,
	} {
		if got := acceptsGzip(header); got != want {
			t.Errorf("%q: %v", header, got)
		}
	}
}

// unzipped checks that b is one gzip stream and nothing else.
func unzipped(t *testing.T, b []byte) []byte {
	t.Helper()
	r := bufio.NewReader(bytes.NewReader(b))
	z, err := gzip.NewReader(r)
	if err != nil {
		t.Fatal(err)
	}
	z.Multistream(false)
	out, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	if n, err := r.Discard(1); n != 0 || !errors.Is(err, io.EOF) {
		t.Fatal("bytes behind the end of the stream")
	}
	return out
}

// inParts sends b as text that is made in elements of random length.
func sendInParts(w *response, r *rand.Rand, b []byte) error {
	out := &textStream{response: w, contentType: typeJSON, memory: responseMemory{ctx: context.Background()}}
	var text []byte
	for len(b) > 0 {
		n := min(len(b), r.Intn(3000))
		var err error
		if text, err = out.flush(append(text, b[:n]...)); err != nil {
			return err
		}
		b = b[n:]
	}
	return out.end(text)
}

func TestTextIsSentUnchanged(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for _, size := range []int{0, 1, minCompress - 1, minCompress, chunkSize - 1, chunkSize, chunkSize + 1, 2 * chunkSize, 9*chunkSize + 77} {
		want := make([]byte, size)
		for i := range want {
			want[i] = "abcdefgh"[r.Intn(8)]
		}
		for _, accepted := range []bool{false, true} {
			for _, parts := range []bool{false, true} {
				w := httptest.NewRecorder()
				z := &response{ResponseWriter: w, acceptsGzip: accepted}
				err := z.send(typeJSON, want)
				if parts {
					w = httptest.NewRecorder()
					z = &response{ResponseWriter: w, acceptsGzip: accepted}
					err = sendInParts(z, r, want)
				}
				got := w.Body.Bytes()
				zip := w.Header().Get("Content-Encoding") == "gzip"
				if zip {
					got = unzipped(t, got)
				}
				if err != nil || !bytes.Equal(got, want) || zip != (accepted && size >= minCompress) {
					t.Errorf("%d bytes, gzip %v, in parts %v: got %d, gzip %v, %v", size, accepted, parts, len(got), zip, err)
				}
			}
		}
	}
}

// gone is a connection that breaks after some bytes.
type gone struct {
	http.ResponseWriter
	left int
}

func (g *gone) Write(b []byte) (int, error) {
	if g.left -= len(b); g.left < 0 {
		return 0, io.ErrClosedPipe
	}
	return g.ResponseWriter.Write(b)
}

func TestClientLeaves(t *testing.T) {
	noise := make([]byte, 20*chunkSize)
	r := rand.New(rand.NewSource(2))
	r.Read(noise)
	for _, left := range []int{0, 100, chunkSize, 5 * chunkSize, 15 * chunkSize} {
		for _, accepted := range []bool{false, true} {
			z := &response{ResponseWriter: &gone{httptest.NewRecorder(), left}, acceptsGzip: accepted}
			if err := sendInParts(z, r, noise); !errors.Is(err, io.ErrClosedPipe) {
				t.Errorf("after %d bytes: %v", left, err)
			}
		}
	}
}

func manyTraces(n int) *search.Result {
	r := rand.New(rand.NewSource(3))
	out := &search.Result{}
	for i := range n {
		t := search.Trace{HasRoot: true, RootService: "frontend", RootName: "GET /cart", Start: 1_700_000_000_000_000_000 + r.Int63n(6e11)}
		r.Read(t.ID[:])
		t.End = t.Start + r.Int63n(1e9)
		span := search.Span{Name: "POST /orders", Start: t.Start + 5, Duration: r.Int63n(1e8), Attrs: []eval.Attribute{{Key: "http.status_code", Value: trace.IntValue(500)}}}
		r.Read(span.ID[:])
		t.Sets = []search.SpanSet{{Spans: []search.Span{span}, Matched: 1 + i%3}}
		for _, name := range []string{"api-gateway", "cart", "frontend", "recommendation", "users"} {
			t.Services = append(t.Services, search.ServiceStats{Name: name, Spans: 1 + r.Intn(5), Errors: r.Intn(2)})
		}
		out.Traces = append(out.Traces, t)
	}
	return out
}

// cancelOnWrite cancels a request when the first part of its response is sent.
type cancelOnWrite struct {
	http.ResponseWriter
	cancel func()
}

func (w *cancelOnWrite) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *cancelOnWrite) Write(b []byte) (int, error) {
	w.cancel()
	return w.ResponseWriter.Write(b)
}

// A client must not take an incomplete response for a complete one.
func TestIncompleteResponsesFail(t *testing.T) {
	for _, accept := range []string{"", "gzip"} {
		s := respond(&query.Response{Search: manyTraces(5000)}, nil)
		m := mux(s, Config{Timeout: time.Minute})
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithCancel(r.Context())
			m.ServeHTTP(&cancelOnWrite{w, cancel}, r.WithContext(ctx))
		}))
		r, err := http.NewRequest(http.MethodGet, srv.URL+"/api/search", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Accept-Encoding", accept)
		resp, err := http.DefaultTransport.RoundTrip(r)
		if err == nil {
			_, err = io.Copy(io.Discard, resp.Body)
			resp.Body.Close()
		}
		if err == nil {
			t.Errorf("Accept-Encoding %q: the response looks complete", accept)
		}
		srv.Close()
	}
}

func BenchmarkEncodeSearch(b *testing.B) {
	found := &result{Response: &query.Response{Search: manyTraces(8800)}}
	for _, accepted := range []bool{false, true} {
		b.Run(map[bool]string{false: "plain", true: "gzip"}[accepted], func(b *testing.B) {
			b.ReportAllocs()
			n := &counted{h: http.Header{}}
			for b.Loop() {
				n.n = 0
				z := &response{ResponseWriter: n, acceptsGzip: accepted}
				if err := encodeSearch(&textStream{response: z, memory: responseMemory{ctx: b.Context()}}, found, false); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(n.n), "bytes")
		})
	}
}

// counted counts what is sent.
type counted struct {
	h http.Header
	n int
}

func (c *counted) Header() http.Header { return c.h }
func (c *counted) WriteHeader(int)     {}

func (c *counted) Write(b []byte) (int, error) {
	c.n += len(b)
	return len(b), nil
}
