package history

import (
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Events returns the events of a history in the order of their times. It passes each snapshot to visit, unless that is
// nil.
//
// Events are the differences between snapshots. So a change counts once if two processes have recorded it, and a
// change that happened while none was recording appears with the next snapshot. Where the recordings of a journal
// overlap in time, the one that started first counts.
func Events(r io.Reader, o model.Options, visit func(*model.Snapshot)) ([]model.Event, error) {
	var timeline model.Timeline
	var previous *headline
	var latest time.Time
	events, isKnown := []model.Event{}, map[string]bool{}
	for e, err := range entries(r, o) {
		switch {
		case err != nil:
			return nil, err
		case e.operation != nil:
			if !isKnown[e.operation.Nonce] {
				isKnown[e.operation.Nonce] = true
				events = append(events, eventsOf(e.operation)...)
			}
			continue
		case e.headline != nil && e.snapshot.At.Before(latest):
			continue
		}
		latest = e.snapshot.At
		events = append(events, timeline.Add(e.snapshot)...)
		if h := e.headline; h != nil && previous != nil && h.String() != previous.String() {
			events = append(events, model.Event{At: latest, Kind: model.HeadlineChanged, From: string(previous.Verdict),
				To: h.String(), Bad: h.Verdict != model.OK && h.Verdict.Rank() >= previous.Verdict.Rank()})
		}
		if !e.snapshot.IsUnrecorded() {
			previous = e.headline
		}
		if visit != nil {
			visit(e.snapshot)
		}
	}
	slices.SortStableFunc(events, func(a, b model.Event) int { return a.At.Compare(b.At) })
	return events, nil
}

func eventsOf(op *ringapi.Operation) (events []model.Event) {
	ids := op.IDs
	if len(ids) == 0 {
		ids = []string{""}
	}
	for _, id := range ids {
		events = append(events, model.Event{At: op.At, Kind: model.Operated, Ring: model.Printable(op.Ring),
			ID: model.Printable(id), Action: model.Printable(op.Action), Actor: model.Printable(op.Actor),
			Reason: model.Printable(op.Reason)})
	}
	return events
}

// verdictOf returns the new verdict of an event of the kind [model.HeadlineChanged].
func verdictOf(e model.Event) string {
	verdict, _, _ := strings.Cut(e.To, " ")
	return verdict
}
