package screen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/shell"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Phase is the progress of a dialog.
type Phase int

// The phases of a dialog, in order.
const (
	Checking Phase = iota // waits for the checks
	Asking                // waits for the confirmation
	Applying              // shows the progress of the change
	Done                  // shows the result
)

// StopKey stops a drain in its dialog.
const StopKey = "C"

// Dialog guides a change from its checks through the confirmation to its result.
type Dialog struct {
	// Flags select the cluster in the equivalent command.
	Flags []string
	// RingName is shown while there is no plan, which has the name too.
	RingName string
	// Scene is the cluster when the dialog was opened. It may be nil.
	Scene    *viewmodel.Scene
	Change   Change
	phase    Phase
	plan     *client.Plan
	confirm  confirmation
	input    widget.Input
	reason   widget.Input
	inReason bool // keys edit the reason instead of the confirmation
	progress client.Progress
	result   *client.Result
	err      error
	stopping bool // whether the user has stopped a drain
	// top is the scroll position of the checks, hidden the number of lines that do not
	// fit.
	top, hidden int
}

// NewDialog returns a dialog that waits for its checks.
func NewDialog(c Change) *Dialog { return &Dialog{Change: c} }

// Phase returns the progress of the dialog.
func (d *Dialog) Phase() Phase { return d.phase }

// Plan returns the checked plan, or nil before the checks.
func (d *Dialog) Plan() *client.Plan { return d.plan }

// SetPlan shows the result of the checks.
func (d *Dialog) SetPlan(p *client.Plan, err error) {
	d.plan, d.err, d.phase = p, err, Asking
	switch {
	case err != nil || p.Pending() == 0:
		d.phase = Done
	case p.Allowed(false) == nil:
		d.confirm = confirmationOf(p)
	case !RefusedUntil(p).IsZero():
		d.confirm = confirmation{phrase: "force " + p.Confirm, warning: "This cannot be undone."}
	default:
		d.phase = Done
	}
}

// RefusedUntil returns the end of the wait if a plan is refused only because it is too early; otherwise the zero time.
// That is the one refusal which the dashboard lets a user override, because the user may know that a machine is gone.
func RefusedUntil(p *client.Plan) (until time.Time) {
	for _, check := range p.Checks {
		switch {
		case check.Level != client.Refuse && check.Level != client.Block:
		case check.Until.IsZero():
			return time.Time{}
		case check.Until.After(until):
			until = check.Until
		}
	}
	return until
}

// countdown returns the lines that show the rest of the wait, if the plan is too early.
func (d *Dialog) countdown(t *widget.Theme, w int, now time.Time) []line {
	until := RefusedUntil(d.plan)
	if until.IsZero() {
		return nil
	}
	text := "Too early: no force is needed in " + age(max(until.Sub(now), 0)) + "."
	return append([]line{nil}, wrapped(t.Warn, "", t.Warn, text, w)...)
}

// RestartIfDue returns to the checks when the countdown of an early change has ended, and reports whether it did.
// What was typed is dropped, because it confirmed a forced change.
func (d *Dialog) RestartIfDue(now time.Time) bool {
	if d.phase != Asking {
		return false
	}
	if until := RefusedUntil(d.plan); until.IsZero() || now.Before(until) {
		return false
	}
	*d = Dialog{Flags: d.Flags, RingName: d.RingName, Scene: d.Scene, Change: d.Change, reason: d.reason}
	return true
}

// SetProgress shows the progress of the change.
func (d *Dialog) SetProgress(p client.Progress) {
	p.Job = cmp.Or(p.Job, d.progress.Job)
	d.progress = p
}

// SetResult shows the result of the change.
func (d *Dialog) SetResult(r *client.Result, err error) { d.result, d.err, d.phase = r, err, Done }

// Undo returns the changes that revert the result, if it can be reverted.
func (d *Dialog) Undo() []Change {
	if d.result == nil {
		return nil
	}
	return undoOf(d.plan)
}

// Phrase returns the text that must be typed to confirm; it is empty if enter is enough.
func (d *Dialog) Phrase() string { return d.confirm.phrase }

