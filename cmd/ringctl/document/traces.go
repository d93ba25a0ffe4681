package document

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// TraceLayout controls the tables of traces.
type TraceLayout struct {
	// ForPeople indents names and draws the timeline. Names are shortened unless Wide is true.
	ForPeople, Wide bool
	ASCII           bool
}

const (
	timelineWidth    = 24
	maxNameWidth     = 36
	maxLabelledWidth = 56 // of an indented name with its statement or peer
	maxIndent        = 10 // levels
	timeLayout       = "2006-01-02T15:04:05Z"
)

// fit shortens a name for a narrow table.
func (l TraceLayout) fit(name string, width int) string {
	if !l.ForPeople || l.Wide {
		return name
	}
	if l.ASCII {
		return ansi.Truncate(name, width, "~")
	}
	return ansi.Truncate(name, width, "…")
}

// MatchedTraces is [TraceSearch] with the selected fields of the first matching span of each trace.
func MatchedTraces(r *traceclient.Results, selected []string, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "TRACE"}, {Title: "START"}, durations("DURATION"),
		{Title: "SPANS", Right: true}, {Title: "ERRORS", Right: true}, {Title: "MATCHED", Right: true, Wide: true},
		{Title: "SERVICES", Right: true, Wide: true}, {Title: "SERVICE"}, {Title: "NAME"}}}
	t.Columns = append(t.Columns, fieldColumns(selected)...)
	firstSpans := map[string]traceclient.MatchedSpan{}
	for _, span := range slices.Backward(r.Spans) {
		firstSpans[span.TraceID] = span
	}
	d := &render.Document{Kind: "TraceSearch", Data: r, Table: t}
	for _, s := range r.Traces {
		d.Names = append(d.Names, s.ID)
		took := render.Cell{Text: s.Duration.String(), Duration: time.Duration(s.Duration) * time.Millisecond}
		row := []any{s.ID, s.Start.Format(timeLayout), took, s.Spans, errorCell(s.Errors), s.Matched, s.Services,
			l.fit(s.Service, maxNameWidth), l.fit(s.Title(), maxNameWidth)}
		t.Add(append(row, l.fieldCells(firstSpans[s.ID], selected)...)...)
	}
	return d
}

// durations returns a column for [durationCell].
func durations(title string) render.Column {
	return render.Column{Title: title, Right: true, Seconds: true}
}

func durationCell(d time.Duration) render.Cell {
	return render.Cell{Text: tracetree.FormatDuration(d), Duration: d}
}

func errorCell(n int) render.Cell {
	if n == 0 {
		return render.Cell{Text: "0"}
	}
	return render.Cell{Text: strconv.Itoa(n), Tone: render.Bad}
}

// Trace shows the spans of a trace as a waterfall.
func Trace(tree *tracetree.Trace, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "SPAN"}, {Title: "SERVICE"},
		{Title: "START", Right: true, Wide: true, Seconds: true}, durations("DURATION"),
		{Title: "CRITICAL", Right: true, Wide: true, Seconds: true}, {Title: "KIND", Wide: true},
		{Title: "ID", Wide: true}, {Title: "PARENT", Wide: true}}}
	if l.ForPeople {
		t.Columns = append(t.Columns, render.Column{Title: "TIMELINE"})
	}
	t.Columns = append(t.Columns, render.Column{Title: "STATUS"})
	d := &render.Document{Kind: "Trace", Data: tree, Table: t}
	runs, next := l.runs(tree), 0
	for i := range tree.Spans {
		s := &tree.Spans[i]
		d.Names = append(d.Names, s.ID)
		if i < next {
			continue
		}
		run, isRun := runs[i]
		if !isRun {
			run = tracetree.Run{End: i + 1, Text: s.Name, Label: s.Label(), Offset: s.Offset, Duration: s.Duration,
				Busy: s.Duration}
		}
		next = run.End
		row := []any{l.spanName(s, run), l.fit(s.Service, maxNameWidth/2), durationCell(s.Offset),
			durationCell(run.Busy), durationCell(s.Critical), s.Kind, s.ID, s.ParentID}
		status := l.status(s)
		if l.ForPeople {
			row = append(row, l.timeline(tree, i, run))
		}
		if l.ForPeople && tree.StartsSkew(i) {
			status.Text = strings.TrimSpace(status.Text + " (moved " + tracetree.FormatDuration(s.Skew) + ")")
		}
		t.Add(append(row, status)...)
	}
	return d
}

