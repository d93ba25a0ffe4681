package tui

import (
	"errors"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// shownView returns the view on the screen; it is empty before the first one arrives.
func (m *Model) shownView() *model.Snapshot {
	if scene := m.session.screens.scene; scene != nil {
		return scene.Snap
	}
	return &model.Snapshot{}
}

// findInstances reads the arguments [RING] INSTANCE... and returns the key of their ring with their IDs. Without a
// ring, the selected one is preferred. A change goes to another ring only if no third one has the instances.
func (m *Model) findInstances(args []string, change bool) (key string, ids []string, err error) {
	s, ring := m.shownView(), ""
	if name, ok := resolve.Ring(s, args[0]); ok && len(args) > 1 && !resolve.IsID(s, args[0]) {
		ring, args = name, args[1:]
	}
	if ids, err = resolve.Instances(s, ring, args...); err != nil {
		return "", nil, err
	}
	for _, id := range ids {
		if len(resolve.RingsWith(s, id)) == 0 {
			return "", nil, s.NotFound("instance", id, resolve.IDs(s, ring))
		}
	}
	rings := resolve.RingsWith(s, ids...)
	for _, r := range rings {
		if r.Name == ring || r.Key == ring || (ring == "" && r.Key == m.session.screens.ring.Key()) {
			return r.Key, ids, nil
		}
	}
	switch main := resolve.Main(rings); {
	case ring != "" || len(rings) == 0:
		return "", nil, errors.New("the ring does not have " + model.JoinSome(ids))
	case main == nil || (change && len(rings) > 1):
		return "", nil, errors.New("several rings have " + model.JoinSome(ids) + "; name the ring first")
	default:
		return main.Key, ids, nil
	}
}

// notifyError shows an error with its hint.
func (m *Model) notifyError(err error) tea.Cmd {
	text := err.Error()
	if hint := model.HintOf(err); hint != "" {
		text += "; " + hint
	}
	m.notify(model.Printable(text))
	return nil
}

// commandFor returns the command that shows what a word names: a ring, an instance or a trace. It is nil otherwise.
func (m *Model) commandFor(word string) *command {
	s := m.shownView()
	if _, ok := resolve.Ring(s, word); ok {
		return findCommand("ring")
	}
	if slices.ContainsFunc(resolve.Find(s, "", word), func(id string) bool { return resolve.IsID(s, id) }) {
		return findCommand("instance")
	}
	if _, err := trace.ParseID(word); err == nil && len(word) >= 16 { // shorter ones may be words, such as "add"
		return findCommand("trace")
	}
	return nil
}
