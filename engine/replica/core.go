package replica

import (
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/ring"
)

// core holds what a replica knows of the others, and decides from it. It has no lock, clock or call:
// its methods take the placement, the time and the messages, and return what to do. So a test can put any event
// between any two of its steps.
//
//   - follow takes a new placement.
//   - begin and advance run an [exchange] with one other replica.
//   - extend and vouch take the findings of a [survey], which make most exchanges unnecessary.
//   - judge decides whether the replicas that are equal to this one are enough to confirm a query.
type core struct {
	id          string
	blocksAfter time.Duration
	// departedFor is how long the spans of an instance that has left are missing, if no other replica has them.
	departedFor time.Duration

	placed snapshot
	owned  []ring.TokenRange // by this replica, in the whole ring
	hash   uint64            // of the owners
	// epoch counts the changes of the owners. Two snapshots of one epoch place every span alike.
	epoch int64
	links map[string]*link // by id of the replica

	// left is when a replica last lost its tokens or its disk, and perhaps spans; or when quorums became larger.
	// leftEpoch is the epoch after the last change that has set it.
	left      time.Time
	leftEpoch int64
	moved     time.Time // when keys last moved between replicas that stay in the ring
	// changed is the time of the last change of the owners. The start counts as one, as earlier changes are unknown.
	changed time.Time
	// misplaced is when this replica last got a push by another shard size. disputed is the last time at which it knows
	// any process to have used other shard sizes; it is never before misplaced.
	misplaced, disputed time.Time

	// hadPeers says that the last process ended among other replicas, and metPeers that this one has seen any.
	hadPeers, metPeers bool

	spread     spread // the last one that was known, also before the start
	thin       thinSpans
	former     []formerPaths
	departures []departure
	roster     roster                 // of the last survey
	covered    map[blockKey]time.Time // see invariant 7 of [link]; with the time at which that was last noted
}

// link holds what this replica knows of the spans of another one.
//
// A span that the other replica has and this one owns is found in one of two ways. If it arrived while the owners were
// the same, it shows in the digests: a comparison moves it from "later than verified" to "here or in missing", and
// a copy brings it here. If it arrived before a change of the owners, or before the link existed, the copy of the
// gained tokens compares all keys. So these invariants hold, which CheckInvariants in invariants_test.go checks after
// every step of the simulation:
//
//  1. 0 <= copied <= changes and 1 <= lastMove <= changes. A new link counts as a change and as a move.
//  2. gained is empty if copied == changes: no range is forgotten before its spans are copied.
//  3. Nothing is known before the first comparison: if verified is 0, so are synced and complete, and missing is empty.
//  4. Each time in missing is at most verified + settle: verified steps back before spans that have not settled, which
//     only compares them again. A restart of the other replica with an earlier clock sets them to 0 and counts as a
//     change. Between exchanges, lacking implies that missing is not empty.
//  5. synced is not in the future, and complete is at most synced + settle. It may exceed synced, because a periodic
//     exchange leaves out the last moments and so sets synced back.
//  6. If the owners have not changed since, every span that the other replica had counted at complete, and that
//     this one owns, is here or in a block. A span is counted before it is acknowledged. Confirmations rest on this.
//  7. A block of the other replica is in core.covered only if each of its spans that this one owns has been
//     stored here. That follows from 6 for a block whose spans were counted before verified while nothing was missing,
//     provided that the other replica has offered them for copying all the time. A change of the owners uncovers all.
//  8. Each span that the other replica counted before agreed, and that this one owns by the other replica's present
//     placement, is here or in a block, or the other replica's next sums report a move at agreed or later. This does
//     not depend on the placement here, so an agreement outlasts changes of the owners, but not a restart.
type link struct {
	id, addr string
	seen     time.Time         // in the ring
	gained   []ring.TokenRange // that this replica owns now and whose spans it has not copied
	// changes counts the changes of the owners, any of which may change the shard of a tenant. copied is its value at
	// the last copy, and lastMove at the last change that moved keys.
	changes, copied, lastMove int

	// These are Unix ns by the clock of this replica.
	synced   int64 // everything that the other replica had then was compared
	complete int64 // the last value of synced at which no span was missing here
	// The epochs in which the comparisons of synced and complete began.
	syncedEpoch, completeEpoch int64
	comparedEpoch              int64 // likewise for compared

	// These are Unix ns by the clock of the other replica.
	started   int64            // when its process began
	verified  int64            // everything that it had received until then is here or in missing
	missing   map[string]int64 // tenants with spans that are not here, and since when it has them
	ahead     int64            // its clock of this one's
	agreed    int64            // see invariant 8; 0 if there is no agreement
	compared  int64            // when it responded to the last exchange that has set agreed
	diskSince int64            // its Store.CompleteSince

	surveys bool // it takes part in surveys
	lacking bool // spans could not be copied
	// disagreement is set if the other replica knew other owners at the last comparison. It wraps errOwners.
	disagreement error
	keptSince    time.Time // its Store.CompleteSince, by the clock of this replica
	hasAllUntil  time.Time // its last core.completeUntil, likewise
}

