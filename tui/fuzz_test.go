package tui

import (
	"context"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// fuzzKeys are the keys that bytes of fuzz input press.
var fuzzKeys = strings.Fields(`j k g G e l { } L s S n N w p [ ] t r Y F y i z u m D A I L U X q ? : / 1 2 3 4 5 6 7
	a b e o x space space enter enter esc tab tab shift+tab up down left right backspace ctrl+d ctrl+u ctrl+w pgup pgdown home end`)

// clusters returns the snapshots that replace each other while keys are pressed.
var clusters = sync.OnceValue(func() []*model.Snapshot {
	one := sample{now: noon(), members: 1, zones: 1, tokens: 1, healthy: true}
	return []*model.Snapshot{troubled().snapshot(), one.snapshot(), calm().snapshot(), {At: noon()}}
})

// windows lists the sizes of the window.
var windows = []tea.WindowSizeMsg{{Width: 60, Height: 20}, {Width: 80, Height: 24}, {Width: 160, Height: 45}, {Width: 20, Height: 5}}

// FuzzKeys presses any sequence of keys while the cluster and the window change. The dashboard must not panic, and
// apply a change only after Enter in its dialog.
func FuzzKeys(f *testing.F) {
	f.Add([]byte("2jjD\x30"))
	f.Add([]byte{23, 1, 2, 3, 4, 30, 31, 32, 51, 51, 51, 40, 41, 42})
	f.Add([]byte{36, 25, 51, 36, 26, 51, 38, 26})
	for seed := range uint64(30) {
		random := rand.New(rand.NewPCG(seed, 1))
		keys := make([]byte, 100)
		for i := range keys {
			keys[i] = byte(random.Uint32())
		}
		f.Add(keys)
	}
	f.Fuzz(func(t *testing.T, keys []byte) {
		m := still(t)
		for i, b := range keys[:min(len(keys), 120)] {
			switch n := int(b) - 240; {
			case n >= 8:
				m.Update(windows[n%len(windows)])
			case n >= 0:
				tl := &m.session.timeline
				m.Update(snapshotMsg{stream: tl.stream, scene: viewmodel.Build(clusters()[n%len(clusters())], tl.live), changed: true})
			}
			name := fuzzKeys[int(b)%len(fuzzKeys)]
			asked := m.session.changes.dialog != nil && m.session.changes.dialog.Phase() == screen.Asking
			before := m.session.changes.dialog
			m.Update(keyMsg(name))
			if m.session.changes.dialog != nil && m.session.changes.dialog.Phase() == screen.Applying && (!asked || before != m.session.changes.dialog || name != "enter") {
				t.Fatalf("key %d (%q) applied a change without being asked", i, name)
			}
			if m.session.changes.dialog != nil && m.session.changes.dialog.Phase() == screen.Checking {
				m.Update(planMsg{id: m.session.changes.id, plan: samplePlan(m.session.changes.dialog.Change)})
			}
			if d := m.session.changes.dialog; d != nil && d.Phase() == screen.Applying {
				if d.Phrase() == "" {
					return // Enter confirms a change that can be undone
				}
				t.Fatalf("key %d (%q) applied a change; no sequence of these keys spells the words", i, name)
			}
			m.View()
		}
	})
}

// FuzzConfirm types any text into a dialog: only the wanted words and enter go
// on.
func FuzzConfirm(f *testing.F) {
	f.Add("yes", 1)
	f.Add("forget ingester:2", 2)
	f.Add("ye\x1bs", 1)
	f.Fuzz(func(t *testing.T, text string, n int) {
		c := screen.Change{Action: client.Forget, Ring: "collectors/ring", IDs: []string{"a", "b"}[:1+n&1]}
		d := screen.NewDialog(c)
		if confirmed, _ := d.HandleKey("enter", ""); confirmed {
			t.Fatal("confirmed before the checks")
		}
		d.SetPlan(samplePlan(c), nil)
		d.HandleKey("", text)
		confirmed, _ := d.HandleKey("enter", "")
		if want := strings.TrimSpace(printable(text)) == d.Phrase(); confirmed != want {
			t.Fatalf("%q confirmed %v, wanted %q", text, confirmed, d.Phrase())
		}
		if again, _ := d.HandleKey("enter", ""); again {
			t.Fatal("confirmed twice")
		}
	})
}

// printable removes characters that the input ignores.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r >= 0x7f && r < 0xa0 || r == 0xfffd || r >= 0x202a && r <= 0x202e || r >= 0x2066 && r <= 0x2069 || r == 0x200e || r == 0x200f {
			return -1
		}
		return r
	}, s)
}

// stillSource is built once: fuzzing is about keys.
var stillSource = sync.OnceValue(func() *fake { return eventful(noon()) })

// still is a model with a cluster on it, whose commands are not run.
func still(t testing.TB) *Model {
	src := stillSource()
	ctx, cancel := context.WithCancel(context.Background())
	m := New(ctx, Options{Source: src, Now: func() time.Time { return noon().Add(time.Second) }})
	t.Cleanup(func() { cancel(); m.Close() })
	m.Update(tea.WindowSizeMsg{Width: 160, Height: 45})
	for range src.shots {
		m.Update(m.session.timeline.stream.read())
	}
	polled(m)
	return m
}

// polled polls all members at once.
func polled(m *Model) {
	m.session.poller.running = false
	m.Update(m.session.poller.poll()())
}
