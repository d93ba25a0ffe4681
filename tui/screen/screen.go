// Package screen contains the screens of the dashboard as plain components.
//
// A screen is given its data with Show and draws itself with View. HandleKey returns
// an [Action] if a key asks for something outside of the screen. The package does no
// I/O, reads no clock and changes no cluster.
package screen

import (
	"time"

	"github.com/ringctl/ringctl/tui/widget"
)

// Env is the context in which a screen is drawn.
type Env struct {
	Now time.Time
	// Wide adds columns that are otherwise omitted.
	Wide bool
}

// Action is a request of a screen to the dashboard: one of the types below, or nil.
type Action interface{ isAction() }

// Open shows a ring, or one instance or partition of it.
type Open struct {
	Screen string
	// Ring is a ring's key, ID an instance or partition. Both can be empty.
	Ring, ID string
}

// Propose opens the dialog of a change, which runs the checks first.
type Propose struct{ Change Change }

// Simulate opens the what-if screen with these instances stopped.
type Simulate struct {
	Ring string
	IDs  []string
}

// Copy copies text to the clipboard.
type Copy struct{ What, Text string }

// ReadLog shows the log of a pod; with Previous, that of the process before its last restart.
type ReadLog struct {
	Pod      string
	Previous bool
}

// Notify shows a message for a few seconds.
type Notify struct{ Text string }

func (Open) isAction()     {}
func (Propose) isAction()  {}
func (Simulate) isAction() {}
func (Copy) isAction()     {}
func (ReadLog) isAction()  {}
func (Notify) isAction()   {}

// Hint describes a key in the footer and the help.
type Hint struct{ Key, Does string }

// Notice fills a canvas with one message: what is missing, and what to do.
func Notice(c widget.Canvas, st widget.Style, title string, lines ...string) {
	var text []string
	for _, l := range lines {
		text = append(text, widget.Wrap(l, min(c.W-4, 72))...)
	}
	y := max((c.H-len(text)-2)/2, 0)
	c.Center(y, st, title)
	for i, l := range text {
		c.Center(y+2+i, c.Theme.Dim, l)
	}
}
