package document

import (
	"maps"
	"slices"

	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// MatchedSpans lists the spans that a search has found, with the selected fields and then all others.
func MatchedSpans(r *traceclient.Results, selected []string, l TraceLayout) *render.Document {
	fields := slices.Clone(selected)
	for _, s := range r.Spans {
		for _, name := range slices.Sorted(maps.Keys(s.Fields)) {
			if !slices.Contains(fields, name) {
				fields = append(fields, name)
			}
		}
	}
	t := &render.Table{Columns: append([]render.Column{{Title: "TRACE"}, {Title: "SPAN"}, {Title: "START"},
		durations("DURATION"), {Title: "NAME"}}, fieldColumns(fields)...)}
	d := &render.Document{Kind: "TraceSearch", Data: r, Table: t}
	for _, s := range r.Spans {
		d.Names = append(d.Names, s.ID)
		row := []any{s.TraceID, s.ID, s.Start.Format(timeLayout), durationCell(s.Duration),
			l.fit(s.Name, maxNameWidth)}
		t.Add(append(row, l.fieldCells(s, fields)...)...)
	}
	return d
}

func fieldColumns(fields []string) (columns []render.Column) {
	for _, name := range fields {
		columns = append(columns, render.Column{Title: name})
	}
	return columns
}

func (l TraceLayout) fieldCells(s traceclient.MatchedSpan, fields []string) (cells []any) {
	for _, name := range fields {
		cells = append(cells, l.fit(s.Field(name), maxNameWidth))
	}
	return cells
}
