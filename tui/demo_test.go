package tui

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// fakeNodes only says what it would do.
type fakeNodes struct{}

func (fakeNodes) Names() []string { return []string{"query-frontend"} }

func (fakeNodes) Kill(_ context.Context, name string) (string, error) { return "killed " + name, nil }

func (fakeNodes) Pause(_ context.Context, name string) (string, error) {
	return "", errors.New(name + " does not run")
}

func (fakeNodes) Restart(_ context.Context, name string) (string, error) {
	return "restarted " + name, nil
}

func (fakeNodes) Add(_ context.Context, like string) (string, error) {
	return "added one like " + like, nil
}

func (fakeNodes) AddZone(_ context.Context, like string) (string, error) {
	return "added a zone like " + like, nil
}

func (fakeNodes) ToggleNoise() string { return "started a noisy tenant" }

// showRing returns the drawing of the largest ring in a window.
func showRing(t *testing.T, s *model.Snapshot, w, h int) string {
	m := New(t.Context(), Options{Source: &fake{shots: []*model.Snapshot{s}}, Theme: "mono", Now: noon})
	t.Cleanup(m.Close)
	for _, msg := range []tea.Msg{tea.WindowSizeMsg{Width: w, Height: h}, m.session.timeline.stream.read(), keyMsg("2"), keyMsg("m")} {
		m.Update(msg)
	}
	return sgr.ReplaceAllString(m.View().Content, "")
}

func TestEveryOwnerHasALabel(t *testing.T) {
	s := sample{now: noon(), members: 9, zones: 3, tokens: 64, healthy: true}.snapshot()
	ring, _ := s.Ring("ingester")
	for _, size := range sizes[1:] {
		got := showRing(t, s, size.w, size.h)
		for _, in := range ring.Instances {
			label := strings.TrimPrefix(in.ID, "ingester-zone-")
			if strings.Count(got, label) == strings.Count(got, in.ID) {
				t.Errorf("%d by %d: got no label %s in\n%s", size.w, size.h, label, got)
			}
		}
	}
}

func TestOneFailureAmongManyIsDrawn(t *testing.T) {
	for _, dead := range []int{7, 123, 388} {
		s := sample{now: noon(), members: 600, zones: 3, tokens: 4, dead: []int{dead}}.snapshot()
		if got, want := showRing(t, s, 80, 24), "│ "+zoneName(dead, 3)+" ✗"; !strings.Contains(got, want) {
			t.Errorf("instance %d: got\n%s\nwant %q", dead, got, want)
		}
	}
}

// TestMargins compares the margin of each instance with that of the keys around the ring.
func TestMargins(t *testing.T) {
	scene := viewmodel.Build(troubled().snapshot(), nil)
	for r, m := range scene.Maps {
		if m == nil {
			continue
		}
		for slot := range viewmodel.Slots {
			arc := m.Explain(slot)
			if i := slices.IndexFunc(arc.Replicas, func(i int) bool { return int(m.Margins[i]) > arc.Margin() }); i >= 0 {
				t.Fatalf("%s, key %x: got margin %d for its replica, want at most %d", scene.Snap.Rings[r].Name, arc.Key,
					m.Margins[arc.Replicas[i]], arc.Margin())
			}
		}
	}
}
