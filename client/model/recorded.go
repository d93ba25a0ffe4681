package model

import "time"

// WithHeadline returns a copy of a recorded snapshot for which [HeadlineOf] gives the headline of its time. A recording
// lacks the responses of the processes, so judging it again could give another result.
func (s *Snapshot) WithHeadline(h Headline) *Snapshot {
	recorded := *s
	recorded.headline = &h
	recorded.Verdict = h.Verdict
	recorded.Problem = ""
	if h.Verdict != OK {
		recorded.Problem = h.Text
	}
	return &recorded
}

// Unrecorded returns the snapshot that stands for a time of which a journal has no record. It has no rings, and its
// verdict is [Unknown].
func Unrecorded(from, until time.Time) *Snapshot {
	s := &Snapshot{From: "the journal", Addr: "the journal", At: from, Mode: Recorded, unrecordedUntil: until}
	return s.WithHeadline(Headline{Verdict: Unknown, Writes: MayFail, Queries: MayFail,
		Text: "the journal has no record from " + FormatTime(from) + " to " + FormatTime(until)})
}

// IsUnrecorded reports whether the snapshot is a result of [Unrecorded].
func (s *Snapshot) IsUnrecorded() bool { return !s.unrecordedUntil.IsZero() }

// gapEvents returns an event for each end of an unrecorded time, so that every range of time that has a part of the
// gap's edge shows it.
func (s *Snapshot) gapEvents() []Event {
	return []Event{
		{At: s.At, Kind: GapBegan, To: "no record until " + FormatTime(s.unrecordedUntil), Bad: true},
		{At: s.unrecordedUntil, Kind: GapEnded, To: "no record since " + FormatTime(s.At), Bad: true},
	}
}
