package s3_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/buckettest"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
)

// newServer starts an S3 server in this process with the bucket "traces". wrap may
// add a handler in front of it.
func newServer(t *testing.T, wrap func(http.Handler) http.Handler) s3.Config {
	t.Helper()
	backend := s3mem.New()
	if err := backend.CreateBucket("traces"); err != nil {
		t.Fatal(err)
	}
	handler := gofakes3.New(backend, gofakes3.WithLogger(gofakes3.DiscardLog())).Server()
	if wrap != nil {
		handler = wrap(handler)
	}
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return s3.Config{
		Bucket: "traces", Endpoint: strings.TrimPrefix(server.URL, "http://"), Region: "us-east-1",
		AccessKey: "key", SecretKey: "secret", Insecure: true, ForcePathStyle: true,
	}
}

func open(t *testing.T, c s3.Config) *s3.Bucket {
	t.Helper()
	b, err := s3.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestAcceptance(t *testing.T) {
	buckettest.Run(t, func(t *testing.T) bucket.Bucket { return open(t, newServer(t, nil)) })
}

func TestAcceptanceWithPrefix(t *testing.T) {
	buckettest.Run(t, func(t *testing.T) bucket.Bucket {
		c := newServer(t, nil)
		if err := open(t, c).Put(t.Context(), "foreign", strings.NewReader("x"), 1); err != nil {
			t.Fatal(err)
		}
		c.Prefix = "/some/prefix/"
		return open(t, c)
	})
}

// TestAcceptanceOnServer runs against the server in RINGCTL_TEST_S3,
// http://key:secret@host:port/bucket.
func TestAcceptanceOnServer(t *testing.T) {
	where := os.Getenv("RINGCTL_TEST_S3")
	if where == "" {
		t.Skip("RINGCTL_TEST_S3 is not set")
	}
	u, err := url.Parse(where)
	if err != nil {
		t.Fatal(err)
	}
	secret, _ := u.User.Password()
	n := 0
	buckettest.Run(t, func(t *testing.T) bucket.Bucket {
		n++
		b := open(t, s3.Config{
			Bucket: strings.Trim(u.Path, "/"), Endpoint: u.Host, AccessKey: u.User.Username(), SecretKey: s3.Secret(secret),
			Insecure: u.Scheme == "http", ForcePathStyle: true, Prefix: fmt.Sprintf("ringctl-test-%d-%d", os.Getpid(), n),
		})
		t.Cleanup(func() {
			if _, err := bucket.DeletePrefix(context.Background(), b, ""); err != nil {
				t.Error(err)
			}
		})
		return b
	})
}

// TestErrors checks that errors name the cause, the object and the server.
func TestErrors(t *testing.T) {
	c := newServer(t, nil)
	missing := c
	missing.Bucket = "absent"
	_, err := s3.Open(t.Context(), missing)
	checkError(t, err, bucket.ErrNoBucket, "absent", c.Endpoint)

	denied := newServer(t, func(http.Handler) http.Handler { return http.HandlerFunc(deny) })
	_, err = s3.Open(t.Context(), denied)
	checkError(t, err, bucket.ErrDenied, "traces", denied.Endpoint)

	b := open(t, c)
	_, err = b.Get(t.Context(), "tenant/block/meta.json")
	checkError(t, err, bucket.ErrNotFound, "tenant/block/meta.json", "traces", c.Endpoint)

	err = (&s3.Config{Endpoint: "http://x", AccessKey: "a"}).Validate()
	checkError(t, err, err, "s3.bucket", "s3.endpoint", "s3.secret_key")
}

func deny(w http.ResponseWriter, _ *http.Request) {
	w.WriteHeader(http.StatusForbidden)
	fmt.Fprint(w, `<?xml version="1.0"?><Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>`)
}

func checkError(t *testing.T, err, is error, words ...string) {
	t.Helper()
	if err == nil || !errors.Is(err, is) {
		t.Fatalf("%v, want %v", err, is)
	}
	for _, w := range words {
		if !strings.Contains(err.Error(), w) {
			t.Fatalf("%q does not name %q", err, w)
		}
	}
}

// TestRetries checks that busy servers and interrupted responses are retried.
func TestRetries(t *testing.T) {
	var busy, cut atomic.Int32
	b := open(t, newServer(t, func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPut && busy.Add(-1) >= 0 {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			if r.Header.Get("Range") != "" && cut.Add(-1) >= 0 {
				w = &cutter{ResponseWriter: w, left: 100}
			}
			next.ServeHTTP(w, r)
		})
	}))
	busy.Store(1)
	content := strings.Repeat("0123456789", 100)
	if err := b.Put(t.Context(), "a", strings.NewReader(content), 1000); err != nil {
		t.Fatal(err)
	}
	cut.Store(2)
	p := make([]byte, 500)
	if n, err := b.ReadAt(t.Context(), "a", p, 5); err != nil || n != 500 || string(p) != content[5:505] {
		t.Fatalf("%d bytes, %v", n, err)
	}
	cut.Store(3)
	if n, err := b.ReadAt(t.Context(), "a", p, 5); err == nil || n != 300 || errors.Is(err, bucket.ErrNotFound) {
		t.Fatalf("%d bytes, %v", n, err)
	}
}

