package tui

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/history"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// journalSource is a source that can read what has happened before a snapshot.
type journalSource interface {
	journalBefore(ctx context.Context, s *model.Snapshot) journalMsg
}

// journalMsg has the past of a cluster.
type journalMsg struct {
	stream  *stream
	events  []model.Event
	history viewmodel.History
	problem string
}

const (
	// journalSpan is the time for which the dashboard reads the journal.
	journalSpan = 3 * 24 * time.Hour
	// journalBudget bounds the snapshots from the journal, see [viewmodel.History].
	journalBudget = 1 << 22
)

func (c *liveSource) journalBefore(ctx context.Context, s *model.Snapshot) journalMsg {
	msg := journalMsg{history: viewmodel.History{Budget: journalBudget}}
	since := s.At.Add(-journalSpan)
	text, missing, err := c.client.Journal(ctx, s, since, s.At)
	var events, ofProcesses []model.Event
	var timeline processes.Timeline
	if err == nil {
		defer text.Close()
		events, err = history.Events(text, model.Options{}, func(past *model.Snapshot) {
			ofProcesses = append(ofProcesses, timeline.Add(past)...)
			if past.At.Before(s.At) {
				msg.history.Add(past, true)
			}
		})
	}
	events = append(events, ofProcesses...)
	slices.SortStableFunc(events, func(a, b model.Event) int { return a.At.Compare(b.At) })
	for _, e := range events {
		if e.At.After(since) && e.At.Before(s.At) {
			msg.events = append(msg.events, e)
		}
	}
	if err != nil && model.CodeOf(err) != model.CodeNotFound {
		msg.problem = "earlier events are missing: " + err.Error()
	} else if missing != "" {
		msg.problem = "the journal lacks " + missing
	}
	return msg
}

// readJournalIfDue reads the journal when the Events screen is first shown.
func (s *session) readJournalIfDue() tea.Cmd {
	t := &s.timeline
	if s.about.journal == nil || s.screens.current != "events" || t.live == nil || t.hasJournal {
		return nil
	}
	t.hasJournal = true
	first := new(*t.live.Snap)
	first.At = t.began
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(s.ctx, s.poller.timeout)
		defer cancel()
		msg := s.about.journal.journalBefore(ctx, first)
		msg.stream = t.stream
		return msg
	}
}

// onJournal puts the past before what the dashboard has seen itself.
func (t *timeline) onJournal(msg journalMsg, now time.Time) {
	if msg.stream != t.stream {
		return
	}
	t.feed.Prepend(msg.events)
	if t.past >= 0 {
		t.past += msg.history.Len()
	}
	t.history.Prepend(&msg.history)
	if msg.problem != "" {
		t.feed.AddNote(now, true, msg.problem)
	}
}

// travel shows the rings as they were at the time of an event.
func (s *session) travel(a screen.Travel) (tea.Cmd, string) {
	t := &s.timeline
	for i := t.history.Len() - 1; i >= 0; i-- {
		isFirstAfter := i == 0 || t.history.At(i-1).At.Before(a.At)
		if at := t.history.At(i).At; !at.Before(a.At) && isFirstAfter && (i > 0 || at.Equal(a.At)) {
			if a.Ring == "" {
				s.screens.enter("overview")
			} else {
				s.screens.open(screen.Open{Screen: "ring", Ring: a.Ring})
			}
			return t.recall(i), "[ and ] step through time, and p returns to the present"
		}
	}
	return nil, "the picture of that moment is not kept"
}
