package tui

import (
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestGapsOnTheScreen measures the gap in the band of a zone, on the screen itself. It must be as wide as the ownership
// of the instance that is down, and the other bands must have none.
func TestGapsOnTheScreen(t *testing.T) {
	band := regexp.MustCompile(`(?m)^│ (zone-[abc]) (.*) │$`)
	gap := regexp.MustCompile(`^[·✗ ][^│▒█]*`)
	for seed := range uint64(testsize.Of(200)) {
		synctest.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 99))
			s := sample{now: time.Now(), zones: 3, tokens: 1 + rng.IntN(32), healthy: true, partitions: 1,
				members: []int{3, 7, 9, 30, 300}[rng.IntN(5)]}
			s.dead = []int{rng.IntN(s.members)}
			snap := s.snapshot()
			r, _ := snap.Ring("ingester")
			dead, _ := r.Instance(s.id(s.dead[0]))
			d := drive(&fake{shots: []*model.Snapshot{snap}, hold: true}, Options{Theme: "mono"})
			defer d.end()
			d.Update(tea.WindowSizeMsg{Width: 80 + rng.IntN(120), Height: 24 + rng.IntN(20)})
			d.wait(time.Second)
			d.press([]string{"1", "2"}[seed%2])
			bands := band.FindAllStringSubmatch(d.plain(), 3)
			if len(bands) != 3 {
				t.Fatalf("seed %d: got\n%s\nwant three bands", seed, d.plain())
			}
			for _, b := range bands {
				cells, want := float64(len([]rune(b[2]))), 0.0
				if b[1] == dead.Zone {
					want = max(dead.EffectiveOwnership/100*cells, 1)
				}
				if got := float64(len([]rune(gap.FindString(b[2])))); math.Abs(got-want) >= 1 {
					t.Fatalf("seed %d: got a gap of %v cells in %s, want %.1f:\n%s", seed, got, b[1], want, d.plain())
				}
			}
		})
	}
}

// TestOverviewAnswersTheThreeQuestions looks for the picture, the copies and the partitions without a key press.
func TestOverviewAnswersTheThreeQuestions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := calm().at(time.Now())
		s.dead = []int{4}
		d := drive(&fake{shots: []*model.Snapshot{s.snapshot()}, hold: true}, Options{Theme: "dark"})
		defer d.end()
		d.wait(time.Second)
		for _, size := range [][2]int{{80, 24}, {140, 40}, {200, 50}} {
			d.Update(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			for _, want := range []string{"✗ b-1", "of keys have three healthy copies", "Can lose more instances only",
				"CAN LOSE  ", "takes writes"} {
				if !strings.Contains(d.plain(), want) {
					t.Errorf("%v: got\n%s\nwant %q", size, d.plain(), want)
				}
			}
		}
	})
}
