package tui

import (
	"context"
	"errors"
	"iter"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// stream reads snapshots from a source, one at a time, and derives scenes and events
// from them.
type stream struct {
	mu        sync.Mutex
	next      func() (*model.Snapshot, error, bool)
	stop      func()
	timeline  model.Timeline
	processes processes.Timeline
	last      *viewmodel.Scene
	closed    bool
}

// snapshotMsg is the next snapshot, or an error.
type snapshotMsg struct {
	stream  *stream
	scene   *viewmodel.Scene
	events  []model.Event
	changed bool // whether more than heartbeats differ
	err     error
}

func newStream(ctx context.Context, src Source) *stream {
	s := &stream{}
	s.next, s.stop = iter.Pull2(src.Watch(ctx))
	return s
}

// errEnded is the end of a stream.
var errEnded = errors.New("no more snapshots")

// read waits for the next snapshot.
func (s *stream) read() snapshotMsg {
	s.mu.Lock()
	defer s.mu.Unlock()
	msg := snapshotMsg{stream: s, err: errEnded}
	if s.closed {
		return msg
	}
	snap, err, ok := s.next()
	switch {
	case !ok:
		return msg
	case err != nil:
		msg.err = err
		return msg
	}
	events := append(s.timeline.Add(snap), s.processes.Add(snap)...)
	before := s.last
	s.last = viewmodel.Build(snap, before)
	if !snap.IsUnrecorded() {
		s.last.Processes = s.processes.Processes()
	}
	changed := before == nil || len(events) > 0 || before.Headline.Text != s.last.Headline.Text
	return snapshotMsg{stream: s, scene: s.last, events: events, changed: changed}
}

// readNext returns a command that reads the next snapshot.
func (s *stream) readNext() tea.Cmd { return func() tea.Msg { return s.read() } }

// readLater is readNext after a short delay, which limits the rate of updates.
func (s *stream) readLater() tea.Cmd {
	return tea.Tick(updateInterval, func(time.Time) tea.Msg { return s.read() })
}

// close ends the stream. The context of the source must have ended, so that a waiting
// read returns.
func (s *stream) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.closed = true
		s.stop()
	}
}
