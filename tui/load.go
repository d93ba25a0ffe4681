package tui

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// loads reads the load of instances and tenants in the background. One reading runs at a time, and the pause after it
// grows with the cluster, which bounds the rate of scrapes.
type loads struct {
	ctx   context.Context
	meter *load.Meter // nil if the source has no load
	last  *load.Report
	err   error
	// scene is plain with the load.
	plain, scene *viewmodel.Scene
}

type (
	loadMsg struct {
		loads  *loads
		report *load.Report
		err    error
		pause  time.Duration
	}
	loadDueMsg struct{ loads *loads }
)

// loadTimeout bounds one reading of all processes.
const loadTimeout = 30 * time.Second

func (l *loads) after(pause time.Duration) tea.Cmd {
	if l.meter == nil {
		return nil
	}
	return tea.Tick(pause, func(time.Time) tea.Msg { return loadDueMsg{l} })
}

func (s *session) onLoadDue(msg loadDueMsg) tea.Cmd {
	l := s.loads
	switch {
	case msg.loads != l: // of a closed session
		return nil
	case s.timeline.live == nil:
		return l.after(time.Second)
	}
	snap, hasRates := s.timeline.live.Snap, l.last != nil || l.err != nil
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(l.ctx, loadTimeout)
		defer cancel()
		result := loadMsg{loads: l, pause: l.meter.Interval(snap)}
		if hasRates {
			result.report, result.err = l.meter.Read(ctx, snap)
		} else {
			result.report, result.err = l.meter.Measure(ctx, snap, load.DefaultWindow)
		}
		return result
	}
}

// onLoad stores a report. If its problems are other ones, the doctor's findings are due.
func (s *session) onLoad(msg loadMsg) tea.Cmd {
	l := s.loads
	if msg.loads != l {
		return nil
	}
	problems := func(r *load.Report) []load.Problem {
		if r == nil {
			return nil
		}
		return r.Problems
	}
	same := slices.EqualFunc(problems(l.last), problems(msg.report), func(a, b load.Problem) bool {
		return a.Kind == b.Kind && a.Subject == b.Subject
	})
	l.last, l.err = msg.report, msg.err
	if !s.timeline.frozen() {
		l.plain = nil
	}
	if same {
		return l.after(msg.pause)
	}
	return tea.Batch(l.after(msg.pause), s.poller.schedule(0))
}

// on returns a scene with the load. A paused one keeps the load that it had, and earlier moments have none.
func (l *loads) on(scene *viewmodel.Scene, frozen bool) *viewmodel.Scene {
	switch {
	case scene == l.plain && scene != nil:
		return l.scene
	case scene == nil, frozen, l.meter == nil:
		return scene
	}
	l.plain, l.scene = scene, new(*scene)
	l.scene.Load, l.scene.LoadNote = l.last, "Rates need two readings of the metrics, five seconds apart."
	if l.err != nil {
		l.scene.LoadNote = "The metrics of no process can be read. ringctl needs their HTTP ports; see --http-port."
	}
	return l.scene
}

// tabCount returns the number of tabs that the source can fill.
func (s *screens) tabCount() int {
	if s.hasLoad {
		return len(tabs)
	}
	return len(tabs) - 1
}
