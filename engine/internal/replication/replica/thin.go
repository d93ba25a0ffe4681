package replica

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
)

// thinSpans describes spans that were acknowledged under a weaker placement than the present one: with a lower
// replication factor, or without regard to zones.
//
// The quorum rule lets a query do without some replicas, because every acknowledged span is on one of the others. That
// is false for thin spans. After the factor has risen from 1 to 3, a span may still be on a single replica, and that
// may be any replica. So while thin spans may exist, queries can do without fewer replicas than copies.
//
// A replica learns of thin spans from its own placement, from a push, from another replica, and from the note of its
// last process. It forgets them on positive evidence only: every replica has copied all spans that any other one had
// at until, or enough time has passed for them to be in blocks.
type thinSpans struct {
	copies int       // the fewest that a span may have; 0 if there are no thin spans
	until  time.Time // none is acknowledged later; zero until the ring is known after a start
}

// followSpread notes the spread of a new placement.
func (c *core) followSpread(now time.Time) {
	before, current := c.spread, c.placed.spread()
	if current.factor == 0 {
		return
	}
	c.spread = current
	if c.thin.copies > 0 && c.thin.until.IsZero() {
		c.thin.until = now.Add(c.placed.ring.Config().HeartbeatTimeout)
	}
	c.noteWriter(before, now)
	c.endThin(now)
}

// noteWriter notes that a process uses a spread now. Distributors that share its ring may write by it until its
// heartbeats expire.
func (c *core) noteWriter(s spread, now time.Time) {
	if s.isWeakerThan(c.placed.spread()) {
		c.noteThin(s.quorum(), now.Add(c.placed.ring.Config().HeartbeatTimeout))
	}
}

// notePush notes a push of a distributor that has another spread or shard size than this replica.
func (c *core) notePush(s spread, otherShard bool, now time.Time) {
	c.noteWriter(s, now)
	if otherShard {
		c.misplaced, c.disputed = now, later(c.disputed, now)
	}
}

func (c *core) noteThin(copies int, until time.Time) {
	if c.thin.copies == 0 || copies < c.thin.copies {
		c.thin.copies = copies
	}
	c.thin.until = later(c.thin.until, until)
}

// endThin forgets the thin spans if they are in blocks or on all their owners, or have as many copies as new ones.
func (c *core) endThin(now time.Time) {
	if c.thin.until.IsZero() {
		return
	}
	usual := c.thin.copies >= c.spread.quorum() && !c.spread.zoneAware
	if usual || now.Sub(c.thin.until) > c.blocksAfter || c.allAreCompleteAfter(c.thin.until, now) {
		c.thin = thinSpans{}
	}
}

// allAreCompleteAfter reports whether every replica has its share of the spans that any other one had at a time. It is
// false for a replica that is alone, because the others may be about to return.
func (c *core) allAreCompleteAfter(at, now time.Time) (all bool) {
	for i := range c.others {
		if l := c.links[i.ID]; l == nil || !l.hasAllUntil.After(at) {
			return false
		}
		all = true
	}
	return all && c.completeUntil(now).After(at)
}

// completeUntil returns a time until which this replica has the spans that it owns from all others; zero if it has not
// copied from each of them in this epoch.
func (c *core) completeUntil(now time.Time) time.Time {
	until := own(now)
	for i := range c.others {
		l := c.links[i.ID]
		if l == nil || l.hasDebt() || l.caughtUp.epoch != c.epoch {
			return time.Time{}
		}
		until = min(until, l.caughtUp.at)
	}
	return until.time()
}

// note returns what the next process must know. A replica that has been alone all the time leaves the last note as it
// is.
func (c *core) note() (_ recent.Placement, known bool) {
	return recent.Placement{
		Factor: c.spread.factor, ZoneAware: c.spread.zoneAware, FewestCopies: c.thin.copies,
	}, c.spread.factor != 0 && c.metPeers
}

// FewestCopies returns the number of copies that some recent spans may have, if that is less than the ring promises
// because the replication factor has risen or zones were ignored. Otherwise it returns 0.
func (r *Reconciler) FewestCopies() int {
	return decide(r, func(c *core, _ time.Time) int { return c.thin.copies })
}
