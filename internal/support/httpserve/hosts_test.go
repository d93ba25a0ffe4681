package httpserve_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/support/httpserve"
)

func TestCheckHosts(t *testing.T) {
	for _, c := range []struct {
		listen, allowed, host string
		served                bool
	}{
		{"127.0.0.1", "", "localhost:3200", true},
		{"127.0.0.1", "", "traces.localhost", true},
		{"127.0.0.1", "", "host.docker.internal:4318", true},
		{"127.0.0.1", "", "[::1]:3200", true},
		{"127.0.0.1", "", "192.0.2.1", true},
		{"127.0.0.1", "", "", true},
		{"127.0.0.1", "", "configured.example", true},
		{"127.0.0.1", "", "news.example:3200", false},
		{"127.0.0.1", "", "localhost.news.example", false},
		{"127.0.0.1", "", "127.0.0.1.news.example", false},
		{"127.0.0.1", "", "notlocalhost", false},
		{"::1", "", "news.example", false},
		{"127.0.0.1", "a.example", "A.example.:443", true},
		{"127.0.0.1", "a.example", "b.a.example", false},
		{"127.0.0.1", "*.a.example", "b.a.example", true},
		{"127.0.0.1", "*.a.example", "ba.example", false},
		{"::", "", "news.example", true},
		{"::", "a.example", "news.example", false},
	} {
		h := httpserve.CheckHosts(&net.TCPAddr{IP: net.ParseIP(c.listen)}, "--names", strings.Fields(c.allowed),
			http.NotFoundHandler(), "configured.example:3200")
		r, w := httptest.NewRequest(http.MethodGet, "/", nil), httptest.NewRecorder()
		r.Host = c.host
		h.ServeHTTP(w, r)
		refused := w.Code == http.StatusMisdirectedRequest && strings.Contains(w.Body.String(), "--names")
		if refused == c.served {
			t.Errorf("%+v: got status %d: %s", c, w.Code, w.Body)
		}
	}
}

func TestOpenListenerChecksRequestsOverLoopback(t *testing.T) {
	h := httpserve.CheckHosts(&net.TCPAddr{IP: net.IPv6zero}, "--names", nil, http.NotFoundHandler())
	for _, c := range []struct {
		arrivedAt, url string
		served         bool
	}{
		{"127.0.0.1", "http://news.example:3200", false},
		{"::1", "http://news.example", false},
		{"127.0.0.1", "http://local.news.example", false},
		{"127.0.0.1", "http://localhost:3200", true},
		{"127.0.0.1", "http://127.0.0.1:3200", true},
		{"127.0.0.1", "http://tempod:3200", true},
		{"127.0.0.1", "http://tempod.traces.svc.cluster.local", true},
		{"127.0.0.1", "https://traces.example", true},
		{"192.0.2.1", "http://traces.example", true},
	} {
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(c.arrivedAt)})
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, c.url, nil))
		if served := w.Code != http.StatusMisdirectedRequest; served != c.served {
			t.Errorf("%+v: got status %d", c, w.Code)
		}
	}
}
