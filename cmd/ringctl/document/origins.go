package document

import (
	"strings"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// TraceOrigins describes the origins of a change: in sentences for people, and as a table for CSV.
func TraceOrigins(o *explore.Origins, l TraceLayout) *render.Document {
	d := &render.Document{Kind: "TraceOrigins", Data: o, Table: &render.Table{}}
	if l.ForPeople {
		d.Text, d.Table = o.Text(), nil
		return d
	}
	d.Table.Columns = fieldColumns(strings.Fields(
		"SERVICE OPERATION KIND TARGET DETAIL SINCE UNTIL BEFORE AFTER UNIT VICTIMS TRACE-BEFORE TRACE-AFTER SUMMARY"))
	moment := func(t *time.Time) string {
		if t == nil {
			return ""
		}
		return t.Format(timeLayout)
	}
	for _, f := range o.Items {
		d.Names = append(d.Names, f.Service)
		d.Table.Add(f.Service, f.Operation, f.Kind, f.Target, f.Detail, moment(f.Since), moment(f.Until),
			plainNumber(f.Before.Value), plainNumber(f.After.Value), f.Unit, strings.Join(f.Victims, ", "),
			f.Before.TraceID, f.After.TraceID, f.Summary)
	}
	return d
}

// TraceMap draws the calls between services as a tree.
func TraceMap(m *explore.Neighbourhood, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "SERVICE"}, {Title: "CALLER", Wide: true},
		{Title: "CALLS", Right: true}, {Title: "FAILED", Right: true}, durations("MEDIAN"), {Title: "ROLE"}}}
	d := &render.Document{Kind: "TraceMap", Data: m, Table: t}
	for _, n := range m.Nodes {
		d.Names = append(d.Names, n.Name)
	}
	for _, b := range m.Tree(l.ASCII) {
		name := render.Cell{Text: b.Lines + l.fit(b.Name, 2*maxNameWidth), CSV: b.Name}
		role := render.Cell{Text: string(b.Role), Tone: render.Warn}
		if b.Repeated {
			name.Text += " (see above)"
		}
		if b.Role == explore.OriginRole {
			name.Tone, role.Tone = render.Bad, render.Bad
		}
		if b.Calls == 0 {
			t.Add(name, "", "", "", "", role)
		} else {
			t.Add(name, b.From, b.Calls, errorCell(b.Failed), durationCell(b.Median), role)
		}
	}
	return d
}
