package status

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"text/tabwriter"

	"github.com/ringctl/ringctl/engine/internal/app/server"
)

// Section is a part of the page /status, and also a page of its own below that path.
type Section struct {
	Name  string
	Write func(io.Writer, server.Viewer)
}

// ServePages adds the status pages, under Tempo's paths. The further sections come last.
func (p *Node) ServePages(routes *server.Router, version string, further ...Section) {
	sections := append([]Section{
		{"version", func(w io.Writer, _ server.Viewer) { fmt.Fprintln(w, version) }},
		{"services", p.writeServices},
		{"replicas", func(w io.Writer, v server.Viewer) { p.Replicas.WriteStatus(w, v.Sees) }},
		{"endpoints", func(w io.Writer, _ server.Viewer) { routes.WriteEndpoints(w) }},
		{"config", func(w io.Writer, _ server.Viewer) { fmt.Fprint(w, p.currentSettings()) }},
	}, further...)
	for _, s := range sections {
		routes.HandleFunc("GET /status/"+s.Name, func(w http.ResponseWriter, r *http.Request) {
			s.Write(server.TextResponse(w), server.ViewerOf(r.Context()))
		})
	}
	routes.HandleFunc("GET /status", func(w http.ResponseWriter, r *http.Request) {
		for _, s := range sections {
			fmt.Fprintf(server.TextResponse(w), "--- %s\n", s.Name)
			s.Write(w, server.ViewerOf(r.Context()))
			fmt.Fprintln(w)
		}
	})
}

// writeServices lists the services of the process in the order of their start. All
// run until the shutdown: the end of one ends the process.
func (p *Node) writeServices(w io.Writer, v server.Viewer) {
	state := "Running"
	if p.Process.Ready.Stopping() {
		state = "Stopping"
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, name := range p.Process.Services() {
		fmt.Fprintf(t, "%s\t%s\n", name, state)
	}
	t.Flush() //nolint:errcheck // the client is gone
	if err := p.Process.Ready.Err(); err != nil {
		fmt.Fprintf(w, "\nnot ready:\n  %s\n", strings.ReplaceAll(v.Text(err.Error()), "\n", "\n  "))
	}
}
