package server

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOrigins(t *testing.T) {
	for _, c := range []struct {
		allowed, host, origin string
		status                int
	}{
		{"", "localhost:3200", "", 404},
		{"", "[::1]:3200", "http://localhost:6274", 404},
		{"", "127.0.0.2:3200", "http://127.0.0.2:3200", 404},
		{"", "127.0.0.1:3200", "http://192.0.2.1", 403},
		{"", "127.0.0.1:3200", "null", 403},
		{"", "other.example", "http://other.example", 403},
		{"a.example", "A.example.:443", "https://a.example", 404},
	} {
		r, w := httptest.NewRequest(http.MethodGet, "http://"+c.host, nil), httptest.NewRecorder()
		r.Header["Origin"] = strings.Fields(c.origin)
		CheckOrigin(strings.Fields(c.allowed), http.NotFoundHandler()).ServeHTTP(w, r)
		if w.Code != c.status {
			t.Errorf("got the status %d, want %+v", w.Code, c)
		}
	}
}
