package traceclient

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

func TestWithOrder(t *testing.T) {
	for query, want := range map[string]string{
		`{}`:                               `{} with (order="oldest")`,
		`{} // all`:                        `{} with (order="oldest")`,
		`{} with(sample=true) /* x */`:     `{} with(sample=true, order="oldest")`,
		`{ .a = "// with (order=1)" }`:     `{ .a = "// with (order=1)" } with (order="oldest")`,
		"{ .a = `\"` } with (b=\")\")\n":   "{ .a = `\"` } with (b=\")\", order=\"oldest\")",
		`{} | select(.order)`:              `{} | select(.order) with (order="oldest")`,
		`{} with (a=1, order = "slowest")`: "the query already has the hint order",
	} {
		got, _, err := withOrder(query, "oldest")
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func TestFailoverAndCredentials(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/late" {
			panic(http.ErrAbortHandler)
		}
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/elsewhere", http.StatusFound)
			return
		}
		_, _ = w.Write([]byte(r.URL.Path + " " + r.Header.Get("X-Scope-OrgID") + " " + r.Header.Get("Authorization")))
	}))
	defer server.Close()
	dial := func(ctx context.Context, addr string) (net.Conn, error) {
		if addr != "up:1" {
			return nil, errors.New("refused")
		}
		return new(net.Dialer).DialContext(ctx, "tcp", server.Listener.Addr().String())
	}
	for _, c := range []struct{ urls, path, want string }{
		{"http://down:1 http://up:1/", "/x", "/x a Bearer t"},
		{"http://u@up:1/tempo", "/x", "/tempo/x a Basic dTp0"},
		{"http://down:1 http://down:2", "/x", "http://down:2: refused"},
		{"http://up:1", "/late", "http://up:1: the server closed the connection without a response (EOF)"},
		{"http://up:1", "/moved", "http://up:1: status 302: redirected to /elsewhere"},
	} {
		api := New(Config{URLs: strings.Fields(c.urls), Tenant: "a", Token: "t", Dial: dial})
		resp, err := api.Do(t.Context(), Request{Path: c.path})
		if err != nil {
			resp = &Response{Body: []byte(err.Error())}
		}
		if api.Close(); string(resp.Body) != c.want {
			t.Errorf("%s: got %s, want %s", c.urls, resp.Body, c.want)
		}
	}
}

func TestRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			refusal            StatusError
			failures, attempts int
			waited             time.Duration
		}{
			{StatusError{Status: 429, RetryAfter: 3 * time.Second}, 2, 3, 6 * time.Second},
			{StatusError{Status: 503}, 100, maxAttempts, 127 * pauses.First},
			{StatusError{Status: 400}, 100, 1, 0},
		} {
			start, attempts := time.Now(), 0
			err := retry(t.Context(), nil, func() error {
				if attempts++; attempts > c.failures {
					return nil
				}
				return &model.Error{Err: &c.refusal}
			})
			if attempts != c.attempts || time.Since(start) != c.waited || (err == nil) != (attempts > c.failures) {
				t.Errorf("%d: got %d attempts in %s and %v, want %d in %s", c.refusal.Status, attempts, time.Since(start), err, c.attempts, c.waited)
			}
		}
	})
}