// runs returns the runs of spans that the layout shows as one row.
func (l TraceLayout) runs(tree *tracetree.Trace) map[int]tracetree.Run {
	if !l.ForPeople || l.Wide {
		return nil
	}
	return tree.Runs()
}

// spanName indents a name. Beyond maxIndent, the depth is a number.
func (l TraceLayout) spanName(s *tracetree.Span, row tracetree.Run) string {
	if !l.ForPeople {
		return s.Name
	}
	indent := strings.Repeat("  ", min(s.Depth, maxIndent))
	if s.Depth > maxIndent {
		indent = fmt.Sprintf("%*d ", 2*maxIndent-1, s.Depth)
	}
	name := indent + l.fit(row.Text, maxNameWidth-len(indent)/2)
	if row.Label != "" {
		name = l.fit(name+": "+row.Label, maxLabelledWidth)
	}
	return name
}

func (l TraceLayout) status(s *tracetree.Span) render.Cell {
	switch {
	case s.UnmarkedFailure() != "":
		return render.Cell{Text: s.UnmarkedFailure(), Tone: render.Bad}
	case s.Failed() && s.StatusMessage != "":
		return render.Cell{Text: "error: " + l.fit(tracetree.Line(s.StatusMessage), maxNameWidth), Tone: render.Bad}
	case s.Failed():
		return render.Cell{Text: s.Status, Tone: render.Bad}
	case s.Status == "unset":
		return render.Cell{}
	}
	return render.Cell{Text: s.Status}
}

// glyphs returns the symbols of a timeline, by [tracetree.Cell].
func (l TraceLayout) glyphs() []string {
	if l.ASCII {
		return []string{".", "=", "#"}
	}
	return []string{"·", "░", "█"}
}

func (l TraceLayout) timeline(tree *tracetree.Trace, i int, row tracetree.Run) render.Cell {
	var cells [timelineWidth]tracetree.Cell
	tree.RunTimeline(cells[:], i, row, tree.Whole())
	var bar render.Cell
	for _, c := range cells {
		bar.Text += l.glyphs()[c]
	}
	if tree.Spans[i].Failed() {
		bar.Tone = render.Bad
	}
	return bar
}

// TraceNotes describes a trace below its waterfall.
func TraceNotes(t *tracetree.Trace, l TraceLayout) []string {
	notes := []string{fmt.Sprintf("%s in %s, %s, %s from %s; %s marks the critical path", Count(len(t.Spans), "span"),
		Count(len(t.Services), "service"), Count(t.Errors, "error"), tracetree.FormatDuration(t.Duration),
		t.Start.Format(time.RFC3339Nano), l.glyphs()[tracetree.Critical])}
	if len(l.runs(t)) > 0 {
		notes = append(notes, "runs of short or repeated spans are one row each; -o wide lists all spans")
	}
	if slices.ContainsFunc(t.Spans, func(s tracetree.Span) bool { return s.Skew != 0 }) {
		notes = append(notes, "clocks differ, so some spans were moved with their children to fit their callers")
	}
	if t.Orphans > 0 {
		notes = append(notes, fmt.Sprintf("the parent of %s is not in the trace", Count(t.Orphans, "span")))
	}
	return notes
}

// TraceTransfer counts what an export or import has moved.
func TraceTransfer(done traceclient.Transfer) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "TRACES", Right: true}, {Title: "SPANS", Right: true},
		{Title: "REJECTED", Right: true}, {Title: "BYTES", Right: true}, {Title: "RESULT"}}}
	result := render.Cell{Text: "complete", Tone: render.Good}
	if done.Partial {
		result = render.Cell{Text: "partial", Tone: render.Bad}
	} else if done.Limited {
		result = render.Cell{Text: "limited", Tone: render.Warn}
	}
	t.Add(done.Traces, done.Spans, errorCell(done.Rejected), done.Bytes, result)
	return &render.Document{Kind: "TraceTransfer", Data: done, Table: t, Names: []string{result.Text}}
}

// Count formats a number with its noun.
func Count(n int, noun string) string { return humanize.Count(n, noun) }
