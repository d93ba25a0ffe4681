package tui

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

// sizes are the windows that goldens are drawn in.
var sizes = []struct{ w, h int }{{60, 20}, {80, 24}, {120, 36}, {200, 50}}

// TestGoldenScreens compares every screen at three widths and in two themes.
func TestGoldenScreens(t *testing.T) {
	screens := []struct {
		name string
		keys []string
	}{
		{"overview", nil},
		{"ring", []string{"2", "j", "j", "space", "j"}},
		{"ring-drawing", []string{"2", "o", "right", "right", "e"}},
		{"ring-owners", []string{"2", "m", "j"}},
		{"partitions", []string{"3", "j", "j", "j"}},
		{"views", []string{"4", "j"}},
		{"doctor", []string{"5"}},
		{"events", []string{"6"}},
		{"whatif", []string{"2", "space", "space", "i", "a"}},
		{"instance", []string{"2", "j", "j", "j", "j", "j", "enter"}},
		{"partition", []string{"3", "G", "k", "enter"}},
		{"help", []string{"2", "?"}},
		{"forget", []string{"2", "j", "j", "j", "j", "j", "X", "y", "e"}},
		{"drain", []string{"3", "j", "D"}},
		{"drain-window", []string{"3", "j", "D", "d", "r", "a", "i", "n", "space", "1", "enter"}},
		{"command", []string{":", "d", "e"}},
		{"traces", []string{"8", "8", "j"}},
		{"waterfall", []string{"8", "8", "enter", "j", "space", "e"}},
		{"owners", []string{"8", "8", "o"}},
	}
	for _, s := range screens {
		for _, theme := range []string{"dark", "mono"} {
			t.Run(s.name+"-"+theme, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					d := drive(scriptSource("traces"), Options{Theme: theme})
					defer d.end()
					d.wait(3 * time.Second)
					d.press(s.keys...)
					for _, size := range sizes {
						d.Update(tea.WindowSizeMsg{Width: size.w, Height: size.h})
						name := fmt.Sprintf("%s-%s-%d.txt", s.name, theme, size.w)
						compare(t, filepath.Join("testdata", "golden", name), legend(d.View().Content))
					}
				})
			})
		}
	}
}

// TestGoldenStates compares what the dashboard shows when something is missing.
func TestGoldenStates(t *testing.T) {
	states := []struct {
		name string
		src  func() *fake
		keys []string
		wait time.Duration
	}{
		{"loading", func() *fake { return &fake{hold: true} }, nil, time.Second},
		{"unreachable", func() *fake { return &fake{fail: errOutOfReach, viewsFail: errOutOfReach, hold: true} }, nil, 4 * time.Second},
		{"views-unreachable", func() *fake {
			return &fake{shots: []*model.Snapshot{calm().at(time.Now()).snapshot()}, viewsFail: errOutOfReach, hold: true}
		}, []string{"4"}, time.Second},
		{"disconnected", func() *fake { f := eventful(time.Now()); f.fail = errOutOfReach; return f }, []string{"2"}, 30 * time.Second},
		{"stale", func() *fake { return eventful(time.Now()) }, []string{"3"}, 40 * time.Second},
		{"paused", func() *fake { return eventful(time.Now()) }, []string{"p"}, 2 * time.Second},
		{"past", func() *fake { return eventful(time.Now()) }, []string{"[", "[", "2"}, 2 * time.Second},
		{"empty", func() *fake {
			return &fake{shots: []*model.Snapshot{{From: "a", At: time.Now(), Verdict: model.Unknown}}, hold: true}
		}, nil, time.Second},
		{"empty-ring", func() *fake { return &fake{shots: []*model.Snapshot{{From: "a", At: time.Now()}}, hold: true} }, []string{"2"}, time.Second},
		{"empty-partitions", func() *fake { return &fake{shots: []*model.Snapshot{{From: "a", At: time.Now()}}, hold: true} }, []string{"3"}, time.Second},
		{"empty-events", func() *fake { return &fake{shots: []*model.Snapshot{{From: "a", At: time.Now()}}, hold: true} }, []string{"6"}, time.Second},
		{"empty-whatif", func() *fake { return &fake{shots: []*model.Snapshot{{From: "a", At: time.Now()}}, hold: true} }, []string{"7"}, time.Second},
		{"no-match", func() *fake { return eventful(time.Now()) }, []string{"2", "/", "n", "o", "p", "e", "enter"}, time.Second},
		{"no-findings", func() *fake {
			s := calm().at(time.Now())
			return &fake{shots: []*model.Snapshot{s.snapshot()}, all: s.views(), hold: true}
		}, []string{"5"}, time.Second},
		{"guarded", func() *fake {
			s := calm().at(time.Now())
			s.probes = &model.Probes{Refusal: &model.Refusal{Pod: "ingester-1", At: s.now.Add(-time.Minute),
				Reason: "writes would fail", Enforced: true}}
			for _, id := range []string{"ingester-3", "ingester-0"} {
				s.probes.Leases = append(s.probes.Leases,
					model.Lease{Holder: "ringctl-guard/uid/" + id, Reason: model.EvictionReason, Instances: []string{id}})
			}
			return &fake{shots: []*model.Snapshot{s.snapshot()}, hold: true}
		}, nil, time.Second},
		{"rolling-out", func() *fake {
			s := calm().at(time.Now())
			s.probes = &model.Probes{Guard: &model.Guard{Namespace: "traces", State: model.GuardEnforcing, Done: 3, Total: 6,
				At: time.Now(), Ends: time.Now().Add(20 * time.Minute)}}
			return &fake{shots: []*model.Snapshot{s.snapshot()}, hold: true}
		}, nil, time.Second},
		{"read-only", func() *fake {
			f := eventful(time.Now())
			f.about = About{Name: "prod", ReadOnly: "the context says so"}
			return f
		}, []string{"2", "X"}, time.Second},
	}
	for _, s := range states {
		t.Run(s.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := drive(s.src(), Options{Theme: "mono"})
				defer d.end()
				d.wait(s.wait)
				d.press(s.keys...)
				d.Update(tea.WindowSizeMsg{Width: 80, Height: 24})
				compare(t, filepath.Join("testdata", "golden", "state-"+s.name+".txt"), d.plain()+"\n")
			})
		})
	}
}