// Reason returns the reason that the user has given for the change.
func (d *Dialog) Reason() string { return strings.TrimSpace(d.reason.Value()) }

// HandleKey edits the confirmation and the reason. confirmed is true once, when the change is
// confirmed. closed is true when the dialog is over.
func (d *Dialog) HandleKey(key, text string) (confirmed, closed bool) {
	switch {
	case key == "esc" && (d.phase != Applying || d.drains()):
		return false, true
	case d.phase == Done && (key == "enter" || key == "q"):
		return false, true
	case d.scroll(key) || d.phase != Asking:
		return false, false
	case key == "tab":
		d.inReason = !d.inReason
	case key == "enter":
		d.inReason = false
		if strings.TrimSpace(d.input.Value()) != d.confirm.phrase {
			return false, false
		}
		d.phase = Applying
		return true, false
	case d.inReason:
		d.reason.HandleKey(key, text)
	case d.confirm.phrase != "":
		d.input.HandleKey(key, text)
	}
	return false, false
}

// Hints returns the keys of the dialog.
func (d *Dialog) Hints() []Hint {
	switch {
	case d.phase == Asking:
		return []Hint{{"enter", "confirm"}, {"esc", "cancel"}, {"tab", "reason"}}
	case d.Stoppable():
		return []Hint{{"esc", "continue in the background"}, {StopKey, "stop"}}
	case d.phase == Applying:
		return []Hint{{"ctrl+c", "quit without waiting"}}
	}
	return []Hint{{"esc", "close"}}
}

// scroll moves through checks that do not fit.
func (d *Dialog) scroll(key string) bool {
	delta, ok := map[string]int{"down": 1, "up": -1, "pgdown": 8, "pgup": -8}[key]
	d.top = min(max(d.top+delta, 0), d.hidden)
	return ok
}

func (d *Dialog) drains() bool { return RunsLong(d.Change.Action) }

// Busy reports whether the dialog expects an update soon.
func (d *Dialog) Busy() bool {
	return d.phase == Checking || d.phase == Applying && !(d.drains() && d.progress.Phase == "waiting")
}

// Stoppable reports whether this is a drain in progress.
func (d *Dialog) Stoppable() bool { return d.drains() && d.phase == Applying }

// Stop shows that the drain is being stopped.
func (d *Dialog) Stop() { d.stopping = true }

func (d *Dialog) stopped() bool {
	return d.drains() && d.phase == Done && errors.Is(d.err, context.Canceled)
}

// View draws the dialog in the middle of the canvas.
func (d *Dialog) View(c widget.Canvas, env Env, spinner int) {
	w := min(c.W-4, 84)
	upper, lower := d.lines(c.Theme, w-6, env, spinner)
	h := min(len(upper)+len(lower)+4, c.H)
	box := c.Sub((c.W-w)/2, max((c.H-h)/2, 0), w, h)
	box.Fill(widget.Style{})
	in := box.Box(d.Change.Title(), d.ringName()).Inset(2).Below(1)
	room := max(in.H-1-len(lower), 0)
	d.hidden = max(len(upper)-room, 0)
	d.top = min(d.top, d.hidden)
	shown := upper[d.top:min(d.top+room, len(upper))]
	for y, l := range append(slices.Clone(shown), lower...) {
		in.Spans(0, y, l...)
	}
	if d.hidden > 0 {
		text := fmt.Sprintf(" lines %d-%d of %d, %s %s scroll ", d.top+1, d.top+len(shown), len(upper), c.Theme.Glyph.Up, c.Theme.Glyph.Down)
		box.Text(2, box.H-1, c.Theme.Accent, text)
	}
}

func (d *Dialog) ringName() string {
	if d.plan != nil {
		return d.plan.Ring
	}
	return cmp.Or(d.RingName, d.Change.Ring)
}

type line = []widget.Span

