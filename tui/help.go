package tui

import (
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/widget"
)

// helpKeys are the keys of all screens.
var helpKeys = []screen.Hint{
	{Key: "1-8, tab", Does: "screens"},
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

// drawHelp covers the body with keys and commands.
func (m *Model) drawHelp(c widget.Canvas) {
	c.Fill(widget.Style{})
	in := c.Box("Help", "press any key to close").Inset(1)
	left := in.Sub(0, 0, in.W/2-1, in.H)
	right := in.Sub(in.W/2+1, 0, in.W-in.W/2-1, in.H)
	keys, row := m.session.screens.pane().Hints(), -1
	if y := drawKeys(left, 0, "All screens", helpKeys); y+2+len(keys) <= left.H {
		drawKeys(left, y+1, "This screen", keys)
	} else {
		row = drawKeys(right, 0, "This screen", keys)
	}
	note := widget.Wrap("Capital letters open a dialog with the checks of a change. Hold shift to select text with the mouse.", right.W)
	var all []screen.Hint
	for _, cmd := range commands() {
		all = append(all, screen.Hint{Key: ":" + cmd.names[0], Does: cmd.does})
	}
	if room := max(right.H-row-2-len(note)-1, 0); len(all) > room {
		shown := max(room-1, 0)
		all = append(all[:shown], screen.Hint{Key: ":", Does: fmt.Sprintf("%d more", len(all)-shown)})
	}
	drawKeys(right, row+1, "Commands", all)
	for i, l := range note {
		right.Text(0, right.H-len(note)+i, c.Theme.Dim, l)
	}
}

// drawKeys draws a titled list of keys and returns the line after it.
func drawKeys(c widget.Canvas, y int, title string, hints []screen.Hint) int {
	c.Text(0, y, c.Theme.Title, title)
	width := 0
	for _, h := range hints {
		width = max(width, widget.Width(h.Key))
	}
	width = min(width, c.W/2)
	for _, h := range hints {
		y++
		c.In(0, y, width, c.Theme.Accent, h.Key)
		c.In(width+1, y, c.W-width-1, c.Theme.Text, strings.ReplaceAll(h.Does, "…", c.Theme.Glyph.More))
	}
	return y + 1
}