// TestASCII makes sure that the ASCII mode is what it says.
func TestASCII(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := drive(scriptSource("traces"), Options{ASCII: true})
		defer d.end()
		d.wait(3 * time.Second)
		for _, keys := range [][]string{{"1"}, {"2"}, {"o"}, {"o", "m"}, {"3"}, {"4"}, {"5"}, {"6"}, {"7", "a"}, {"2", "m", "enter"},
			{"8"}, {"8"}, {"enter"}, {"o"}, {"?"}} {
			d.press(keys...)
			for i, r := range d.View().Content {
				if r > 0x7e || r < ' ' && r != '\n' && r != 0x1b {
					t.Fatalf("after %v: %q at %d", keys, r, i)
				}
			}
		}
	})
}

// TestWindow says so when it is too small, and never draws outside of it.
func TestWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := drive(scriptSource("traces"), Options{})
		defer d.end()
		d.wait(2 * time.Second)
		for _, tab := range []string{"1", "2", "3", "4", "5", "6", "7", "8", "8", "enter", "o"} {
			d.press(tab)
			for _, w := range []int{0, 1, 20, 59, 60, 61, 80, 99, 118, 119, 160, 400} {
				for _, h := range []int{0, 1, 5, 19, 20, 21, 24, 40, 120} {
					d.Update(tea.WindowSizeMsg{Width: w, Height: h})
					checkSize(t, d, w, h)
				}
			}
		}
		d.Update(tea.WindowSizeMsg{Width: 59, Height: 20})
		if got := d.plain(); !strings.Contains(got, "The minimum is 60x20.") {
			t.Errorf("a small window shows %q", got)
		}
	})
}

var sgr = regexp.MustCompile("\x1b\\[[0-9;]*m")

// legend replaces colour sequences by short names and lists them at the end, so
// that a golden file can be read.
func legend(content string) string {
	names := map[string]string{}
	var order []string
	body := sgr.ReplaceAllStringFunc(content, func(seq string) string {
		if seq == "\x1b[m" {
			return "}"
		}
		if names[seq] == "" {
			names[seq] = string(rune('a'+len(names)%26)) + strings.Repeat("'", len(names)/26)
			order = append(order, seq)
		}
		return names[seq] + "{"
	})
	var b strings.Builder
	b.WriteString(body)
	b.WriteString("\n\n")
	for _, seq := range order {
		fmt.Fprintf(&b, "%s = %s\n", names[seq], strings.TrimPrefix(seq, "\x1b"))
	}
	return b.String()
}

func (s sample) at(now time.Time) sample { s.now = now; return s }

// eventful is a source with three snapshots of a cluster that gets into trouble.
func eventful(now time.Time) *fake {
	start := troubled().at(now.Add(-40 * time.Second))
	start.dead, start.leaving, start.states = nil, nil, map[int32]partition.State{7: partition.Pending}
	worse := start.later(20 * time.Second)
	worse.leaving = []int{8}
	last := troubled().at(now)
	return &fake{shots: []*model.Snapshot{start.snapshot(), worse.snapshot(), last.snapshot()}, all: last.views(), findings: sampleFindings(), hold: true}
}
