package tui

import (
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestFailuresAreAlwaysCounted shows random clusters in random windows, after random keys that scroll, sort, filter and
// switch the drawing. The Ring and Partitions screens must count every instance and owner that is not healthy.
func TestFailuresAreAlwaysCounted(t *testing.T) {
	steps := []string{"j", "G", "g", "pgdown", "s", "S", "m", "o", "w", "e", "space", "/ z z enter", "/ 0 enter"}
	for seed := range uint64(testsize.Of(60)) {
		synctest.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 85))
			s := sample{now: time.Now(), zones: 2 + rng.IntN(4), tokens: 4,
				members: []int{3, 12, 300}[rng.IntN(3)], partitions: []int{4, 8, 256}[rng.IntN(3)]}
			s.dead = rng.Perm(min(s.members, 290))[:1+rng.IntN(min(s.members, 30))]
			d := drive(&fake{shots: []*model.Snapshot{s.snapshot()}, hold: true}, Options{Theme: "mono"})
			defer d.end()
			d.wait(time.Second)
			deadOwners := 1 // one of partition 3, and both of partition 6
			if s.partitions > 6 {
				deadOwners = 3
			}
			for _, screen := range [][2]string{
				{"2", humanize.Count(len(s.dead), "instance")}, {"3", humanize.Count(deadOwners, "owner")},
			} {
				d.press(screen[0])
				for range 12 {
					size := tea.WindowSizeMsg{Width: minWidth + rng.IntN(150), Height: minHeight + rng.IntN(40)}
					if rng.IntN(4) == 0 {
						size = tea.WindowSizeMsg{Width: minWidth, Height: minHeight}
					}
					d.Update(size)
					d.press(strings.Fields(steps[rng.IntN(len(steps))])...)
					if want := "✗ " + screen[1] + " not healthy"; !strings.Contains(d.plain(), want) {
						t.Fatalf("seed %d, %v: got\n%s\nwant %q", seed, size, d.plain(), want)
					}
				}
			}
		})
	}
}

// TestChangesApplyToTheHighlightedRow turns the pointer and moves the cursor at random, in token order.
func TestChangesApplyToTheHighlightedRow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		src, rng := scriptSource("troubled"), rand.New(rand.NewPCG(8, 5))
		d := drive(src, Options{Theme: "mono"})
		defer d.end()
		d.wait(2 * time.Second)
		d.Update(tea.WindowSizeMsg{Width: 160, Height: 40})
		d.press("2", "o")
		for range 40 {
			keys := strings.Fields("right left { } e j k")
			d.press(keys[rng.IntN(len(keys))])
			shown := strings.Join(strings.Fields(strings.NewReplacer("•", "", "▸✗", "▸").Replace(d.plain())), " ")
			d.press("X", "esc")
			id := src.planned[len(src.planned)-1].IDs[0]
			if !strings.Contains(shown, "▸ "+id+" ") || !strings.Contains(shown, "owner "+id+" ") {
				t.Fatalf("got a change of %s; want the highlighted row, which owns the arc:\n%s", id, d.plain())
			}
		}
	})
}

func TestAllTabsFitInto80Columns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := drive(scriptSource("troubled"), Options{Theme: "mono"})
		defer d.end()
		d.wait(3 * time.Second)
		d.session.screens.hasLoad = true
		d.Update(tea.WindowSizeMsg{Width: 80, Height: 24})
		const want = "1 Overview 2 Ring 3 Parts 4▲Views 5▲Doctor 6 Events 7 What-if 8 Traces 9 Tenants"
		if got := strings.Split(d.plain(), "\n")[tabsLine]; got != want {
			t.Errorf("got the tabs %q, want %q", got, want)
		}
	})
}