// lines returns the part that can scroll, and the part below it that is always visible.
func (d *Dialog) lines(t *widget.Theme, w int, env Env, spinner int) (upper, lower []line) {
	if d.plan == nil && d.err == nil {
		return nil, []line{{{Style: t.Info, Text: t.Glyph.Spinner[spinner%len(t.Glyph.Spinner)] + " Running the checks…"}}}
	}
	switch {
	case d.result != nil && d.result.Job != nil:
		upper = jobLines(t, d.result.Job, w)
	case d.progress.Job != nil:
		upper = jobLines(t, d.progress.Job, w)
	case d.drains() && d.progress.Drain != nil:
		upper = d.drainLines(t, w, env.Now)
	case d.plan != nil && d.result == nil:
		upper = d.planLines(t, w)
	}
	switch d.phase {
	case Asking:
		lower = slices.Concat(d.countdown(t, w, env.Now), d.prompt(t, w), d.reasonLines(t, w), []line{nil})
	case Applying:
		lower = []line{nil, d.progressLine(t, spinner), nil}
		if d.drains() {
			lower = d.drainProgress(t, w, spinner)
		}
		if missing := d.laggards(); len(missing) > 0 {
			lower = append(lower, wrapped(t.Dim, "missing on  ", t.Text, humanize.List(missing, 4), w)...)
		}
	case Done:
		lower = append(d.outcome(t, w), nil)
	case Checking:
	}
	return upper, append(lower, wrapped(t.Dim, "$ ", t.Dim, d.command(), w)...)
}

// command returns the equivalent ringctl command.
func (d *Dialog) command() string {
	command := model.OnCluster(d.Flags, d.Change.Command(d.ringName()))
	if d.Reason() != "" {
		command += " " + shell.Quote("--reason="+d.Reason())
	}
	if d.plan != nil && !RefusedUntil(d.plan).IsZero() {
		command += " --force"
	}
	switch {
	case d.plan == nil:
		return command
	case d.plan.Danger == client.Severe:
		return command + " " + shell.Quote("--confirm="+d.plan.Confirm)
	}
	return command + " --yes"
}

// planLines begins with what will change and what that costs. The checks follow, the worst first, and then the entries.
func (d *Dialog) planLines(t *widget.Theme, w int) (out []line) {
	if d.plan.Pending() > 0 {
		does, costs := consequences(d.Change, d.ringName(), d.Scene)
		out = slices.Concat(wrapped(t.Strong, "", t.Strong, does, w), wrapped(t.Text, "", t.Text, costs, w))
	}
	repeats := func(k client.Check) bool { return strings.Contains(k.Text, d.plan.Effect) }
	if d.plan.Effect != "" && !slices.ContainsFunc(d.plan.Checks, repeats) {
		out = append(out, wrapped(t.Text, "", t.Text, arrows(t, d.plan.Effect), w)...)
	}
	return slices.Concat(out, make([]line, min(len(out), 1)), d.checkLines(t, w), []line{nil}, d.stepLines(t, w))
}

func (d *Dialog) stepLines(t *widget.Theme, w int) (out []line) {
	for i := range d.plan.Steps {
		if i == ternary(d.Change.Everywhere, 12, 4) {
			out = append(out, line{{Style: t.Dim, Text: fmt.Sprintf("  and %d more", len(d.plan.Steps)-i)}})
			break
		}
		s := &d.plan.Steps[i]
		if s.Ring != "" {
			out = append(out, wrapped(t.Text, s.ID+" in "+s.Ring+"  ", t.Dim, s.Before, w)...)
			continue
		}
		out = append(out, wrapped(t.Text, s.ID+"  ", t.Dim, s.Before+" "+t.Glyph.Right+" "+s.After, w)...)
	}
	return out
}

