package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// readings reads the metrics of all processes in the background, for their figures and the vital signs. One reading
// runs at a time, and the pause after it grows with the cluster, which bounds the rate of scrapes.
type readings struct {
	ctx    context.Context
	source Source
	last   *viewmodel.Readings
	// scene is plain with the readings.
	plain, scene *viewmodel.Scene
}

type (
	readingMsg struct {
		readings  *readings
		processes []client.ProcessStatus
	}
	readingDueMsg struct{ readings *readings }
)

// firstRates is the pause before the second reading, which gives the first rates.
const firstRates = 2 * time.Second

func (r *readings) after(pause time.Duration) tea.Cmd {
	return tea.Tick(pause, func(time.Time) tea.Msg { return readingDueMsg{r} })
}

func (s *session) onReadingDue(msg readingDueMsg) tea.Cmd {
	r := s.readings
	switch {
	case msg.readings != r: // of a closed session
		return nil
	case s.timeline.live == nil:
		return r.after(updateInterval)
	}
	snap := s.timeline.live.Snap
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(r.ctx, loadTimeout)
		defer cancel()
		return readingMsg{readings: r, processes: r.source.Processes(ctx, snap)}
	}
}

func (s *session) onReading(msg readingMsg, now time.Time) tea.Cmd {
	r := s.readings
	if msg.readings != r {
		return nil
	}
	pause := max(load.DefaultWindow, time.Duration(len(msg.processes))*time.Second/load.ScrapesPerSecond)
	if r.last == nil {
		pause = firstRates
	}
	r.last = r.last.With(msg.processes, now)
	if !s.timeline.frozen() {
		r.plain = nil
	}
	return r.after(pause)
}

// on returns a scene with the readings. A paused one keeps the readings that it had, and earlier moments have none.
func (r *readings) on(scene *viewmodel.Scene, frozen bool) *viewmodel.Scene {
	switch {
	case scene == r.plain && scene != nil:
		return r.scene
	case scene == nil, frozen:
		return scene
	}
	r.plain = scene
	r.scene = new(*scene)
	r.scene.Readings = r.last
	return r.scene
}
