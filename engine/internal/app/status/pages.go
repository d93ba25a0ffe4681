package assembly

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// router is a mux that lists its patterns. Add all handlers before it serves.
type router struct {
	*http.ServeMux
	patterns []string
	requests *requestMetrics // nil: requests are not measured
}

func newRouter(requests *requestMetrics) *router {
	return &router{ServeMux: http.NewServeMux(), requests: requests}
}

// Handle adds a handler as [http.ServeMux.Handle] does.
func (m *router) Handle(pattern string, h http.Handler) {
	if m.requests != nil {
		h = m.requests.wrap(pattern, h)
	}
	m.ServeMux.Handle(pattern, h)
	m.patterns = append(m.patterns, pattern)
}

// HandleFunc adds a function as [http.ServeMux.HandleFunc] does.
func (m *router) HandleFunc(pattern string, h func(http.ResponseWriter, *http.Request)) {
	m.Handle(pattern, http.HandlerFunc(h))
}

// statusRoutes adds the status pages, under Tempo's paths.
func (e *Engine) statusRoutes() {
	e.serveTenantStatus()
	type section struct {
		name  string
		write func(io.Writer)
	}
	sections := []section{
		{"version", func(w io.Writer) { fmt.Fprintln(w, VersionLine(e.process.Build)) }},
		{"services", e.writeServices},
		{"replicas", e.writeReplicas},
		{"endpoints", e.mux.writeEndpoints},
		{"config", func(w io.Writer) { fmt.Fprint(w, e.currentSettings()) }},
	}
	if e.generator != nil {
		sections = append(sections, section{"metrics-generator", e.generator.WriteStatus})
	}
	for _, s := range sections {
		e.mux.HandleFunc("GET /status/"+s.name, func(w http.ResponseWriter, _ *http.Request) { s.write(textResponse(w)) })
	}
	e.mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		for _, s := range sections {
			fmt.Fprintf(textResponse(w), "--- %s\n", s.name)
			s.write(w)
			fmt.Fprintln(w)
		}
	})
}

// writeServices lists the services of the process in the order of their start. All
// run until the shutdown: the end of one ends the process.
func (e *Engine) writeServices(w io.Writer) {
	state := "Running"
	if e.ready.stopping() {
		state = "Stopping"
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, p := range e.services {
		fmt.Fprintf(t, "%s\t%s\n", p.name, state)
	}
	t.Flush() //nolint:errcheck // the client is gone
	if err := e.ready.err(); err != nil {
		fmt.Fprintf(w, "\nnot ready:\n  %s\n", strings.ReplaceAll(err.Error(), "\n", "\n  "))
	}
}

// writeReplicas lists the replicas that hold the same recent spans as those of this process.
func (e *Engine) writeReplicas(w io.Writer) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for role, r := range e.replicas {
		for _, p := range r.Status() {
			fmt.Fprintf(t, "%s\t%s\t%s\tlast equal %s ago\n", strings.ToLower(strings.TrimPrefix(role.String(), "ROLE_")), p.ID, p.State, p.Synced.Round(100*time.Millisecond))
		}
	}
	t.Flush() //nolint:errcheck // the client is gone
	over := map[string]bool{}
	for _, r := range e.replicas {
		for _, id := range r.Store().OverColumnLimit() {
			over[id] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(over)) {
		fmt.Fprintf(w, "tenant %s has more attribute keys than columns: searching for rare attributes takes longer\n", id)
	}
}

// writeEndpoints lists the served paths, with the method where only one is
// accepted.
func (m *router) writeEndpoints(w io.Writer) {
	type endpoint struct{ path, method string }
	var all []endpoint
	for _, p := range m.patterns {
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
