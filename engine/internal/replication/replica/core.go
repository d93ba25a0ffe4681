package replica

import (
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// core holds what a replica knows of the others, and decides from it. It has no lock, clock or call:
// its methods take the placement, the time and the messages, and return what to do. So a test can put any event
// between any two of its steps.
//
//   - follow takes a new placement.
//   - begin and advance run an [exchange] with one other replica.
//   - beginBackfill and advanceBackfill copy the earlier spans of gained tokens, unless awaitsReturn lets them wait.
//   - extend and vouch take the findings of a [survey], which make most exchanges unnecessary.
//   - judge decides whether the replicas that are equal to this one are enough to confirm a query.
type core struct {
	id          string
	blocksAfter time.Duration

	placed snapshot
	share  *share // of this replica under placed
	// epoch counts the changes of the owners. Two snapshots of one epoch place every span alike.
	epoch int64
	links map[string]*link // by id of the replica

	// left is when a replica last changed its tokens or lost its disk, and perhaps spans; or when quorums became larger.
	// leftEpoch is the epoch after the last change that has set it.
	left      time.Time
	leftEpoch int64
	gone      map[string]leaving // by ID; as left, for the replicas that have left the ring
	moved     time.Time          // when keys last moved between replicas that stay in the ring
	// changed is the time of the last change of the owners. The start counts as one, as earlier changes are unknown.
	changed time.Time
	// misplaced is when this replica last got a push by another shard size. disputed is the last time at which it knows
	// any process to have used other shard sizes; it is never before misplaced.
	misplaced, disputed time.Time

	metPeers bool // this process has seen another replica

	spread     spread // the last one that was known, also before the start
	thin       thinSpans
	former     []formerPaths
	departures []departure
	absent     map[string]absence     // by ID
	restored   map[string]*checkpoint // by the last process, for the links that do not exist yet
	roster     roster                 // of the last survey
	covered    map[blockKey]coverage
	uploads    uploads
}

// newCore returns the core of a replica whose disk is complete since a time, and has a note of the last process.
func newCore(cfg *Config, completeSince time.Time, note recent.Placement) *core {
	c := &core{
		id: cfg.ID, blocksAfter: cfg.BlocksAfter, left: completeSince,
		links: map[string]*link{}, covered: map[blockKey]coverage{}, share: &share{}, uploads: uploads{},
		absent: map[string]absence{}, gone: map[string]leaving{}, restored: map[string]*checkpoint{},
		spread: spread{note.Factor, note.ZoneAware}, thin: thinSpans{copies: note.FewestCopies},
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
			l = newLink(i.ID, c.share.tokens, c.restored[i.ID])
			delete(c.restored, i.ID)
			c.links[i.ID] = l
		}
		l.addr, l.zone, l.seen = i.Addr, i.Zone, now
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
	newOwners := before.ring == nil || (before.ring != placed.ring && !placed.ring.SameRanges(before.ring))
	newShards := before.ring != nil && before.Shards != placed.Shards
	if newOwners || newShards {
		c.beginEpoch(newShards, now)
	}
	if newOwners {
		c.followOwners(before.ring, now)
	}
	if newShards { // the ring does not show which keys have new owners, so all count as moved
		c.noteMove(now)
	}
	if before.ring != nil && before.Paths != placed.Paths {
		c.former = append(c.former, formerPaths{before.Overrides, now})
	}
}

// beginEpoch counts a change of the owners, and adds the tokens that this replica has gained to the debts.
func (c *core) beginEpoch(newShards bool, now time.Time) {
	c.takeCheckpoints()
	before := c.share
	c.share, c.changed = newShare(c.id, c.placed), now
	c.epoch++
	gained := c.share.tokens
	if !newShards {
		gained = subtract(gained, before.tokens)
	}
	keeps := func(tenantID string) bool { return !newShards && c.placed.shardSize(tenantID) == 0 }
	for _, l := range c.links {
		l.ownersChanged(gained, keeps)
	}
}

// followOwners notes that the ring has other owners than before, which is nil at the start.
func (c *core) followOwners(before *ring.Ring, now time.Time) {
	current := c.placed.ring
	c.metPeers = c.metPeers || len(current.Instances()) > 1
	if before != nil {
		c.noteDepartures(before, now) // before followSpread, because the former spread has placed their spans
	}
	c.noteAbsences(before, now)
	c.followSpread(now)
	if before == nil {
		return
	}
	if moved(before, current) {
		c.noteMove(now)
	}
	c.noteLeavings(before, now)
	if changedTokens(before, current) || before.Config().ReplicationFactor < current.Config().ReplicationFactor {
		c.left, c.leftEpoch = now, c.epoch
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
	maps.DeleteFunc(c.covered, func(_ blockKey, x coverage) bool { return now.Sub(x.noted).Abs() > c.blocksAfter })
	maps.DeleteFunc(c.gone, func(_ string, g leaving) bool { return now.Sub(g.at) > c.blocksAfter })
	maps.DeleteFunc(c.absent, func(_ string, a absence) bool { return !c.mayReturn(a, now) })
	c.endThin(now)
}