// checkLines lists the checks. Those that every change passes are summed up in the last line.
func (d *Dialog) checkLines(t *widget.Theme, w int) (out []line) {
	levels := []client.CheckLevel{client.Block, client.Refuse, client.Warn, client.Pass}
	checks := slices.DeleteFunc(slices.Clone(d.plan.Checks), func(k client.Check) bool {
		return k.Level == client.Pass && (k.Name == "clock" || k.Name == "views")
	})
	slices.SortStableFunc(checks, func(a, b client.Check) int {
		return slices.Index(levels, a.Level) - slices.Index(levels, b.Level)
	})
	for _, k := range checks {
		sym, st := checkLevel(t, k.Level)
		name := k.Name
		if k.ID != "" && len(d.Change.IDs) > 1 {
			name += " " + k.ID
		}
		out = append(out, wrapped(st, sym+" "+name+"  ", t.Text, arrows(t, k.Text), w)...)
	}
	remains := func(k client.Check) bool { return k.Name == "other-rings" || k.Name == "partition-owner" }
	if d.Change.Action == client.Forget && !d.Change.Everywhere && slices.ContainsFunc(d.plan.Checks, remains) {
		out = append(out, wrapped(t.Dim, "  ", t.Text, "To forget it everywhere, press Esc and then "+
			keyForgetEverywhere+".", w)...)
	}
	if len(d.plan.Views) > 0 {
		out = append(out, line{{Style: t.Dim, Text: "checked in " + count(len(d.plan.Views), "view")}})
	}
	return out
}

// arrows replaces ASCII arrows by those of the theme.
func arrows(t *widget.Theme, text string) string {
	return strings.ReplaceAll(text, "->", t.Glyph.Right)
}

func checkLevel(t *widget.Theme, l client.CheckLevel) (string, widget.Style) {
	switch l {
	case client.Pass:
		return t.Glyph.Good, t.Good
	case client.Warn:
		return t.Glyph.Warn, t.Warn
	default:
		return t.Glyph.Bad, t.Bad
	}
}

// wrapped returns a head followed by text that is wrapped and indented. A long head has
// a line of its own.
func wrapped(headStyle widget.Style, head string, st widget.Style, text string, w int) []line {
	indent := widget.Width(head)
	if indent > w/3 && indent+widget.Width(text) > w {
		return append([]line{{{Style: headStyle, Text: head}}}, wrapped(st, "  ", st, text, w)...)
	}
	var out []line
	for i, l := range widget.Wrap(text, w-indent) {
		if i == 0 {
			out = append(out, line{{Style: headStyle, Text: head}, {Style: st, Text: l}})
			continue
		}
		out = append(out, line{{Style: st, Text: strings.Repeat(" ", indent) + l}})
	}
	return out
}

// prompt returns the lines that ask for confirmation.
func (d *Dialog) prompt(t *widget.Theme, w int) []line {
	if d.confirm.phrase == "" {
		return []line{nil, {{Style: t.Marked, Text: "Enter"}, {Style: t.Text, Text: " to confirm, Esc to cancel. Press z afterwards to undo."}}}
	}
	ask := line{{Style: t.Text, Text: "Type "}, {Style: t.Marked, Text: d.confirm.phrase}, {Style: t.Text, Text: " to continue, Esc to cancel."}}
	out := []line{nil}
	if d.confirm.warning != "" {
		out = append(out, wrapped(t.Warn, t.Glyph.Warn+" ", t.Warn, d.confirm.warning, w)...)
	}
	typed := line{{Style: t.Accent, Text: "> "}, {Style: t.Strong, Text: d.input.Value()}}
	return append(out, ask, withCursor(t, typed, !d.inReason))
}

// reasonLines shows the reason once the user has asked to give one.
func (d *Dialog) reasonLines(t *widget.Theme, w int) []line {
	if !d.inReason && d.Reason() == "" {
		return nil
	}
	const maxLines = 3 // the last ones, where the user types
	lines := wrapped(t.Accent, "Reason: ", t.Strong, d.Reason(), w-1)
	lines[len(lines)-1] = withCursor(t, lines[len(lines)-1], d.inReason)
	return lines[max(len(lines)-maxLines, 0):]
}

func withCursor(t *widget.Theme, l line, hasCursor bool) line {
	if !hasCursor {
		return l
	}
	return append(l, widget.Span{Style: t.Strong.With(widget.Reverse), Text: " "})
}

// laggards returns the members that do not have the change yet.
func (d *Dialog) laggards() []string {
	var names []string
	for _, l := range d.progress.Laggards {
		if !slices.Contains(names, l.Member) {
			names = append(names, l.Member)
		}
	}
	return names
}

