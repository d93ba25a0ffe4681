package kubeapi

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type server func(*http.Request) *http.Response

func (s server) RoundTrip(r *http.Request) (*http.Response, error) { return s(r), nil }

func (s server) client() *Client { return &Client{URL: "http://api", HTTP: &http.Client{Transport: s}} }

func TestRetryAfter(t *testing.T) {
	for request, want := range map[string]string{
		"GET /pods": "3 requests in 4s", "POST /pods/a/eviction": "1 requests in 0s", "DELETE /pods/a": "1 requests in 0s",
	} {
		synctest.Test(t, func(t *testing.T) {
			requests, began := 0, time.Now()
			c := server(func(*http.Request) *http.Response {
				requests++
				return &http.Response{StatusCode: 429, Header: http.Header{"Retry-After": {"2"}}, Body: http.NoBody}
			}).client()
			method, path, _ := strings.Cut(request, " ")
			_, _, err := c.Do(t.Context(), method, path, nil)
			if got := fmt.Sprint(requests, " requests in ", time.Since(began)); got != want || err == nil {
				t.Errorf("%s: got %s (error: %v), want %s and an error", request, got, err, want)
			}
		})
	}
}

func TestWatchSparesListings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var listings, changes atomic.Int32
		events, send := io.Pipe()
		c := server(func(r *http.Request) *http.Response {
			if q := r.URL.Query(); q.Has("watch") && q.Get("resourceVersion") == "7" && q.Get("labelSelector") == "a" {
				return &http.Response{StatusCode: 200, Body: events}
			}
			page := fmt.Sprintf(`{"metadata": {"resourceVersion": "7"}, "items": [%d]}`, listings.Add(1))
			return &http.Response{StatusCode: 200, Body: io.NopCloser(strings.NewReader(page))}
		}).client()
		const path = "/pods?labelSelector=a"
		var l List[int]
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go l.Watch(ctx, c, path, func() { changes.Add(1) })
		check := func(when string, maxAge time.Duration, want string) {
			t.Helper()
			<-time.After(2 * time.Second)
			items, _, err := l.Get(ctx, c, path, maxAge)
			if got := fmt.Sprint("listing ", items, ", changes ", changes.Load()); got != want || err != nil {
				t.Errorf("%s: got %s (error: %v), want %s", when, got, err, want)
			}
		}
		check("unchanged", time.Second, "listing [1], changes 0")
		check("for a decision", 0, "listing [2], changes 0")
		check("still unchanged", time.Second, "listing [2], changes 0")
		fmt.Fprint(send, "{")
		check("after an event", time.Second, "listing [3], changes 1")
	})
}
