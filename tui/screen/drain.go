package screen

import (
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/tui/widget"
)

// stoppedText explains how a drain or a job continues.
func (d *Dialog) stoppedText() string {
	if IsJob(d.Change.Action) {
		return "Completed steps remain; start it again to continue."
	}
	return "Completed steps remain; drain the partition again to continue."
}

// drainLines lists the stages of a drain.
func (d *Dialog) drainLines(t *widget.Theme, w int, now time.Time) []line {
	s := d.progress.Drain
	steps := slices.Clone(s.Steps)
	for i, step := range steps {
		if left := s.QuietAt.Sub(now); step.Stage == client.DrainQuiet && !step.Done && !s.QuietAt.IsZero() && left > 0 {
			steps[i].Text = fmt.Sprintf("queries may need its owners for another %s, until %s", age(left), clock(s.QuietAt))
		}
	}
	return stageLines(t, steps, w)
}

// stageLines marks the stages that are done, and the current one.
func stageLines(t *widget.Theme, steps []client.DrainStep, w int) (out []line) {
	current := true
	for _, step := range steps {
		sym, st := t.Glyph.Separator, t.Faint
		switch {
		case step.Done:
			sym, st = t.Glyph.Good, t.Good
		case current:
			sym, st, current = t.Glyph.Pointer, t.Info, false
		}
		name := ternary(step.Stage == client.DrainViews, "members", string(step.Stage))
		out = append(out, wrapped(st, fmt.Sprintf("%s %-11s ", sym, name), t.Text, step.Text, w)...)
	}
	return out
}

// drainProgress describes the current activity of a drain.
func (d *Dialog) drainProgress(t *widget.Theme, w, spinner int) []line {
	out := []line{nil}
	switch {
	case d.stopping:
		out = append(out, line{{Style: t.Warn, Text: "stopping"}})
	case d.progress.Phase == "waiting" && d.progress.Err != nil:
		out = append(out, wrapped(t.Warn, t.Glyph.Warn+" no view, retrying  ", t.Text, d.progress.Err.Error(), w)...)
	case d.progress.Phase == "waiting":
		out = append(out, line{{Style: t.Dim, Text: "Checking every few seconds"}})
	default:
		out = append(out, d.progressLine(t, spinner))
	}
	return append(out, line{{Style: t.Dim, Text: "Esc continues in the background, " + StopKey + ternary(IsJob(d.Change.Action), " stops it.", " stops the drain.")}}, nil)
}
