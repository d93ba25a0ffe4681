package server

import (
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestHostsAndOrigins(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, c := range []struct {
		allowed, host, origin string
		status, warnings      int
	}{
		{"", "localhost:3200", "", 404, 0},
		{"", "proxy.example", "", 404, 1},
		{"", "[::1]:3200", "http://localhost:6274", 404, 0},
		{"", "127.0.0.2:3200", "http://127.0.0.2:3200", 404, 0},
		{"", "127.0.0.1:3200", "http://192.0.2.1", 403, 0},
		{"", "127.0.0.1:3200", "null", 403, 0},
		{"", "other.example", "http://other.example", 403, 1},
		{"a.example", "A.example.:443", "https://a.example", 404, 0},
		{"a.example", "192.0.2.1", "", 404, 0},
		{"a.example", "b.a.example", "", 421, 0},
		{"*.a.example", "b.a.example", "", 404, 0},
		{"*.a.example", "ba.example", "", 421, 0},
	} {
		var log strings.Builder
		allowed := strings.Fields(c.allowed)
		logger := slog.New(slog.NewTextHandler(&log, nil))
		h := CheckHosts(l, allowed, "", logger, CheckOrigin(allowed, http.NotFoundHandler()))
		r, w := httptest.NewRequest(http.MethodGet, "http://"+c.host, nil), httptest.NewRecorder()
		r.Header["Origin"] = strings.Fields(c.origin)
		h.ServeHTTP(httptest.NewRecorder(), r)
		h.ServeHTTP(w, r)
		if w.Code != c.status || strings.Count(log.String(), "\n") != c.warnings {
			t.Errorf("got the status %d and the log %q, want %+v", w.Code, &log, c)
		}
	}
}

func TestAdminListenerChecksTheHost(t *testing.T) {
	h := localHost(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for host, want := range map[string]int{"localhost:3201": 200, "LOCALHOST": 200, "127.0.0.1:3201": 200,
		"[::1]:3201": 200, "10.0.0.1": 200, "rebound.example:3201": 421, "localhost.example": 421, "": 421} {
		r, w := httptest.NewRequest(http.MethodGet, "/", http.NoBody), httptest.NewRecorder()
		r.Host = host
		if h.ServeHTTP(w, r); w.Code != want {
			t.Errorf("%q: %d, want %d", host, w.Code, want)
		}
	}
}
