package tui

import (
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/widget"
)

// helpKeys are the keys of all screens.
var helpKeys = []screen.Hint{
	{Key: "1-9, tab", Does: "screens"},
	{Key: "Q", Does: "running queries"},
	{Key: "j k g G", Does: "down, up, top, bottom"},
	{Key: "^d ^u", Does: "half a page down, up"},
	{Key: "enter, esc", Does: "open, back"},
	{Key: "/", Does: "filter: word !not zone:a"},
	{Key: ":", Does: "command"},
	{Key: "s S", Does: "sort by next column, reverse"},
	{Key: "space", Does: "mark"},
	{Key: "w", Does: "more columns"},
	{Key: "y", Does: "copy as JSON"},
	{Key: "z", Does: "undo the latest change…"},
	{Key: "p", Does: "pause"},
	{Key: "[ ]", Does: "step back, forward in time"},
	{Key: "r", Does: "read all members now"},
	{Key: "t", Does: "next theme"},
	{Key: "q", Does: "quit"},
}

// help is the page of keys and commands.
type help struct {
	open bool
	// top is the scroll position, hidden the number of lines that do not fit.
	top, hidden, height int
}

// handleKey scrolls. Any other key closes the page.
func (h *help) handleKey(key string) {
	page := max(h.height-1, 1)
	delta, scrolls := map[string]int{
		"j": 1, "down": 1, "k": -1, "up": -1, "g": -h.hidden, "home": -h.hidden, "G": h.hidden, "end": h.hidden,
		"ctrl+d": page / 2, "ctrl+u": -page / 2, "pgdown": page, "space": page, "pgup": -page,
	}[key]
	if !scrolls {
		*h = help{}
	}
	h.top = min(max(h.top+delta, 0), h.hidden)
}

// helpLine is a key with its effect, or a text without a key.
type helpLine struct {
	screen.Hint
	keyWidth int // 0 for a text
	title    bool
}

// helpSection returns a titled list of keys, and an empty line.
func helpSection(title string, hints []screen.Hint) []helpLine {
	width := 0
	for _, h := range hints {
		width = max(width, widget.Width(h.Key))
	}
	lines := []helpLine{{Hint: screen.Hint{Does: title}, title: true}}
	for _, h := range hints {
		lines = append(lines, helpLine{Hint: h, keyWidth: width})
	}
	return append(lines, helpLine{})
}

// helpColumns returns the keys and the commands: side by side if there is room.
func (m *Model) helpColumns(width int) [][]helpLine {
	keys := helpSection("This screen", m.session.screens.pane().Hints())
	if m.session.about.Nodes != nil {
		keys = append(keys, helpSection("Demo, on the screen Ring", demoKeys)...)
	}
	keys = append(keys, helpSection("All screens", helpKeys)...)
	var hints []screen.Hint
	for _, cmd := range m.offeredCommands() {
		hints = append(hints, screen.Hint{Key: ":" + cmd.names[0], Does: cmd.does})
	}
	commands := helpSection("Commands", hints)
	for _, l := range widget.Wrap("Dots mark a change that shows its checks in a dialog first. Hold shift to select text with the mouse.", 48) {
		commands = append(commands, helpLine{Hint: screen.Hint{Does: l}})
	}
	if width < 104 {
		return [][]helpLine{append(keys, commands...)}
	}
	return [][]helpLine{keys, commands}
}

// drawHelp covers the body with keys and commands.
func (m *Model) drawHelp(c widget.Canvas) {
	t, h, columns, n := c.Theme, &m.help, m.helpColumns(c.W), 0
	for _, lines := range columns {
		n = max(n, len(lines))
	}
	h.height = c.H - 2
	h.hidden = max(n-h.height, 0)
	h.top = min(h.top, h.hidden)
	remark := "press any key to close"
	if h.hidden > 0 {
		remark = fmt.Sprintf("lines %d-%d of %d, j k scroll, esc closes", h.top+1, h.top+h.height, n)
	}
	c.Fill(widget.Style{})
	in := c.Box("Help", remark).Inset(1)
	for i, lines := range columns {
		column := in.Sub(i*in.W/len(columns), 0, in.W/len(columns)-1, in.H)
		for y, l := range lines[min(h.top, len(lines)):] {
			switch {
			case l.title:
				column.Text(0, y, t.Title, l.Does)
			case l.keyWidth == 0:
				column.Text(0, y, t.Dim, l.Does)
			default:
				x := column.In(0, y, l.keyWidth, t.Accent, l.Key) + 1
				column.In(x, y, column.W-x, t.Text, strings.ReplaceAll(l.Does, "…", t.Glyph.More))
			}
		}
	}
}
