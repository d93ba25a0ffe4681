// Package viewmodel prepares the data of the client for drawing.
//
// A [Scene] is a snapshot with the derived data that is too expensive to compute
// while drawing. It is built in the background and never changes. The package also
// contains the [Feed] of events, the [History] of snapshots, and the [Filter] of
// tables. It does no I/O.
package viewmodel

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/internal/ops/tracks"
)

// Scene is the data of all screens at one moment. It is immutable and can be shared.
type Scene struct {
	Snap *model.Snapshot
	// Maps are the drawings of Snap.Rings, in the same order; nil for rings without
	// tokens.
	Maps []*Map
	// Poll is the latest comparison of all members; nil before the first.
	Poll *Poll
	// Headline is that of Snap, unless the poll has found a split, which no single view shows.
	// A finding of the poll can raise it. Raised is that finding, or nil.
	Headline model.Headline
	Raised   *Finding
	// Processes lists the processes of Snap, and any that have left while the dashboard watched. [Build] leaves it empty.
	Processes []model.ProcessSummary
	// Repeated is the result of [processes.RepeatedProblems].
	Repeated map[string]string
	// Readings has their figures and the vital signs; nil before the first reading, and for earlier moments.
	Readings *Readings
	// Load is the latest measurement. While it is nil, LoadNote may have the reason.
	Load     *load.Report
	LoadNote string
	// Details are those of the current screen.
	Details Details

	zones    map[string]int             // color index by zone
	pictures map[string]*tracks.Picture // by key
}

// Poll is the result of reading the views of all members.
type Poll struct {
	At         time.Time
	Views      []*model.Snapshot
	Agreements []model.Agreement
	Islands    [][]string
	// Disputes are the differences of every view from the largest group's.
	Disputes []Dispute
	Findings []Finding
	// Err lists the members that could not be reached. If Failed is true, none
	// could, and the other fields are those of the previous poll.
	Err    string
	Failed bool
}

// Dispute is a field in which members disagree with the majority.
type Dispute struct {
	model.Difference
	// Members see value B; the majority sees value A.
	Members []string
	// Ring is the short name of the ring.
	Ring string
}

// Build returns the scene of a snapshot. It reuses drawings and zone colors of the
// previous scene.
func Build(snap *model.Snapshot, prev *Scene) *Scene {
	s := &Scene{Snap: snap, Maps: make([]*Map, len(snap.Rings)), zones: map[string]int{}}
	if prev != nil {
		s.Poll, s.zones = prev.Poll, prev.zones
	}
	for i := range snap.Rings {
		previous := prev.mapOf(snap.Rings[i].Key)
		s.Maps[i] = buildMap(&snap.Rings[i], previous)
		if m := s.Maps[i]; m != nil && m != previous {
			m.setOverlaps(snap.Overlaps(&snap.Rings[i]))
		}
	}
	s.Repeated = processes.RepeatedProblems(snap)
	s.addPictures(prev)
	s.addZones()
	s.setHeadline()
	return s
}

func (s *Scene) addPictures(prev *Scene) {
	s.pictures = map[string]*tracks.Picture{}
	for i := range s.Snap.Rings {
		r := &s.Snap.Rings[i]
		s.pictures[r.Key] = tracks.OfRing(s.Snap, r, prev.Picture(r.Key))
	}
	for i := range s.Snap.PartitionRings {
		r := &s.Snap.PartitionRings[i]
		s.pictures[r.Key] = tracks.OfPartitions(s.Snap, r)
	}
}

// Picture returns the tracks of the ring or partition ring with a key; nil if it places no keys.
func (s *Scene) Picture(key string) *tracks.Picture {
	if s == nil {
		return nil
	}
	return s.pictures[key]
}

func (s *Scene) setHeadline() {
	if s.Poll != nil && !s.Poll.Failed && len(s.Poll.Islands) > 1 {
		s.Headline = model.HeadlineOf(s.Poll.Views...)
	} else {
		s.Headline = model.HeadlineOf(s.Snap)
	}
	// The headline is never better than a finding that the dashboard shows. But a replay shows the headline of its
	// time, because the doctor lacks the responses of the processes there.
	s.Raised = nil
	if s.Poll == nil || len(s.Poll.Findings) == 0 || s.Snap.Mode == model.Recorded {
		return
	}
	worst := slices.MaxFunc(s.Poll.Findings, func(a, b Finding) int { return a.Severity.Rank() - b.Severity.Rank() })
	if s.Headline.Raise(worst.Severity, worst.String()) {
		s.Raised = &worst
	}
}

