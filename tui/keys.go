package tui

import (
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/tui/screen"
)

// onKey passes a key to the first of these that is active: dialog, prompt, help, the
// screen, the dashboard.
func (m *Model) onKey(key, text string) tea.Cmd {
	s := m.session
	switch {
	case key == "ctrl+c":
		return m.quit()
	case key == "ctrl+z":
		return tea.Suspend
	case key == "ctrl+l":
		return tea.ClearScreen
	case m.tooSmall():
		if key == "q" && s.changes.dialog == nil {
			return m.quit()
		}
		if key == "esc" && s.changes.dialog != nil {
			return s.changes.handleKey(key, "")
		}
		return nil // the effect of other keys would not be visible
	case s.changes.dialog != nil:
		return s.changes.handleKey(key, text)
	case m.prompt.mode != promptClosed:
		return m.onPromptKey(key, text)
	case m.help.open:
		m.help.handleKey(key)
		return nil
	}
	if s.usable() {
		if a, done := s.screens.pane().HandleKey(key); done {
			return m.act(a)
		}
	}
	return m.onGlobalKey(key)
}

// quit ends the program. While a change is in progress, it has to be repeated.
func (m *Model) quit() tea.Cmd {
	if warning := m.session.changes.refuseQuit(); warning != "" {
		m.notify(warning)
		return nil
	}
	return tea.Quit
}

func (m *Model) onPromptKey(key, text string) tea.Cmd {
	p := &m.prompt
	switch key {
	case "esc":
		if p.mode == promptFilter {
			m.session.screens.pane().SetFilter(p.previous)
		}
		p.mode = promptClosed
	case "enter":
		mode := p.mode
		p.mode = promptClosed
		if mode == promptCommand {
			p.input.Remember()
			return m.runCommand(p.input.Value())
		}
		if mode == promptCancel {
			return m.cancelQueries(p.cancel, p.reason.Value())
		}
		if mode == promptOverride {
			return m.confirmOverride(p.reason.Value())
		}
		if mode == promptLimits {
			m.takeLimits(p.limits.Value())
		}
		if mode == promptQuery {
			p.query.Remember()
			return m.session.query(p.query.Value(), m.now)
		}
	default:
		if key == "tab" && p.mode == promptOverride {
			p.override.lasts = (p.override.lasts + 1) % len(overrideTimes)
		}
		p.line().HandleKey(key, text)
		m.applyFilter()
	}
	return nil
}

func (m *Model) onGlobalKey(key string) tea.Cmd {
	s := m.session
	if n := strings.Index("123456789", key); n >= 0 && len(key) == 1 {
		s.screens.enterTab(n)
		if name := tabs[n].name; !s.about.Recorded && (name == "views" || name == "doctor") {
			return s.poller.refresh(m.now)
		}
		return nil
	}
	switch key {
	case "Q":
		return m.showQueries()
	case "q":
		return m.quit()
	case "?":
		m.help.open = true
	case ":":
		m.prompt.open(promptCommand, "")
	case "/":
		m.prompt.open(promptFilter, s.screens.pane().Filter().String())
	case "esc":
		s.escape()
	case "tab":
		s.screens.cycle(1)
	case "shift+tab":
		s.screens.cycle(-1)
	case "w":
		m.wide = !m.wide
	case "p":
		return s.timeline.togglePause()
	case "[":
		return m.notifyOr(s.timeline.step(-1))
	case "]":
		return m.notifyOr(s.timeline.step(1))
	case "r":
		m.notify("reading all members…")
		return s.poller.poll()
	case "t":
		m.notify("theme " + m.appearance.next())
	case "z":
		return m.notifyOr(s.undo())
	}
	return m.onDemoKey(key)
}

func (m *Model) onWheel(msg tea.MouseWheelMsg) {
	s := m.session
	if !s.usable() || m.prompt.mode != promptClosed {
		return
	}
	key := "down"
	if msg.Button == tea.MouseWheelUp {
		key = "up"
	}
	for range 3 {
		switch {
		case s.changes.dialog != nil:
			s.changes.dialog.HandleKey(key, "")
		case m.help.open:
			m.help.handleKey(key)
		default:
			s.screens.pane().HandleKey(key)
		}
	}
}

// doubleClick is the longest time between the clicks of a double click.
const doubleClick = 500 * time.Millisecond

// onClick selects a tab or row. A double click opens the row.
func (m *Model) onClick(msg tea.MouseClickMsg) tea.Cmd {
	s := m.session
	if msg.Button != tea.MouseLeft || s.changes.dialog != nil || m.prompt.mode != promptClosed || m.tooSmall() {
		return nil
	}
	m.help = help{}
	if msg.Y == tabsLine {
		for _, t := range m.tabPositions() {
			if msg.X >= t.x && msg.X < t.x+t.w {
				s.screens.enterTab(t.index)
			}
		}
		return nil
	}
	previous := m.lastClick
	m.lastClick = click{msg.X, msg.Y, m.now}
	if !s.usable() || !s.screens.pane().Click(msg.X, msg.Y) {
		return nil
	}
	if previous.y == msg.Y && m.now.Sub(previous.at) <= doubleClick {
		m.lastClick = click{}
		a, _ := s.screens.pane().HandleKey("enter")
		return m.act(a)
	}
	return nil
}

// globalHints are the keys of all screens.
var globalHints = []screen.Hint{{Key: "?", Does: "help"}, {Key: ":", Does: "command"}, {Key: "q", Does: "quit"}}
