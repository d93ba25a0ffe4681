// Package server has the HTTP and gRPC servers of a process, and the rules that every request passes: which token it
// needs, which host it may name, and what a sender at the wrong port is told.
package server

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// Router is a mux that lists its patterns. Add all handlers before it serves.
type Router struct {
	*http.ServeMux
	patterns []string
	requests *requestMetrics // nil: requests are not measured
}

// NewRouter returns a router that does not measure its requests.
func NewRouter() *Router { return &Router{ServeMux: http.NewServeMux()} }

// NewMeasuredRouter returns a router that exports the duration of its requests.
func NewMeasuredRouter(reg prometheus.Registerer) *Router {
	return &Router{ServeMux: http.NewServeMux(), requests: newRequestMetrics(reg)}
}

// Handle adds a handler as [http.ServeMux.Handle] does.
func (m *Router) Handle(pattern string, h http.Handler) {
	if m.requests != nil {
		h = m.requests.wrap(pattern, h)
	}
	m.ServeMux.Handle(pattern, h)
	m.patterns = append(m.patterns, pattern)
}

// HandleFunc adds a function as [http.ServeMux.HandleFunc] does.
func (m *Router) HandleFunc(pattern string, h func(http.ResponseWriter, *http.Request)) {
	m.Handle(pattern, http.HandlerFunc(h))
}

// Patterns returns the patterns of all handlers.
func (m *Router) Patterns() []string { return m.patterns }

// WriteEndpoints lists the served paths, with the method where only one is
// accepted.
func (m *Router) WriteEndpoints(w io.Writer) {
	type endpoint struct{ path, method string }
	var all []endpoint
	for _, p := range m.Patterns() {
		method, path, ok := strings.Cut(p, " ")
		if !ok {
			method, path = "", p
		}
		all = append(all, endpoint{strings.TrimSuffix(path, "{$}"), method})
	}
	slices.SortFunc(all, func(a, b endpoint) int { return strings.Compare(a.path, b.path) })
	for _, e := range all {
		fmt.Fprintf(w, "%-4s %s\n", e.method, e.path)
	}
}

// WriteJSON writes a response in JSON.
func WriteJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(v); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// TextResponse marks a response as plain text, and returns its body.
func TextResponse(w http.ResponseWriter) io.Writer {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	return w
}
