package history

import (
	"io"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

const (
	// longestRestart is the time after which a stop and the next start are two events.
	longestRestart = 10 * time.Minute
	// shortestWarning is the duration from which a summary has a warning. Every restart causes a shorter one.
	shortestWarning = time.Minute
)

// Summary is [Events] for a person. A process has one event for each thing that happened to it, in its most important
// ring. For example, a restart of a process that is in five rings is one event instead of thirty. The headline appears
// where its verdict changes.
func Summary(r io.Reader, o model.Options) ([]model.Event, error) {
	var story processStories
	isUnused := map[ringAt]bool{}
	all, err := Events(r, o, func(s *model.Snapshot) {
		story.add(s)
		for i := range s.PartitionRings {
			r := &s.PartitionRings[i]
			isUnused[ringAt{r.Key, s.At}] = r.Unused
		}
	})
	if err != nil {
		return nil, err
	}
	events := slices.Concat([]model.Event{}, story.finish(), verdictChanges(all))
	for _, e := range all {
		if slices.Contains(toldAsTheyAre, e.Kind) && !isUnused[ringAt{e.Key, e.At}] {
			events = append(events, e)
		}
	}
	slices.SortStableFunc(events, func(a, b model.Event) int { return a.At.Compare(b.At) })
	return events, nil
}

// ringAt is the ring with a key at the time of a snapshot.
type ringAt struct {
	key string
	at  time.Time
}

// toldAsTheyAre are the kinds of events that no ordinary start, stop or crash causes.
var toldAsTheyAre = []model.EventKind{
	model.Operated, model.GapBegan, model.GapEnded, model.RingVanished,
	model.InstanceResurrected, model.InstanceZone, model.InstanceReadOnly,
	model.PartitionAdded, model.PartitionGone, model.PartitionState, model.PartitionLock,
}

// verdictChanges returns the changes of the headline that have another verdict, without short warnings.
func verdictChanges(all []model.Event) []model.Event {
	var kept []model.Event
	for _, e := range all {
		if e.Kind != model.HeadlineChanged || e.From == verdictOf(e) {
			continue
		}
		if n := len(kept) - 1; n >= 0 && isShortWarning(kept[n], e) {
			kept = kept[:n]
			continue
		}
		kept = append(kept, e)
	}
	return kept
}

func isShortWarning(start, end model.Event) bool {
	isWarning := start.From == string(model.OK) && verdictOf(start) == string(model.Warning)
	return isWarning && verdictOf(end) == string(model.OK) && end.At.Sub(start.At) < shortestWarning
}

// phase groups the states of a process for a summary.
type phase int

const (
	absent   phase = iota // it is not in the cluster
	running               // it is up, or on its way there
	stopping              // it shuts down in order, or has done so
	down                  // it has failed
)

// phaseOf returns the phase of a process. States in between, such as starting or not responding, keep the last phase.
func phaseOf(state model.ProcessState, last phase) phase {
	switch state {
	case model.ProcessUp:
		return running
	case model.ProcessLeft:
		return absent
	case model.ProcessStopped, model.ProcessState(model.Stopping):
		return stopping
	case model.ProcessState(model.Down):
		if last == stopping { // gossip may forget that its node has left on purpose
			return stopping
		}
		return down
	default:
		return last
	}
}

// processStory follows one process.
type processStory struct {
	id, ring string
	lives    processes.Lives
	phase    phase
	// stop is an orderly stop that is not told yet, because a start may make it a restart.
	stop *model.Event
}

// processStories turns snapshots into the events of their processes.
type processStories struct {
	byID   map[string]*processStory
	events []model.Event
}

func (ps *processStories) add(s *model.Snapshot) {
	if s.IsUnrecorded() {
		return
	}
	isFirst := ps.byID == nil
	if isFirst {
		ps.byID = map[string]*processStory{}
	}
	present := map[string]bool{}
	for _, p := range s.Processes() {
		present[p.ID] = true
		story := ps.byID[p.ID]
		if story == nil {
			story = &processStory{id: p.ID}
			ps.byID[p.ID] = story
		}
		if p.Ring != "" {
			story.ring = p.Ring
		}
		next := phaseOf(p.State, story.phase)
		if isFirst {
			story.phase = next
		}
		if story.lives.Add(p.Node, next == running, s.At) {
			ps.events = append(ps.events, story.event(s.At, model.Restarted, "", ""))
		}
		ps.events = append(ps.events, story.moveTo(next, s.At)...)
	}
	for _, id := range slices.Sorted(maps.Keys(ps.byID)) {
		if !present[id] {
			ps.byID[id].lives.Add("", false, s.At)
			ps.events = append(ps.events, ps.byID[id].moveTo(absent, s.At)...)
		}
	}
}

// finish returns all events, with the stops that no start has followed.
func (ps *processStories) finish() []model.Event {
	for _, id := range slices.Sorted(maps.Keys(ps.byID)) {
		ps.events = append(ps.events, ps.byID[id].takeStop()...)
	}
	return ps.events
}

// moveTo changes the phase, and returns the events that are certain now.
func (p *processStory) moveTo(next phase, at time.Time) []model.Event {
	last := p.phase
	p.phase = next
	switch {
	case next == last:
		return nil
	case next == running:
		return p.start(last, at)
	case next == down:
		failure := p.event(at, model.InstanceHealth, string(model.Healthy), string(model.Unhealthy))
		failure.Bad = true
		return append(p.takeStop(), failure)
	case last == down && next == absent:
		return []model.Event{p.event(at, model.InstanceGone, "", "")}
	case last == down: // its entry says only now that it has stopped in order
		return nil
	}
	if p.stop != nil {
		at = p.stop.At
	}
	p.stop = new(p.event(at, model.InstanceState, "ACTIVE", "LEAVING"))
	if next == absent {
		p.stop = new(p.event(at, model.InstanceGone, "", ""))
	}
	return nil
}

// start returns the events of a process that runs again, or for the first time.
func (p *processStory) start(last phase, at time.Time) []model.Event {
	if p.stop != nil && at.Sub(p.stop.At) <= longestRestart {
		restart := p.event(p.stop.At, model.Restarted, "", "back after "+humanize.Age(at.Sub(p.stop.At)))
		p.stop = nil
		return []model.Event{restart}
	}
	if last == down {
		return []model.Event{p.event(at, model.InstanceHealth, string(model.Unhealthy), string(model.Healthy))}
	}
	return append(p.takeStop(), p.event(at, model.InstanceJoined, "", "ACTIVE"))
}

func (p *processStory) takeStop() []model.Event {
	if p.stop == nil {
		return nil
	}
	stop := *p.stop
	p.stop = nil
	return []model.Event{stop}
}

func (p *processStory) event(at time.Time, kind model.EventKind, from, to string) model.Event {
	return model.Event{At: at, Kind: kind, Ring: p.ring, ID: p.id, From: from, To: to}
}