// A file is sent from its current position, and again after a failure. It must have the announced size.
func TestPutOfFiles(t *testing.T) {
	var puts atomic.Int32
	b := open(t, newServer(t, func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPut && puts.Add(1) == 1 {
				_, _ = io.Copy(io.Discard, r.Body)
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			next.ServeHTTP(w, r)
		})
	}))
	const content = "0123456789"
	f, err := os.CreateTemp(t.TempDir(), "")
	if err == nil {
		_, err = f.WriteString(content)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for _, c := range []struct {
		from, size int64
		want       error
	}{{0, 10, nil}, {3, 7, nil}, {3, 10, bucket.ErrSize}, {0, 9, bucket.ErrSize}, {0, 11, bucket.ErrSize}} {
		if _, err := f.Seek(c.from, io.SeekStart); err != nil {
			t.Fatal(err)
		}
		if err := b.Put(t.Context(), "a", f, c.size); !errors.Is(err, c.want) {
			t.Fatalf("%d bytes from %d: got %v, want %v", c.size, c.from, err, c.want)
		}
		got := make([]byte, c.size)
		if _, err := b.ReadAt(t.Context(), "a", got, 0); c.want == nil && string(got) != content[c.from:] {
			t.Errorf("got %q and the error %v, want %q", got, err, content[c.from:])
		}
	}
}

// cutter interrupts a response after a number of bytes.
type cutter struct {
	http.ResponseWriter
	left int
}

func (c *cutter) Write(p []byte) (int, error) {
	n, err := c.ResponseWriter.Write(p[:min(len(p), c.left)])
	if c.left -= n; c.left == 0 && err == nil {
		err = errors.New("cut")
	}
	return n, err
}

func TestSecretsDoNotPrint(t *testing.T) {
	c := s3.Config{AccessKey: "visible", SecretKey: "hidden", SessionToken: "hidden"}
	text, err := yaml.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []string{string(text), fmt.Sprintf("%v %+v %#v", c, c, c)} {
		if strings.Contains(s, "hidden") || !strings.Contains(s, "visible") {
			t.Fatal(s)
		}
	}
	var back s3.Config
	if err := yaml.Unmarshal([]byte("secret_key: abc"), &back); err != nil || back.SecretKey != "abc" {
		t.Fatal(err)
	}
}

// Uploads name the encryption. Reads name it only with a key of the client: S3 refuses them otherwise.
func TestServerSideEncryption(t *testing.T) {
	for header, sse := range map[string]s3.SSEConfig{
		"X-Amz-Server-Side-Encryption":              {Type: "SSE-S3"},
		"X-Amz-Server-Side-Encryption-Context":      {Type: "SSE-KMS", KMSKeyID: "traces", KMSContext: `{"team": "a"}`},
		"X-Amz-Server-Side-Encryption-Customer-Key": {Type: "SSE-C", Key: s3.Secret(strings.Repeat("k", 32))},
	} {
		c := newServer(t, func(next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				want := r.Method == http.MethodPut || sse.Type == "SSE-C"
				if got := r.Header.Get(header) != ""; strings.HasSuffix(r.URL.Path, "/object") && got != want {
					t.Errorf("%s: %s has %s: %t, want %t", sse.Type, r.Method, header, got, want)
				}
				next.ServeHTTP(w, r)
			})
		})
		c.SSE = sse
		b := open(t, c)
		putErr := b.Put(t.Context(), "object", strings.NewReader("xy"), 2)
		_, readErr := b.ReadAt(t.Context(), "object", make([]byte, 1), 0)
		_, statErr := b.Stat(t.Context(), "object")
		body, getErr := b.Get(t.Context(), "object")
		if err := errors.Join(putErr, readErr, statErr, getErr); err != nil {
			t.Fatalf("%s: %v", sse.Type, err)
		}
		body.Close()
	}
}
