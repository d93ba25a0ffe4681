package viewmodel

import (
	"fmt"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/processes"
)

// Limits of the event feed. A burst lasts at most burstFor, and ends after
// burstQuiet without another event of its kind. Changes of one subject back and
// forth are one entry for at most flapFor.
const (
	burstQuiet = 2 * time.Second
	burstFor   = 10 * time.Second
	flapFor    = time.Minute
	feedMax    = 2000
	flapSlots  = 720
	// FlapSlot is the time covered by one column of the flap sparkline.
	FlapSlot = 5 * time.Second
)

// Entry is one line of the feed: an event, or a burst of similar events in one
// ring.
type Entry struct {
	First, Last time.Time
	Kind        model.EventKind
	Key         string
	From, To    string
	// Via are the states through which a process has gone between them.
	Via []string
	// IDs are the first twelve subjects. Count is the number of events.
	IDs   []string
	Count int
	// Flapping is true if one subject changes back and forth.
	Flapping bool
	Bad      bool
	// Note replaces the event: the result of a change made here, or a lost
	// connection.
	Note string
}

// IsDetail reports whether the lists of events leave out an entry, see [processes.IsDetail].
func (s *Scene) IsDetail(e *Entry) bool { return s != nil && processes.IsDetail(s.Snap, e.Kind, e.Key) }

// Subject names the subjects of the entry.
func (e *Entry) Subject() string {
	switch n := len(e.IDs); {
	case n == 0:
		return e.Key
	case n <= 3:
		return strings.Join(e.IDs, ", ")
	default:
		return fmt.Sprintf("%s, %s and %d more", e.IDs[0], e.IDs[1], e.Count-2)
	}
}

// Feed lists the events of a cluster, oldest first, and counts state changes per
// time slot. The zero value is ready. It is not safe for concurrent use.
type Feed struct {
	Entries []Entry
	// Dropped counts entries that were removed to save memory.
	Dropped int
	// Revision changes with every change of the feed.
	Revision int
	// Total is the number of flaps.
	Total int
	flaps []int // per slot, starting with slot first
	first int64
}

// Add adds the events of one snapshot.
func (f *Feed) Add(events []model.Event) {
	for i := range events {
		f.add(&events[i])
	}
}

// AddNote adds a line that is not an event of the cluster.
func (f *Feed) AddNote(at time.Time, bad bool, note string) {
	f.Revision++
	f.append(Entry{First: at, Last: at, Count: 1, Bad: bad, Note: note})
}

// Prepend puts earlier events before the entries. They count as no flaps.
func (f *Feed) Prepend(events []model.Event) {
	var earlier Feed
	earlier.Add(events)
	f.Entries, f.Dropped = append(earlier.Entries, f.Entries...), f.Dropped+earlier.Dropped
	f.Revision++
}

func (f *Feed) add(e *model.Event) {
	if e.Kind == model.Operated || e.Kind == model.HeadlineChanged {
		f.AddNote(e.At, e.Bad, e.String())
		return
	}
	f.Revision++
	if isFlap(e) && !processes.IsEcho(e.Kind) {
		f.count(e.At)
	}
	// Bursts can overlap, so check all entries that could still be open.
	for i := len(f.Entries) - 1; i >= 0; i-- {
		b := &f.Entries[i]
		if e.At.Sub(b.First) > flapFor {
			break
		}
		switch {
		case b.isContinuedBy(e):
			b.Via = append(b.Via, b.To)
			b.To = e.To
			b.Last = e.At
			return
		case b.includes(e):
			b.merge(e)
			return
		case b.reverts(e):
			b.Flapping = true
			b.Last, b.From, b.To, b.Count, b.Bad = e.At, e.From, e.To, b.Count+1, b.Bad || e.Bad
			return
		}
	}
	f.append(Entry{First: e.At, Last: e.At, Kind: e.Kind, Key: e.Key, From: e.From, To: e.To, IDs: ids(e.ID), Count: 1, Bad: e.Bad})
}

