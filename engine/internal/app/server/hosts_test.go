package assembly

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
		e := &Engine{http: l, log: slog.New(slog.NewTextHandler(&log, nil))}
		e.cfg.Server.AllowedHosts = new(strings.Fields(c.allowed))
		h := e.checkHosts(checkOrigin(e.cfg.Server.Hosts(), http.NotFoundHandler()))
		r, w := httptest.NewRequest(http.MethodGet, "http://"+c.host, nil), httptest.NewRecorder()
		r.Header["Origin"] = strings.Fields(c.origin)
		h.ServeHTTP(httptest.NewRecorder(), r)
		h.ServeHTTP(w, r)
		if w.Code != c.status || strings.Count(log.String(), "\n") != c.warnings {
			t.Errorf("got the status %d and the log %q, want %+v", w.Code, &log, c)
		}
	}
}
