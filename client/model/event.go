package model

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Event is a change between two snapshots.
type Event struct {
	// At is the time of the first snapshot with the change.
	At time.Time `json:"at"`
	// Kind is one of the constants below.
	Kind EventKind `json:"kind"`
	// Key is the ring's key; empty for gossip nodes.
	Key string `json:"key,omitempty"`
	// Ring is the name of that ring.
	Ring string `json:"ring,omitempty"`
	// ID is the node, instance, partition or owner.
	ID string `json:"id,omitempty"`
	// From and To are the old and the new value, if any.
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
	// Bad is true for changes for the worse.
	Bad bool `json:"bad,omitempty"`
	// Action, Actor and Reason describe an event of the kind [Operated], in the words of the caller.
	Action string `json:"action,omitempty"`
	Actor  string `json:"actor,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// EventKind names a kind of change. The names are stable.
type EventKind string

// The kinds of events.
const (
	RingAppeared         EventKind = "ring-appeared"
	RingVanished         EventKind = "ring-vanished"
	RingVerdict          EventKind = "ring-verdict"
	InstanceJoined       EventKind = "instance-joined"
	InstanceGone         EventKind = "instance-gone"
	InstanceResurrected  EventKind = "instance-resurrected"
	InstanceState        EventKind = "instance-state"
	InstanceHealth       EventKind = "instance-health"
	InstanceAddr         EventKind = "instance-addr"
	InstanceZone         EventKind = "instance-zone"
	InstanceTokens       EventKind = "instance-tokens"
	InstanceReadOnly     EventKind = "instance-read-only"
	PartitionAdded       EventKind = "partition-added"
	PartitionGone        EventKind = "partition-gone"
	PartitionState       EventKind = "partition-state"
	PartitionLock        EventKind = "partition-lock"
	PartitionOwnerAdded  EventKind = "owner-added"
	PartitionOwnerGone   EventKind = "owner-gone"
	PartitionOwnerHealth EventKind = "owner-health"
	NodeJoined           EventKind = "member-joined"
	NodeGone             EventKind = "member-gone"
	NodeStateChanged     EventKind = "member-state"
	// ProcessChanged is a new [ProcessState]. It stands for the events of the process in all its rings, where people
	// follow a cluster.
	ProcessChanged EventKind = "process-state"
	// Only a journal has these kinds.
	HeadlineChanged EventKind = "headline"
	Operated        EventKind = "operation"
	GapBegan        EventKind = "gap-began"
	GapEnded        EventKind = "gap-ended"
	// Restarted stands for all events of an orderly stop and the start after it, in a summary of a history.
	Restarted EventKind = "restarted"
)

// String describes the event in one line, without its time.
func (e Event) String() string {
	what := strings.TrimSpace(cmp.Or(e.Ring, e.Key) + " " + e.ID)
	switch {
	case e.Kind == Operated:
		return strings.TrimSuffix(fmt.Sprintf("%s %s by %s: %s", e.Action, what, e.Actor, e.Reason), ": ")
	case e.Kind == HeadlineChanged, e.Kind == GapBegan, e.Kind == GapEnded:
		return e.To
	case e.From != "" && e.To != "":
		return fmt.Sprintf("%s %s: %s -> %s", e.Kind, what, e.From, e.To)
	case e.To != "":
		return fmt.Sprintf("%s %s: %s", e.Kind, what, e.To)
	default:
		return fmt.Sprintf("%s %s", e.Kind, what)
	}
}

// Timeline derives events from a sequence of snapshots. It remembers removed entries, to distinguish a restored entry from a
// new one. The zero value is ready to use; it is not safe for concurrent use.
type Timeline struct {
	last *Snapshot
	gone map[string]time.Time // registration time of removed entries, by "key\x00id"
}

// Add returns the changes since the previous snapshot, in a stable order. The first snapshot has no events.
func (t *Timeline) Add(s *Snapshot) []Event {
	if s.IsUnrecorded() { // the next snapshot differs from the one before the gap
		return s.gapEvents()
	}
	prev := t.last
	t.last = s
	if prev == nil {
		return nil
	}
	if t.gone == nil {
		t.gone = map[string]time.Time{}
	}
	e := eventBuilder{at: s.At, gone: t.gone}
	forBoth(prev.Rings, s.Rings, func(r *Ring) string { return r.Key }, e.ring)
	forBoth(prev.PartitionRings, s.PartitionRings, func(r *PartitionRing) string { return r.Key }, e.partitionRing)
	forBoth(prev.Nodes, s.Nodes, func(m *Node) string { return m.Name }, e.member)
	for i := range e.out {
		e.out[i].Ring = ringName(e.out[i].Key, s, prev)
	}
	return e.out
}

// Changes returns the events between two snapshots.
func Changes(from, to *Snapshot) []Event {
	var t Timeline
	t.Add(from)
	return t.Add(to)
}

type eventBuilder struct {
	at   time.Time
	gone map[string]time.Time
	out  []Event
}

func (e *eventBuilder) emit(kind EventKind, key, id, from, to string, bad bool) {
	e.out = append(e.out, Event{At: e.at, Kind: kind, Key: key, ID: id, From: from, To: to, Bad: bad})
}

func (e *eventBuilder) changed(kind EventKind, key, id, from, to string, bad bool) {
	if from != to {
		e.emit(kind, key, id, from, to, bad)
	}
}

func (e *eventBuilder) ring(a, b *Ring) {
	switch {
	case cmp.Or(b, a).Unused: // its processes have events in the rings that they serve
		return
	case b == nil:
		e.emit(RingVanished, a.Key, "", "", "", true)
		return
	case a == nil:
		e.emit(RingAppeared, b.Key, "", "", Plural(len(b.Instances), "instance"), false)
		return
	}
	forBoth(a.Instances, b.Instances, func(i *Instance) string { return i.ID }, func(x, y *Instance) {
		switch {
		case y == nil:
			e.gone[a.Key+"\x00"+x.ID] = x.Registered
			e.emit(InstanceGone, a.Key, x.ID, x.State, "", false)
		case x == nil:
			e.arrived(b.Key, y)
		default:
			e.instance(a.Key, x, y)
		}
	})
	e.changed(RingVerdict, a.Key, "", string(a.Verdict), string(b.Verdict), b.Verdict.Rank() > a.Verdict.Rank())
}

func (e *eventBuilder) arrived(key string, i *Instance) {
	name := key + "\x00" + i.ID
	registered, was := e.gone[name]
	delete(e.gone, name)
	if was && registered.Equal(i.Registered) {
		e.emit(InstanceResurrected, key, i.ID, "", i.State, true)
		return
	}
	e.emit(InstanceJoined, key, i.ID, "", i.State, false)
}

func (e *eventBuilder) instance(key string, x, y *Instance) {
	e.changed(InstanceState, key, x.ID, x.State, y.State, y.State == "LEAVING")
	e.changed(InstanceHealth, key, x.ID, string(x.Health), string(y.Health), y.Health != Healthy)
	e.changed(InstanceAddr, key, x.ID, x.Addr, y.Addr, false)
	e.changed(InstanceZone, key, x.ID, zoneName(x.Zone), zoneName(y.Zone), false)
	e.changed(InstanceTokens, key, x.ID, strconv.Itoa(x.Tokens), strconv.Itoa(y.Tokens), y.Tokens < x.Tokens)
	e.changed(InstanceReadOnly, key, x.ID, strconv.FormatBool(x.ReadOnly), strconv.FormatBool(y.ReadOnly), false)
}

func zoneName(z string) string {
	if z == "" {
		return "(none)"
	}
	return z
}

func (e *eventBuilder) partitionRing(a, b *PartitionRing) {
	switch {
	case b == nil:
		e.emit(RingVanished, a.Key, "", "", "", true)
		return
	case a == nil:
		e.emit(RingAppeared, b.Key, "", "", Plural(len(b.Partitions), "partition"), false)
		return
	}
	forBoth(a.Partitions, b.Partitions, func(p *Partition) int32 { return p.ID }, func(x, y *Partition) {
		switch {
		case y == nil:
			e.emit(PartitionGone, a.Key, strconv.Itoa(int(x.ID)), x.State, "", false)
		case x == nil:
			e.emit(PartitionAdded, a.Key, strconv.Itoa(int(y.ID)), "", y.State, false)
		default:
			id := strconv.Itoa(int(x.ID))
			e.changed(PartitionState, a.Key, id, x.State, y.State, false)
			e.changed(PartitionLock, a.Key, id, LockText(x.Locked), LockText(y.Locked), false)
		}
	})
	if b.Unused { // the states of its partitions matter when a tenant begins to use them, but their owners do not
		return
	}
	e.owners(a, b)
	e.changed(RingVerdict, a.Key, "", string(a.Verdict), string(b.Verdict), b.Verdict.Rank() > a.Verdict.Rank())
}

func (e *eventBuilder) owners(a, b *PartitionRing) {
	if a.sharesOwners(b) {
		return
	}
	forBoth(a.AllOwners(), b.AllOwners(), func(o *Owner) string { return o.ID }, func(x, y *Owner) {
		switch {
		case y == nil:
			e.emit(PartitionOwnerGone, a.Key, x.ID, partitionText(x), "", false)
		case x == nil:
			e.emit(PartitionOwnerAdded, a.Key, y.ID, "", partitionText(y), false)
		default:
			e.changed(PartitionOwnerHealth, a.Key, x.ID, string(x.Health), string(y.Health), y.Health != Healthy)
		}
	})
}

// sharesOwners reports whether two rings share the same owners in memory, because one was derived from the other.
func (r *PartitionRing) sharesOwners(b *PartitionRing) bool {
	same := func(a, b []Owner) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }
	return same(r.Orphans, b.Orphans) && slices.EqualFunc(r.Partitions, b.Partitions, func(x, y Partition) bool { return same(x.Owners, y.Owners) })
}

// LockText returns "locked" or "unlocked".
func LockText(locked bool) string {
	if locked {
		return "locked"
	}
	return "unlocked"
}

func partitionText(o *Owner) string { return "partition " + strconv.Itoa(int(o.Partition)) }

func (e *eventBuilder) member(a, b *Node) {
	switch {
	case b == nil:
		e.emit(NodeGone, "", a.Name, a.State, "", failed(a))
	case a == nil:
		e.emit(NodeJoined, "", b.Name, "", b.State, false)
	default:
		e.changed(NodeStateChanged, "", a.Name, a.State, b.State, failed(b))
	}
}

// failed reports whether other nodes cannot reach a node. A node that has left is not missed.
func failed(m *Node) bool { return m.State == "suspect" || m.State == "dead" }
