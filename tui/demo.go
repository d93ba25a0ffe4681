package tui

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/widget"
)

// Nodes controls the processes of a demo, which are named like their instances. Its methods are called concurrently. Each
// change returns what it has done, as in "killed ingester-a-0".
type Nodes interface {
	// Names lists all processes, also those that do not run.
	Names() []string
	Kill(ctx context.Context, name string) (string, error)
	// Pause freezes a process, or continues a frozen one.
	Pause(ctx context.Context, name string) (string, error)
	Restart(ctx context.Context, name string) (string, error)
	// Add starts another process like the named one in its zone, and AddZone some in a new zone.
	Add(ctx context.Context, like string) (string, error)
	AddZone(ctx context.Context, like string) (string, error)
	// ToggleNoise starts or stops the traffic of a tenant that is too large for its shard.
	ToggleNoise() string
}

// demoAction is a change of the processes, with its key and its word in the command :demo.
type demoAction struct {
	key, word, doing string
	run              func(Nodes, context.Context, string) (string, error)
	once             bool // for the first of several instances only
}

var demoActions = []demoAction{
	{"K", "kill", "killing", Nodes.Kill, false},
	{"P", "pause", "pausing or continuing", Nodes.Pause, false},
	{"R", "restart", "restarting", Nodes.Restart, false},
	{"+", "add", "adding a node like", Nodes.Add, true},
	{"Z", "add-zone", "adding a zone of nodes like", Nodes.AddZone, true},
}

var demoKeys = []screen.Hint{{Key: "K", Does: "kill"}, {Key: "P", Does: "pause"}, {Key: "R", Does: "restart"},
	{Key: "+", Does: "add node"}, {Key: "Z", Does: "add zone"}, {Key: "a", Does: "mark zone"},
	{Key: "!", Does: "noisy tenant"}}

// demoMsg is the result of a change of the processes.
type demoMsg struct {
	done []string
	err  error
}

// demoSubjects returns the instances that the keys of the demo apply to on the current screen.
func (s *screens) demoSubjects() []string {
	switch s.current {
	case "ring":
		return s.ring.Chosen()
	case "instance":
		return []string{s.detail.ID()}
	}
	return nil
}

// onDemoKey handles the keys that only the demo has.
func (m *Model) onDemoKey(key string) tea.Cmd {
	if nodes := m.session.about.Nodes; nodes != nil && key == "!" {
		return m.onDemo(demoMsg{done: []string{nodes.ToggleNoise()}})
	}
	i := slices.IndexFunc(demoActions, func(a demoAction) bool { return a.key == key })
	if i < 0 || m.session.about.Nodes == nil {
		return nil
	}
	names := m.session.screens.demoSubjects()
	if len(names) == 0 {
		m.notify("press 2 and select an instance first")
		return nil
	}
	return m.changeNodes(demoActions[i], names)
}

func runDemo(m *Model, args []string) tea.Cmd {
	i := slices.IndexFunc(demoActions, func(a demoAction) bool { return len(args) > 1 && a.word == args[0] })
	switch {
	case m.session.about.Nodes == nil:
		m.notify("only ringctl demo controls processes")
	case i < 0 || demoActions[i].once && len(args) > 2:
		m.notify("usage: demo kill|pause|restart NAME..., demo add|add-zone NAME")
	default:
		return m.changeNodes(demoActions[i], args[1:])
	}
	return nil
}

// demoWords completes the arguments of :demo.
func (m *Model) demoWords(typed string) (words []string) {
	if nodes := m.session.about.Nodes; nodes != nil && strings.Contains(strings.TrimLeft(typed, " "), " ") {
		return nodes.Names()
	}
	for _, a := range demoActions {
		words = append(words, a.word)
	}
	return words
}

func (m *Model) changeNodes(a demoAction, names []string) tea.Cmd {
	if m.session.timeline.frozen() {
		m.notify("this view is not live; press ] or p to return before a change")
		return nil
	}
	if a.once {
		names = names[:1]
	}
	m.notify(a.doing + " " + humanize.List(names, 3) + m.appearance.theme.Glyph.More)
	ctx, nodes := m.session.ctx, m.session.about.Nodes
	return func() tea.Msg {
		done, errs := make([]string, len(names)), make([]error, len(names))
		var wg sync.WaitGroup
		for i, name := range names {
			wg.Go(func() { done[i], errs[i] = a.run(nodes, ctx, name) })
		}
		wg.Wait()
		return demoMsg{slices.DeleteFunc(done, func(s string) bool { return s == "" }), errors.Join(errs...)}
	}
}

// onDemo adds the result to the events, and reads all members, which shows it soonest.
func (m *Model) onDemo(msg demoMsg) tea.Cmd {
	if msg.err != nil {
		msg.done = append(msg.done, strings.Join(strings.Fields(msg.err.Error()), " "))
	}
	text := "demo: " + strings.Join(msg.done, ", ")
	m.session.timeline.feed.AddNote(m.now, msg.err != nil, text)
	m.notify(text)
	return m.session.poller.poll()
}

// demoGuide writes the keys of the demo, or the way to them, into the line below the tabs.
func (m *Model) demoGuide(c widget.Canvas) {
	t, s := c.Theme, &m.session.screens
	hints := []screen.Hint{{Key: "2", Does: "then K kills an ingester"}, {Key: "8", Does: "finds a slow service"}}
	hints = append(hints, screen.Hint{Key: "!", Does: "noisy tenant"})
	if names := s.demoSubjects(); len(names) > 0 {
		hints = demoKeys
		if r, ok := s.scene.Snap.Ring(s.ring.Key()); ok {
			if in, ok := r.Instance(names[0]); ok && in.Health != model.Healthy {
				hints = []screen.Hint{{Key: "R", Does: "restarts it"}, {Key: "P", Does: "continues it if paused"},
					{Key: "X", Does: "forgets it"}}
			}
		}
	}
	x := c.Text(1, 0, t.Title, " Try:")
	for _, h := range hints {
		if x+widget.Width(h.Key+h.Does)+3 < c.W {
			x = c.Spans(x, 0, widget.Span{Style: t.Accent, Text: " " + h.Key}, widget.Span{Style: t.Text, Text: " " + h.Does + " "})
		}
	}
}
