// Package consultest serves the part of Consul's key-value API that the client uses.
package consultest

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
)

type entry struct {
	Value       []byte
	ModifyIndex int
}

type server struct {
	token string

	mu      sync.Mutex
	entries map[string]entry
}

// Start runs a server until the test ends and returns its address. A token that is not empty is required.
func Start(t testing.TB, token string) string {
	s := httptest.NewServer(&server{token: token, entries: map[string]entry{}})
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("X-Consul-Index", "1")
	w.Header().Set("X-Consul-LastContact", "0")
	key := strings.TrimPrefix(r.URL.Path, "/v1/kv/")
	var response any
	isDenied := s.token != "" && r.Header.Get("X-Consul-Token") != s.token
	switch e, exists := s.entries[key]; {
	case isDenied && r.URL.Query().Has("keys"): // Consul leaves out the keys that the caller may not read
		w.WriteHeader(http.StatusNotFound)
	case isDenied:
		w.WriteHeader(http.StatusForbidden)
	case r.URL.Query().Has("keys"):
		response = s.keys(key)
	case r.Method == http.MethodPut:
		value, err := io.ReadAll(r.Body)
		swapped := err == nil && r.URL.Query().Get("cas") == strconv.Itoa(e.ModifyIndex)
		if response = swapped; swapped {
			s.entries[key] = entry{value, e.ModifyIndex + 1}
		}
	case exists:
		response = []entry{e}
	default:
		w.WriteHeader(http.StatusNotFound)
	}
	_ = json.NewEncoder(w).Encode(response) // the client reports a failure
}

func (s *server) keys(prefix string) (keys []string) {
	for key := range s.entries {
		if strings.HasPrefix(key, prefix) {
			keys = append(keys, key)
		}
	}
	return keys
}
