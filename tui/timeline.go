package tui

import (
	"errors"
	"fmt"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// timeline selects the moment that is shown: the live one, or one from history.
type timeline struct {
	source   Source
	stream   *stream
	recorded bool
	requests *requests
	recallID int

	live, shown *viewmodel.Scene
	history     viewmodel.History
	feed        viewmodel.Feed
	// past is the index of the shown snapshot in history, or -1 for the live one.
	past    int
	paused  bool
	playing bool // whether recorded history advances by itself

	began      time.Time // of the first snapshot
	hasJournal bool      // whether the events before it were requested

	lost   error // why there is no newer snapshot
	lostAt time.Time
	ended  bool
}

// recordedHistoryBudget lets history keep a whole recording, if it is not very large.
const recordedHistoryBudget = 1 << 24

func newTimeline(src Source, s *stream, ids *requests) timeline {
	t := timeline{source: src, stream: s, recorded: src.About().Recorded, requests: ids, past: -1}
	if t.recorded {
		t.history.Budget = recordedHistoryBudget
	}
	return t
}

// receive adds a snapshot.
func (t *timeline) receive(msg snapshotMsg, poll *viewmodel.Poll, now time.Time) {
	if t.lost != nil && t.live != nil {
		t.feed.AddNote(now, false, "reconnected, view of "+msg.scene.Snap.From)
	}
	t.lost = nil
	if t.live == nil {
		t.began = msg.scene.Snap.At
	}
	if note := msg.scene.Snap.Note; note != "" && (t.live == nil || t.live.Snap.Note != note) {
		t.feed.AddNote(msg.scene.Snap.At, false, note)
	}
	t.history.Add(msg.scene.Snap, msg.changed)
	t.feed.Add(msg.events)
	t.setLive(msg.scene.WithPoll(poll))
}

// setLive replaces the live scene, and shows it unless the screen is frozen.
func (t *timeline) setLive(s *viewmodel.Scene) {
	t.live = s
	if !t.frozen() {
		t.shown = s
	}
}

// disconnect marks the live scene as outdated.
func (t *timeline) disconnect(err error, now time.Time) {
	if t.lost == nil {
		t.lostAt = now
		if t.live != nil {
			t.feed.AddNote(now, true, "connection lost: "+err.Error())
		}
	}
	t.lost = err
}

// end handles the end of the stream.
func (t *timeline) end(now time.Time) tea.Cmd {
	t.ended = true
	switch {
	case !t.recorded:
		t.disconnect(errors.New("the source has ended"), now)
	case t.history.Len() > 0 && t.past < 0:
		return t.recall(t.history.Len() - 1)
	}
	return nil
}

// frozen reports whether the screen shows another moment than the live one.
func (t *timeline) frozen() bool { return t.past >= 0 || t.paused }

// staleAfter is the age at which a live view is marked as stale.
const staleAfter = 20 * time.Second

// stale reports whether the shown scene is older than it should be.
func (t *timeline) stale(now time.Time) bool {
	if t.shown == nil || t.past >= 0 || t.recorded {
		return false
	}
	return t.lost != nil || t.shown.Snap.Age(now) > staleAfter
}

// at returns the time to which ages on the screen refer. It stops with frozen and stale
// views, so that an instance does not appear to become unhealthy.
func (t *timeline) at(now time.Time) time.Time {
	if t.shown != nil && (t.frozen() || t.stale(now)) {
		return t.shown.Snap.At
	}
	return now
}

// recallMsg is a scene from history.
type recallMsg struct {
	id    int
	scene *viewmodel.Scene
}

// recall shows a snapshot from history.
func (t *timeline) recall(i int) tea.Cmd {
	t.past, t.recallID = i, t.requests.next()
	id, snap, near, src := t.recallID, t.history.At(i), t.shown, t.source
	return func() tea.Msg {
		views := []*model.Snapshot{snap}
		scene := viewmodel.Build(snap, near).WithPoll(viewmodel.NewPoll(snap.At, views, src.Examine(views)))
		scene.Processes = snap.Processes()
		return recallMsg{id: id, scene: scene}
	}
}

func (t *timeline) onRecall(msg recallMsg) {
	if msg.id == t.recallID && t.past >= 0 {
		t.shown = msg.scene
	}
}

// step moves through history. It returns a message if that is not possible.
func (t *timeline) step(by int) (tea.Cmd, string) {
	n, at := t.history.Len(), t.past
	if n < 2 {
		return nil, "no history yet"
	}
	if at < 0 {
		at = n - 1
	}
	switch at += by; {
	case at < 0:
		return nil, fmt.Sprintf("this is the oldest of %d steps", n)
	case at >= n-1 && !t.recorded:
		t.toLive()
		return nil, ""
	case at >= n:
		t.playing = false
		return nil, "end of the recording"
	}
	return t.recall(at), ""
}

// tick advances a recording that is playing.
func (t *timeline) tick() tea.Cmd {
	if !t.playing {
		return nil
	}
	cmd, _ := t.step(1)
	return cmd
}

// toLive shows the live scene again.
func (t *timeline) toLive() {
	t.past, t.paused, t.recallID = -1, false, 0
	if t.live != nil {
		t.shown = t.live
	}
}

// togglePause freezes the screen or continues. A recording plays from the current
// moment, or from the start if it is at the end.
func (t *timeline) togglePause() tea.Cmd {
	switch {
	case t.recorded:
		if t.playing = !t.playing; t.playing && t.past >= t.history.Len()-1 && t.history.Len() > 0 {
			return t.recall(0)
		}
	case t.frozen():
		t.toLive()
	default:
		t.paused = true
	}
	return nil
}
