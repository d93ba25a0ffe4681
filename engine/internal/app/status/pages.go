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
	Write func(io.Writer)
}

// ServePages adds the status pages, under Tempo's paths. The further sections come last.
func (p *Node) ServePages(routes *server.Router, version string, further ...Section) {
	sections := append([]Section{
		{"version", func(w io.Writer) { fmt.Fprintln(w, version) }},
		{"services", p.writeServices},
		{"replicas", p.Replicas.WriteStatus},
		{"endpoints", routes.WriteEndpoints},
		{"config", func(w io.Writer) { fmt.Fprint(w, p.currentSettings()) }},
	}, further...)
	for _, s := range sections {
		routes.HandleFunc("GET /status/"+s.Name, func(w http.ResponseWriter, _ *http.Request) {
			s.Write(server.TextResponse(w))
		})
	}
	routes.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		for _, s := range sections {
			fmt.Fprintf(server.TextResponse(w), "--- %s\n", s.Name)
			s.Write(w)
			fmt.Fprintln(w)
		}
	})
}

// writeServices lists the services of the process in the order of their start. All
// run until the shutdown: the end of one ends the process.
func (p *Node) writeServices(w io.Writer) {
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
		fmt.Fprintf(w, "\nnot ready:\n  %s\n", strings.ReplaceAll(err.Error(), "\n", "\n  "))
	}
}