// isContinuedBy reports whether an event is the next step in the start or the restart of the entry's only process. A
// failure always gets an entry of its own.
func (b *Entry) isContinuedBy(e *model.Event) bool {
	const mostSteps = 4
	isOfSameProcess := e.Kind == model.ProcessChanged && b.similar(e) && b.Count == 1 && b.IDs[0] == e.ID
	isOrderly := !b.Bad && !e.Bad
	return isOfSameProcess && isOrderly && b.To == e.From && len(b.Via) < mostSteps
}

func (b *Entry) includes(e *model.Event) bool {
	if len(b.Via) > 0 {
		return false
	}
	return !b.Flapping && b.similar(e) && b.To == e.To && e.At.Sub(b.Last) <= burstQuiet && e.At.Sub(b.First) <= burstFor
}

func (b *Entry) similar(e *model.Event) bool {
	return b.Note == "" && b.Kind == e.Kind && b.Key == e.Key && !e.At.Before(b.First)
}

// reverts reports whether the event undoes the change of the entry's only subject.
func (b *Entry) reverts(e *model.Event) bool {
	if len(b.Via) > 0 {
		return false
	}
	return b.similar(e) && isFlap(e) && len(b.IDs) == 1 && b.IDs[0] == e.ID && (b.Count == 1 || b.Flapping) &&
		b.To == e.From && e.At.Sub(b.Last) <= burstFor
}

func (b *Entry) merge(e *model.Event) {
	b.Last, b.Count, b.Bad = e.At, b.Count+1, b.Bad || e.Bad
	if b.From != e.From {
		b.From = ""
	}
	for _, id := range b.IDs {
		if id == e.ID {
			return
		}
	}
	if len(b.IDs) < 12 && e.ID != "" {
		b.IDs = append(b.IDs, e.ID)
	}
}

func ids(id string) []string {
	if id == "" {
		return nil
	}
	return []string{id}
}

func (f *Feed) append(e Entry) {
	if len(f.Entries) >= feedMax {
		n := copy(f.Entries, f.Entries[feedMax/4:])
		f.Entries, f.Dropped = f.Entries[:n], f.Dropped+feedMax/4
	}
	f.Entries = append(f.Entries, e)
}

// isFlap reports whether an event is a change of health or state.
func isFlap(e *model.Event) bool {
	switch e.Kind {
	case model.ProcessChanged, model.InstanceHealth, model.InstanceState, model.InstanceResurrected,
		model.PartitionState, model.PartitionOwnerHealth, model.NodeStateChanged:
		return true
	default:
		return false
	}
}

// count adds a flap to its slot, unless the slot is too old.
func (f *Feed) count(at time.Time) {
	f.Total++
	slot := at.UnixNano() / int64(FlapSlot)
	if len(f.flaps) == 0 {
		f.first = slot
	}
	if ahead := slot - f.first - int64(len(f.flaps)) + 1; ahead > flapSlots {
		f.flaps, f.first = f.flaps[:0], slot
	}
	for f.first+int64(len(f.flaps)) <= slot {
		f.flaps = append(f.flaps, 0)
	}
	if over := len(f.flaps) - flapSlots; over > 0 {
		f.flaps, f.first = f.flaps[over:], f.first+int64(over)
	}
	if slot >= f.first {
		f.flaps[slot-f.first]++
	}
}

// Flaps returns the number of flaps in the latest n slots, oldest first.
func (f *Feed) Flaps(now time.Time, n int) []int {
	out := make([]int, max(n, 0))
	from := now.UnixNano()/int64(FlapSlot) - int64(n) + 1
	for i := range out {
		if at := from + int64(i) - f.first; at >= 0 && at < int64(len(f.flaps)) {
			out[i] = f.flaps[at]
		}
	}
	return out
}
