package tui

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/widget"
)

// meanings has the one meaning of each letter and symbol, as a pattern that all its descriptions match. Enter, Escape,
// the space bar and the arrows open, go back, toggle and move on every screen.
var meanings = map[string]string{
	"A": "^activate", "B": "rebalance", "D": "drain", "F": "^forget (everywhere|dead owner)", "I": "deactivate",
	"L": "lock", "U": "unlock", "X": "^(forget|remove)…",
	"Q": "queries", "C": "^cancel…", "T": "^cancel all", "b": "block rule", "O": "(block|limit)…$",
	"K": "kill", "P": "pause", "R": "restart", "+": "add node", "Z": "add zone", "!": "noisy",
	"a": "zone", "c": "critical path", "d": "range", "e": "^next (problem|error|weak arc)", "f": "follow",
	"i": "what if", "l": "log", "m": "drawing|table|map", "n": "^next|^more", "o": "owners|tokens",
	"p": "pause", "q": "quit",
	"r": "refresh|again|read all", "s": "sort|order", "S": "reverse|no order", "t": "theme", "u": "tenants|instance",
	"v": "view", "w": "more columns|attributes", "x": "differs|spans", "y": "copy", "Y": "copy", "z": "undo",
	"j": "down|scroll", "k": "up|scroll", "g": "top", "G": "bottom|follow",
	"/": "filter|query", ":": "command", "[": "time", "]": "time", "{": "owner", "}": "owner", "<": "before",
	">": "after", "-": "fold", "=": "unfold", "*": "zoom", ".": "center", "0": "all tenants", "8": "traces|services",
}

// TestKeysHaveOneMeaning compares the keys that any screen offers with one table.
func TestKeysHaveOneMeaning(t *testing.T) {
	hints := slices.Concat(helpKeys, demoKeys)
	collect := func(d *driver) {
		for p := range maps.Values(d.session.screens.panes()) {
			hints = append(hints, p.Hints()...)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		d := drive(scriptSource("traces"), Options{})
		defer d.end()
		d.wait(3 * time.Second)
		for _, key := range strings.Fields("2 o o enter 3 enter 8 enter") {
			d.press(key)
			collect(d)
		}
	})
	d := exploring(t, "mono", "shop")
	for _, key := range strings.Fields("8 m x") {
		d.step(key)
		collect(d)
	}
	for _, h := range slices.CompactFunc(hints, func(a, b screen.Hint) bool { return a == b }) {
		for _, key := range strings.Fields(h.Key) {
			if want, known := meanings[key]; len(key) == 1 && (!known || !regexp.MustCompile(want).MatchString(h.Does)) {
				t.Fatalf("the key %s means %q on one screen; want %q on all", key, h.Does, want)
			}
		}
	}
}

func TestColorsHaveOneMeaning(t *testing.T) {
	for _, theme := range []*widget.Theme{widget.Dark(), widget.Light(), widget.Sixteen()} {
		states := []widget.Style{theme.Good, theme.Warn, theme.Bad, theme.Hot, theme.Marked}
		for i, st := range states {
			same := func(other widget.Style) bool { return other.FG == st.FG }
			if slices.ContainsFunc(slices.Concat(states[i+1:], theme.Zones), same) {
				t.Errorf("theme %s: the color of the state %d is also that of another state or of a zone", theme.Name, i)
			}
		}
	}
}