// addZones assigns the next free colors to new zones, so that a zone keeps its color
// in all rings for as long as the dashboard runs.
func (s *Scene) addZones() {
	var added []string
	add := func(name string) {
		if _, known := s.zones[name]; !known && !slices.Contains(added, name) {
			added = append(added, name)
		}
	}
	for i := range s.Snap.Rings {
		for _, z := range s.Snap.Rings[i].Zones {
			add(z.Name)
		}
	}
	for i := range s.Snap.PartitionRings {
		for _, z := range s.Snap.PartitionRings[i].Zones {
			add(z)
		}
	}
	if len(added) == 0 {
		return
	}
	slices.Sort(added)
	s.zones = maps.Clone(s.zones)
	for _, name := range added {
		s.zones[name] = len(s.zones)
	}
}

// Zone returns the color index of a zone, or -1 for unknown zones.
func (s *Scene) Zone(name string) int {
	if i, ok := s.zones[name]; ok {
		return i
	}
	return -1
}

// WithPoll returns the scene with a later poll.
func (s *Scene) WithPoll(p *Poll) *Scene {
	c := *s
	c.Poll = p
	c.setHeadline()
	return &c
}

func (s *Scene) mapOf(key string) *Map {
	if s == nil {
		return nil
	}
	for i := range s.Snap.Rings {
		if s.Snap.Rings[i].Key == key {
			return s.Maps[i]
		}
	}
	return nil
}

// NewPoll compares the views of all members.
func NewPoll(at time.Time, views []*model.Snapshot, findings []Finding) *Poll {
	p := &Poll{At: at, Views: views, Agreements: model.Agreements(views), Islands: model.Islands(views), Findings: findings}
	p.Disputes = disputes(views, p.Agreements)
	return p
}

// disputeLimit is the maximum number of differences per pair of views.
const disputeLimit = 2000

// disputes compares every view with the largest group of each ring.
func disputes(views []*model.Snapshot, agreements []model.Agreement) []Dispute {
	byName := map[string]*model.Snapshot{}
	for _, v := range views {
		byName[v.From] = v
	}
	merged := map[model.Difference]*Dispute{}
	var order []*Dispute
	for i := range agreements {
		a := &agreements[i]
		if a.Agreed() || len(a.Groups) == 0 {
			continue
		}
		majority := byName[a.Groups[0].Members[0]]
		for _, g := range a.Groups[1:] {
			order = compareGroup(majority, byName[g.Members[0]], a, g.Members, merged, order)
		}
		for _, m := range a.Missing {
			order = compareGroup(majority, byName[m], a, []string{m}, merged, order)
		}
	}
	out := make([]Dispute, 0, len(order))
	for _, d := range order {
		slices.Sort(d.Members)
		out = append(out, *d)
	}
	return out
}

func compareGroup(majority, other *model.Snapshot, a *model.Agreement, members []string, merged map[model.Difference]*Dispute, order []*Dispute) []*Dispute {
	if majority == nil || other == nil {
		return order
	}
	for _, d := range model.Compare(majority, other, false, 0) {
		if d.Key != a.Key || len(order) >= disputeLimit {
			continue
		}
		if known := merged[d]; known != nil {
			known.Members = append(known.Members, members...)
			continue
		}
		added := &Dispute{Difference: d, Members: slices.Clone(members), Ring: a.Name}
		merged[d], order = added, append(order, added)
	}
	return order
}

// Disagreeing returns the number of rings about which members disagree.
func (p *Poll) Disagreeing() int {
	if p == nil {
		return 0
	}
	n := 0
	for i := range p.Agreements {
		if !p.Agreements[i].Agreed() {
			n++
		}
	}
	return n
}

// RingName returns the name of the ring under a key, or its [ShortKey] if the scene is nil or lacks the ring.
func (s *Scene) RingName(key string) string {
	if s != nil {
		if r, ok := s.Snap.Ring(key); ok {
			return r.Name
		}
		if r, ok := s.Snap.PartitionRing(key); ok {
			return r.Name
		}
	}
	return ShortKey(key)
}

// ShortKey returns a ring's key without its prefix.
func ShortKey(key string) string {
	return key[strings.LastIndexByte(key, '/')+1:]
}
