package document

import (
	"fmt"

	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// TraceStats lists the operations of a trace with their share of its duration.
func TraceStats(stats *explore.TraceStats, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{durations("CRITICAL"), {Title: "SHARE", Right: true},
		durations("TOTAL"), {Title: "SPANS", Right: true}, {Title: "ERRORS", Right: true},
		{Title: "SERVICE"}, {Title: "NAME"}}}
	d := &render.Document{Kind: "TraceStats", Data: stats, Table: t}
	for _, o := range stats.Operations {
		d.Names = append(d.Names, o.Name)
		t.Add(durationCell(o.Critical), shareCell(float64(o.Critical)/float64(max(stats.Duration, 1))),
			durationCell(o.Total), o.Spans, errorCell(o.Errors),
			l.fit(o.Service, maxNameWidth), l.fit(o.Name, maxNameWidth))
	}
	return d
}

// TraceDiff lists the operations that differ between two traces.
func TraceDiff(diff *explore.TraceDiff, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{durations("CHANGE"), {Title: "CRITICAL", Right: true},
		{Title: "TOTAL", Right: true}, {Title: "SPANS", Right: true}, {Title: "ERRORS", Right: true},
		{Title: "SERVICE"}, {Title: "NAME"}}}
	d := &render.Document{Kind: "TraceDiff", Data: diff, Table: t}
	format := tracetree.FormatDuration
	for _, o := range diff.Operations {
		d.Names = append(d.Names, o.Name)
		change := durationCell(o.Change())
		if o.Change() > 0 {
			change.Text, change.Tone = "+"+change.Text, render.Bad
		}
		t.Add(change, transition(format(o.A.Critical), format(o.B.Critical)),
			transition(format(o.A.Total), format(o.B.Total)), transition(o.A.Spans, o.B.Spans),
			transition(o.A.Errors, o.B.Errors), l.fit(o.Service, maxNameWidth), l.fit(o.Name, maxNameWidth))
	}
	return d
}

// transition formats a value of two traces, once if it is the same.
func transition[T comparable](a, b T) string {
	if a == b {
		return fmt.Sprint(a)
	}
	return fmt.Sprintf("%v->%v", a, b)
}

// DiffNote compares the durations of two traces.
func DiffNote(diff *explore.TraceDiff) string {
	return fmt.Sprintf("the first trace took %s and the second %s; operations without a difference are left out",
		tracetree.FormatDuration(diff.A.Duration), tracetree.FormatDuration(diff.B.Duration))
}