// isCompleteAfter reports whether this replica has all that the other one had after an event. The time alone cannot
// tell: if the clock went back in between, a comparison before the event has the later date. Nor can the epoch alone,
// because a periodic comparison leaves out the last moments.
func (l *link) isCompleteAfter(at time.Time, epoch int64) bool {
	return l != nil && l.completeEpoch >= epoch && l.complete >= at.UnixNano()
}

// uncopied reports whether the other replica may have spans of keys that this one has gained.
func (l *link) uncopied() bool { return l.copied < l.changes }

// newCore returns the core of a replica whose disk is complete since a time, and has a note of the last process.
func newCore(cfg *Config, completeSince time.Time, note recent.Placement) *core {
	c := &core{
		id: cfg.ID, blocksAfter: cfg.BlocksAfter, departedFor: cfg.BlocksAfter, left: completeSince,
		links: map[string]*link{}, covered: map[blockKey]time.Time{},
		spread: spread{note.Factor, note.ZoneAware}, thin: thinSpans{copies: note.FewestCopies}, hadPeers: note.HadPeers,
	}
	if cfg.FlushOnShutdown && cfg.ListedAfter > 0 {
		c.departedFor = cfg.ListedAfter
	}
	return c
}

// others returns the other replicas whose spans queries need.
func (c *core) others(yield func(*ring.Instance) bool) {
	instances := c.placed.ring.Undrained().Instances()
	for n := range instances {
		if instances[n].ID != c.id && !yield(&instances[n]) {
			return
		}
	}
}

// healthy returns the links to the healthy replicas, and creates those that are new.
func (c *core) healthy(now time.Time) (out []*link) {
	out = make([]*link, 0, len(c.links))
	timeout := c.placed.ring.Config().HeartbeatTimeout
	for i := range c.others {
		if !i.IsHealthy(ring.Reporting, timeout, now) {
			continue
		}
		l := c.links[i.ID]
		if l == nil {
			l = &link{id: i.ID, missing: map[string]int64{}, gained: c.owned, changes: 1, lastMove: 1}
			c.links[i.ID] = l
		}
		l.addr, l.seen = i.Addr, now
		out = append(out, l)
	}
	if len(out) < len(c.links) {
		maps.DeleteFunc(c.links, func(_ string, l *link) bool { return now.Sub(l.seen) > c.blocksAfter })
	}
	return out
}

// follow notes what a placement changes.
func (c *core) follow(placed snapshot, now time.Time) {
	before := c.placed
	c.placed = placed
	if before.ring == nil || (before.ring != placed.ring && !placed.ring.SameRanges(before.ring)) {
		c.followOwners(before.ring, now)
	}
	if before.ring == nil {
		return
	}
	if before.Shards != placed.Shards {
		c.followShards(now)
	}
	if before.Paths != placed.Paths {
		c.former = append(c.former, formerPaths{before.Overrides, now})
	}
}

// followOwners notes that the ring has other owners than before, which is nil at the start.
func (c *core) followOwners(before *ring.Ring, now time.Time) {
	current := c.placed.ring
	owned := ownedBy(c.id, current.Writable())
	c.beginEpoch(subtract(owned, c.owned), now)
	c.hash, c.owned = current.OwnersHash(), owned
	c.metPeers = c.metPeers || len(current.Instances()) > 1
	if before != nil {
		c.noteDepartures(before, now) // before followSpread, because the former spread has placed their spans
	}
	c.followSpread(now)
	if before == nil {
		return
	}
	if moved(before, current) {
		c.noteMove(now)
	}
	if lost(before, current) || before.Config().ReplicationFactor < current.Config().ReplicationFactor {
		c.left, c.leftEpoch = now, c.epoch
	}
}

// beginEpoch counts a change of the owners, by which this replica has gained some tokens.
func (c *core) beginEpoch(gained []ring.TokenRange, now time.Time) {
	c.epoch++
	c.changed = now
	clear(c.covered)
	for _, l := range c.links {
		l.gained = merge(l.gained, gained)
		l.changes++
	}
}

// formerPaths has the write paths until a time.
type formerPaths struct {
	Overrides
	until time.Time
}

// receives reports whether distributors send the spans of a tenant to replicas of this role, or did so lately.
func (c *core) receives(tenantID string) bool {
	return c.placed.receives(tenantID) ||
		slices.ContainsFunc(c.former, func(f formerPaths) bool { return f.receives(tenantID) })
}

// expire forgets what no longer matters.
func (c *core) expire(now time.Time) {
	c.former = slices.DeleteFunc(c.former, func(f formerPaths) bool { return now.Sub(f.until) > c.blocksAfter })
	// That only limits the memory: the blocks have long been merged, and would stay covered.
	maps.DeleteFunc(c.covered, func(_ blockKey, at time.Time) bool { return now.Sub(at).Abs() > c.blocksAfter })
	c.endThin(now)
}