func (d *Dialog) progressLine(t *widget.Theme, spinner int) line {
	p := d.progress
	head := t.Glyph.Spinner[spinner%len(t.Glyph.Spinner)] + " "
	if p.Total == 0 {
		return line{{Style: t.Info, Text: head + "sending"}}
	}
	return slices.Concat(line{{Style: t.Info, Text: head + p.Phase + " "}}, progressBar(t, p.Done, p.Total),
		line{{Style: t.Text, Text: fmt.Sprintf(" %d of %d members agree", p.Done, p.Total)}})
}

func progressBar(t *widget.Theme, done, total int) line {
	const width = 24
	full := min(width*done/total, width)
	return line{{Style: t.Good, Text: strings.Repeat(t.Glyph.Bar[len(t.Glyph.Bar)-1], full)},
		{Style: t.Faint, Text: strings.Repeat(t.Glyph.Track, width-full)}}
}

// outcome describes the result and the next step.
func (d *Dialog) outcome(t *widget.Theme, w int) []line {
	out := []line{nil}
	switch {
	case d.stopped():
		return append(out, wrapped(t.Warn, t.Glyph.Warn+" stopped  ", t.Text, d.stoppedText(), w)...)
	case d.err != nil:
		out = append(out, wrapped(t.Bad, t.Glyph.Bad+" ", t.Text, d.err.Error(), w)...)
		if hint := model.HintOf(d.err); hint != "" {
			out = append(out, wrapped(t.Dim, "  ", t.Dim, hint, w)...)
		}
		return out
	case d.result != nil:
		return append(out, d.resultLines(t, w)...)
	case d.plan.Pending() == 0 && (d.plan.Allowed(false) == nil || !IsJob(d.Change.Action)):
		return append(out, line{{Style: t.Good, Text: t.Glyph.Good + " "}, {Style: t.Text, Text: "nothing to do"}})
	}
	out = append(out, wrapped(t.Bad, t.Glyph.Bad+" refused  ", t.Text, d.plan.Allowed(false).Error(), w)...)
	return append(out, wrapped(t.Dim, "  ", t.Dim, "Nothing was changed. To override, run the command below with --force.", w)...)
}

func (d *Dialog) resultLines(t *widget.Theme, w int) []line {
	r := d.result
	took := time.Duration(r.Took)
	took = took.Round(ternary(took > time.Second, 100*time.Millisecond, time.Millisecond))
	if r.Job != nil {
		return wrapped(t.Good, t.Glyph.Good+" done  ", t.Text, r.Job.Next, w)
	}
	if d.drains() {
		return wrapped(t.Good, t.Glyph.Good+" removed  ", t.Text, fmt.Sprintf("from all %d views, after %s", r.Total, took), w)
	}
	if r.Converged == r.Total {
		return wrapped(t.Good, t.Glyph.Good+" done  ", t.Text, fmt.Sprintf("all %d members agree, after %s", r.Total, took), w)
	}
	out := wrapped(t.Warn, t.Glyph.Warn+" sent  ", t.Text, fmt.Sprintf("%d of %d members agree after %s. These do not:", r.Converged, r.Total, took), w)
	for i, l := range r.Laggards {
		if i == 6 {
			out = append(out, line{{Style: t.Dim, Text: fmt.Sprintf("  and %d more", len(r.Laggards)-i)}})
			break
		}
		out = append(out, wrapped(t.Warn, "  "+l.Member+"  ", t.Text, l.ID+": "+l.Has, w)...)
	}
	return out
}

// Outcome returns the result in one line, for the event feed.
func (d *Dialog) Outcome() (text string, bad bool) {
	title := d.Change.Title()
	switch {
	case d.stopped():
		return title + ": stopped. " + d.stoppedText(), false
	case d.err != nil:
		return title + " failed: " + d.err.Error(), true
	case d.result != nil && d.result.Job != nil:
		return title + ": " + d.result.Job.Next, false
	case d.result != nil && d.result.Converged < d.result.Total:
		return fmt.Sprintf("%s: sent, %d of %d members agree", title, d.result.Converged, d.result.Total), true
	case d.result != nil && d.drains():
		return fmt.Sprintf("%s: removed from all %d views", title, d.result.Total), false
	case d.result != nil:
		return fmt.Sprintf("%s: done, all %d members agree", title, d.result.Total), false
	}
	return title + ": not done", false
}
