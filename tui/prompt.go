package tui

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// prompt is the line in which commands and filters are typed. For commands, a list
// above it shows the choices.
type prompt struct {
	mode     promptMode
	input    widget.Input
	query    widget.Input     // has a history of its own
	previous viewmodel.Filter // restored by esc
	note     string           // precedes the number of choices for a query
	reason   widget.Input
	cancel   screen.CancelQueries
	limits   widget.Input
	override overrideDraft
}

type promptMode int

const (
	promptClosed promptMode = iota
	promptCommand
	promptFilter
	promptQuery
	promptCancel   // takes the reason for cancelling queries
	promptLimits   // takes new limits of a tenant
	promptOverride // takes the reason for a block or for limits
)

// actsOnRow reports whether the user is confirming a change of the selected row, which must then stand still.
func (p *prompt) actsOnRow() bool {
	return p.mode == promptCancel || p.mode == promptLimits || p.mode == promptOverride
}

// maxQuery bounds the characters of a query.
const maxQuery = 16 << 10

// line returns the input of the current mode.
func (p *prompt) line() *widget.Input {
	switch p.mode {
	case promptQuery:
		return &p.query
	case promptCancel, promptOverride:
		return &p.reason
	case promptLimits:
		return &p.limits
	default:
		return &p.input
	}
}

func (p *prompt) open(mode promptMode, text string) {
	p.mode = mode
	p.previous = viewmodel.ParseFilter(text)
	p.line().Reset(text)
}

// maxChoices is the number of choices shown at once.
const maxChoices = 10

// view draws the line on footer and the choices at the bottom of body. describe returns
// the description of a choice.
func (p *prompt) view(footer, body widget.Canvas, describe func(choice string) string) {
	t, in := footer.Theme, p.line()
	sign := map[promptMode]string{promptCommand: ":", promptFilter: "/", promptQuery: "TraceQL or ID: "}[p.mode]
	if p.mode == promptCancel {
		subject := cmp.Or(p.cancel.ID, "all queries") + " of " + footer.Fit(p.cancel.Tenant, footer.W/4)
		sign = "Enter cancels " + subject + ". Reason: "
	}
	if p.mode == promptLimits {
		sign = p.override.limitsSign(footer)
	}
	if p.mode == promptOverride {
		sign = p.override.reasonSign(footer)
	}
	x := footer.Text(1, 0, t.Accent, sign)
	field := footer.Sub(x, 0, footer.W-x-1, 1)
	scroll := max(in.Cursor()-field.W+2, 0) // keeps the cursor visible
	field.Text(-scroll, 0, t.Strong, in.Value())
	field.Text(in.Cursor()-scroll, 0, t.Strong.With(widget.Reverse), string([]rune(in.Value()[in.Offset():] + " ")[0]))
	choices, selected := in.Choices()
	if len(choices) == 0 {
		return
	}
	h := min(len(choices), maxChoices, max(body.H-2, 0))
	top := min(max(selected-h+1, 0), len(choices)-h)
	box := body.Sub(0, body.H-h-2, min(body.W, 66), h+2)
	box.Fill(widget.Style{})
	title := fmt.Sprintf("%d choices, tab selects", len(choices))
	if len(choices) == 1 {
		title = "tab completes"
	}
	if p.mode == promptQuery {
		title = p.note + title
	}
	list := box.Box("", title).Inset(1)
	width := 0
	for _, c := range choices {
		width = max(width, widget.Width(c))
	}
	for i, c := range choices[top : top+h] {
		st := t.Text
		if top+i == selected {
			st = t.Marked
		}
		x := list.In(0, i, min(width, list.W), st, c)
		list.In(x+2, i, list.W-x-2, t.Dim, describe(c))
	}
}

// describeChoice describes a command while its name is being typed.
func (p *prompt) describeChoice(choice string) string {
	if p.mode != promptCommand || strings.Contains(p.input.Value(), " ") {
		return ""
	}
	if c := findCommand(choice); c != nil {
		return c.does
	}
	return ""
}
