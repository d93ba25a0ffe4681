package tui

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// lastNight is a journal with one moment, eight hours ago.
type lastNight struct{}

func (lastNight) journalBefore(_ context.Context, s *model.Snapshot) (msg journalMsg) {
	at := s.At.Add(-8 * time.Hour)
	msg.history.Add(calm().at(at).snapshot(), true)
	msg.events = []model.Event{
		{At: at.Add(-time.Hour), Kind: model.HeadlineChanged, To: "OK all is well"},
		{At: at, Kind: model.Operated, Action: "forget", Ring: "ingester", ID: "i-9", Actor: "ann", Reason: "dead disk"},
	}
	return msg
}

func TestEventsBeginWithTheJournalAndLeadToItsMoments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := scriptSource("traces")
		source.about.journal = lastNight{}
		d := drive(source, Options{})
		defer d.end()
		d.wait(3 * time.Second)
		d.press("6")
		d.expect(t, "forget ingester i-9 by ann: dead disk")
		d.press("g", "v")
		d.expect(t, "the picture of that moment is not kept")
		d.press("j", "v")
		if age := time.Since(d.session.timeline.shown.Snap.At); age < 8*time.Hour || d.session.screens.current != "overview" {
			t.Errorf("got the screen %s as it was %s ago, want the overview of last night", d.session.screens.current, age)
		}
		d.press("p")
		d.expect(t, "live")
	})
}
