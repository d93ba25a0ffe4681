package mcpserver

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/docs"
)

const markdown = "text/markdown"

// document is a text that clients can read as a resource, or with a tool: assistants rarely ask for resources.
type document struct {
	topic, name  string
	title, about string
	text         string
}

func (d *document) uri() string { return "docs://" + d.topic + "/" + d.name }

// readDocuments returns the documents with the names that Tempo uses.
func readDocuments(defaults string) []document {
	return []document{
		{"traceql", "basic", "TraceQL basics", "Conditions, attributes and intrinsics of TraceQL", sections(docs.TraceQL, "Queries", "Conditions", "Results")},
		{"traceql", "aggregates", "TraceQL aggregates", "Stages that group, count and aggregate spans", sections(docs.TraceQL, "Stages")},
		{"traceql", "structural", "TraceQL structure", "Operators between sets of spans: parents, descendants, siblings", sections(docs.TraceQL, "Spansets")},
		{"traceql", "metrics", "TraceQL metrics", "Functions that compute metrics from spans", sections(docs.TraceQL, "Metrics", "Hints")},
		{"config", "overview", "Configuration", "How to configure the server", docs.Configuration},
		{"config", "reference", "Configuration reference", "All settings with their defaults", "```yaml\n" + defaults + "```\n"},
	}
}

// sections returns the sections of a document with these headings.
func sections(text string, headings ...string) string {
	var out []string
	for _, part := range strings.Split(text, "\n## ")[1:] {
		if title, _, _ := strings.Cut(part, "\n"); slices.Contains(headings, title) {
			out = append(out, "## "+part)
		}
	}
	return strings.Join(out, "\n")
}

// page returns one of the parts of a text, each of which has whole lines and fits into a result.
func page(text, number string) (string, error) {
	const noteBytes = 100
	pages := []string{""}
	for line := range strings.Lines(text) {
		if len(pages[len(pages)-1])+len(line) > maxResultBytes-noteBytes {
			pages = append(pages, "")
		}
		pages[len(pages)-1] += line
	}
	n, err := strconv.Atoi(number)
	switch {
	case err != nil || n < 1 || n > len(pages):
		return "", fmt.Errorf("no page %q; the document has the pages 1 to %d", number, len(pages))
	case n < len(pages):
		note := fmt.Sprintf("\nPARTIAL: this is page %d of %d. Read on with the argument page.", n, len(pages))
		return pages[n-1] + note, nil
	}
	return pages[n-1], nil
}

// documentTools returns the tools that read documents.
func documentTools(all []document) []tool {
	read := func(topic, about string) tool {
		t := tool{name: "docs-" + topic, about: about, kind: "documentation", encoding: "markdown", version: "1"}
		var names []string
		for _, d := range all {
			if d.topic == topic {
				names = append(names, d.name)
			}
		}
		t.args = []argument{{name: "name", about: "Part of the documentation", required: true, values: names},
			{name: "page", about: "Page of a long document; 1 by default"}}
		t.text = func(args map[string]string) (string, error) {
			i := slices.IndexFunc(all, func(d document) bool { return d.topic == topic && d.name == args["name"] })
			if i < 0 {
				return "", fmt.Errorf("no document %q; one of %s", args["name"], strings.Join(names, ", "))
			}
			return page(all[i].text, cmp.Or(args["page"], "1"))
		}
		return t
	}
	return []tool{
		read("traceql", "Read how to write TraceQL queries. Do so before the first query"),
		read("config", "Read how to configure the trace server"),
	}
}
