package tui

import (
	"context"
	"errors"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// session is the connection to one cluster and everything that depends on it. Switching
// to another cluster starts a new session.
type session struct {
	ctx      context.Context
	cancel   context.CancelFunc
	about    About
	timeline timeline
	poller   poller
	changes  changes
	readings *readings
	loads    *loads
	details  *details
	queries  *queries
	logs     logs
	screens  screens
	// search and lookup are the latest requests for traces.
	search, lookup traceRequest
	exploring      exploration
}

func newSession(parent context.Context, src Source, o *Options, ids *requests) *session {
	ctx, cancel := context.WithCancel(parent)
	s := &session{ctx: ctx, cancel: cancel, about: src.About(), timeline: newTimeline(src, newStream(ctx, src), ids)}
	s.poller = poller{ctx: ctx, source: src, interval: o.PollEvery, timeout: o.Timeout, clock: o.Now, requests: ids}
	s.changes = changes{ctx: ctx, source: src, timeout: o.Timeout, requests: ids, feed: &s.timeline.feed}
	s.readings = &readings{ctx: ctx, source: src}
	s.loads, s.screens.hasLoad = &loads{ctx: ctx, meter: s.about.Load}, s.about.Load != nil
	s.details = &details{ctx: ctx, source: s.about.details, timeout: o.Timeout}
	s.logs = logs{ctx: ctx, source: src, requests: ids}
	s.screens.current, s.screens.traces.Tenant = "overview", s.about.Tenant
	s.exploring.source, s.screens.traces.Explores = s.about.Traces, s.about.Traces != nil
	s.queries = new(queries)
	s.queries.source, _ = s.about.Traces.(querySource)
	s.screens.whatif.Flags = s.about.Flags
	return s
}

// start reads the first snapshot. It triggers the first poll; a recording has no later
// snapshots, so it is polled at once.
func (s *session) start() tea.Cmd {
	if s.about.Recorded {
		return tea.Batch(s.timeline.stream.readNext(), s.poller.poll())
	}
	return tea.Batch(s.timeline.stream.readNext(), s.loads.after(time.Second), s.readings.after(updateInterval))
}

// close ends the session and waits until it has left the cluster.
func (s *session) close() {
	s.cancel()
	s.timeline.stream.close()
}

// usable reports whether the current screen has something to show.
func (s *session) usable() bool { return s.timeline.shown != nil || !s.screens.showsRings() }

// sync passes new data to the screens.
func (s *session) sync() {
	frozen := s.timeline.frozen()
	scene := s.loads.on(s.timeline.shown, frozen)
	scene = s.readings.on(scene, frozen)
	s.screens.show(s.details.on(scene, frozen), &s.timeline.feed)
}

func (s *session) onSnapshot(msg snapshotMsg, now time.Time) tea.Cmd {
	t := &s.timeline
	switch {
	case msg.stream != t.stream:
		return nil // of a closed session
	case errors.Is(msg.err, errEnded):
		if s.ctx.Err() != nil {
			return nil
		}
		return t.end(now)
	case msg.err != nil:
		t.disconnect(msg.err, now)
		return t.stream.readLater()
	}
	t.receive(msg, s.poller.last, now)
	if s.about.Recorded {
		return t.stream.readNext()
	}
	return tea.Batch(t.stream.readLater(), s.poller.onSnapshot(msg.changed, now))
}

func (s *session) onPoll(msg pollMsg) tea.Cmd {
	if msg.id != s.poller.id {
		return nil
	}
	next := s.poller.onPoll(msg)
	if s.timeline.live != nil {
		s.timeline.setLive(s.timeline.live.WithPoll(msg.poll))
	}
	if s.about.Recorded {
		return nil
	}
	return next
}

// propose opens the dialog of a change. It returns a message if changes are not
// possible.
func (s *session) propose(c screen.Change) (tea.Cmd, string) {
	switch {
	case s.about.ReadOnly != "":
		return nil, "changes are disabled: " + s.about.ReadOnly
	case s.timeline.frozen():
		return nil, "this view is not live; press ] or p to return before a change"
	case s.timeline.shown == nil || len(c.IDs) == 0 && c.Action != client.Rebalance:
		return nil, "nothing is selected"
	case s.timeline.lost != nil:
		return nil, "the cluster cannot be reached, so nothing can be checked or changed"
	}
	return s.changes.open(c, s.timeline.shown), ""
}

// undo proposes the change that reverts the latest one.
func (s *session) undo() (tea.Cmd, string) {
	if len(s.changes.undo) == 0 {
		return nil, "there is no change that can be undone"
	}
	return s.propose(s.changes.undo[0])
}

// escape goes back: it clears the filter, then leaves the screen, then returns to the
// live view.
func (s *session) escape() {
	switch p := s.screens.pane(); {
	case !p.Filter().Empty():
		p.SetFilter(viewmodel.Filter{})
	case len(s.screens.back) > 0:
		s.screens.leave()
	case s.timeline.frozen():
		s.timeline.toLive()
	default:
		s.screens.current = "overview"
	}
}
