package screen

import (
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Log shows the last lines that the pod of an instance has logged.
type Log struct {
	table
	subject  ReadLog
	lines    []string
	problem  string
	loaded   bool
	detached bool // whether the cursor was moved away from the last line
}

// Show does nothing: the log is no part of the rings.
func (l *Log) Show(*viewmodel.Scene, *viewmodel.Feed) {}

// SetSubject selects a pod.
func (l *Log) SetSubject(s ReadLog) {
	*l = Log{subject: s, table: table{filter: l.filter}}
}

// Subject returns the selected pod.
func (l *Log) Subject() ReadLog { return l.subject }

// SetLines sets the lines, or the reason why there are none.
func (l *Log) SetLines(lines []string, err error) {
	l.loaded, l.problem = true, ""
	if err != nil {
		l.problem = err.Error()
		return
	}
	l.lines = lines
	l.collect()
}

// SetFilter filters the lines.
func (l *Log) SetFilter(f viewmodel.Filter) { l.filter = f; l.collect() }

func (l *Log) collect() {
	l.update(len(l.lines), func(i int) string { return strconv.Itoa(i) }, func(i int) bool {
		return l.filter.Match(viewmodel.Field{Value: l.lines[i]})
	}, nil)
	if !l.detached {
		l.list.To(len(l.rows) - 1)
	}
}

// Click selects the line at a position on the screen.
func (l *Log) Click(x, y int) bool {
	hit := l.list.Click(x, y)
	l.detached = l.list.Cursor < len(l.rows)-1
	return hit
}

// HandleKey moves the cursor. At the last line, the list follows new ones.
func (l *Log) HandleKey(key string) (Action, bool) {
	if l.list.HandleKey(key) {
		l.detached = l.list.Cursor < len(l.rows)-1
		return nil, true
	}
	switch i := l.selected(); {
	case key == "<":
		return ReadLog{Pod: l.subject.Pod, Previous: !l.subject.Previous}, true
	case key == "y" && i >= 0:
		return Copy{What: "line", Text: l.lines[i]}, true
	}
	return nil, false
}

// Hints returns the keys of this screen.
func (l *Log) Hints() []Hint {
	return []Hint{{"<", ternary(l.subject.Previous, "current process", "before the restart")},
		{"G", "follow"}, {"/", "filter"}, {"y", "copy line"}, {"esc", "back"}}
}

// View draws the selected line in full below the others.
func (l *Log) View(c widget.Canvas, _ Env) {
	title := "Log of " + l.subject.Pod + ternary(l.subject.Previous, " before its last restart", "")
	remark := count(len(l.rows), "line") + ternary(l.detached, "", ", following")
	in := c.Box(title, ternary(l.loaded && l.problem == "", remark, "")).Inset(1)
	switch {
	case l.problem != "":
		Notice(in, c.Theme.Bad, "cannot read the log", l.problem)
		return
	case !l.loaded:
		Notice(in, c.Theme.Strong, "reading…")
		return
	case len(l.lines) == 0:
		Notice(in, c.Theme.Strong, "the log is empty")
		return
	case len(l.rows) == 0:
		l.noMatch(in, "line")
		return
	}
	whole := widget.Wrap(l.lines[l.selected()], in.W-1)
	whole = whole[:min(len(whole), in.H/3)]
	if len(whole) > 1 {
		rest := in.Below(in.H - len(whole) - 1)
		rest.Rule(0, "")
		for i, line := range whole {
			rest.Text(0, i+1, c.Theme.Strong, line)
		}
		in = in.Top(in.H - len(whole) - 1)
	}
	l.list.Draw(in, len(l.rows), func(line widget.Canvas, i int) { line.In(2, 0, line.W-2, c.Theme.Text, l.lines[l.rows[i]]) })
}

// logOf returns the request for the log of an instance.
func logOf(in *model.Instance) Action {
	if in.Pod == nil {
		return Notify{Text: "logs are available for clusters that are opened with --kube"}
	}
	return ReadLog{Pod: in.Pod.Name}
}
