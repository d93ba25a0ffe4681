package replica

import (
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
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

	// changed is the time of the last change of the owners. The start counts as one, as earlier changes are unknown.
	changed time.Time

	absent   map[string]absence     // by ID
	restored map[string]*checkpoint // by the last process, for the links that do not exist yet
	roster   roster                 // of the last survey
	covered  map[blockKey]coverage
	uploads  uploads
}

func newCore(cfg *Config) *core {
	return &core{
		id: cfg.ID, blocksAfter: cfg.BlocksAfter, links: map[string]*link{}, covered: map[blockKey]coverage{},
		share: &share{}, uploads: uploads{}, absent: map[string]absence{}, restored: map[string]*checkpoint{},
	}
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
		l.addr = i.Addr
		l.zone = i.Zone
		l.seen = now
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
		c.noteAbsences(before.ring, now)
	}
	keysMoved := newOwners && before.ring != nil && moved(before.ring, placed.ring)
	if newShards || keysMoved {
		c.stopWaiting() // these keys will not come back
	}
}

// moved reports whether keys went from an instance that stays in the ring to others, apart from those that a new instance
// takes: tokens were moved, an instance became read-only or writable, or zones are now used or ignored.
func moved(before, now *ring.Ring) bool {
	usesZonesOtherwise := before.Config().ZoneAwareness != now.Config().ZoneAwareness
	return slices.ContainsFunc(before.Instances(), func(old ring.Instance) bool {
		i, stays := now.InstanceByID(old.ID)
		if !stays {
			return false
		}
		hasOtherTokens := len(old.Tokens) > 0 && !slices.Equal(i.Tokens, old.Tokens)
		return hasOtherTokens || i.ReadOnly != old.ReadOnly || usesZonesOtherwise
	})
}

// beginEpoch counts a change of the owners, and adds the tokens that this replica has gained to the debts.
func (c *core) beginEpoch(newShards bool, now time.Time) {
	c.takeCheckpoints()
	before := c.share
	c.share = newShare(c.id, c.placed)
	c.changed = now
	c.epoch++
	gained := c.share.tokens
	if !newShards {
		gained = tokenset.Subtract(gained, before.tokens)
	}
	keeps := func(tenantID string) bool { return !newShards && c.placed.shardSize(tenantID) == 0 }
	for _, l := range c.links {
		l.ownersChanged(gained, keeps)
	}
}

// expire forgets what no longer matters.
func (c *core) expire(now time.Time) {
	// That only limits the memory: the blocks have long been merged, and would stay covered.
	maps.DeleteFunc(c.covered, func(_ blockKey, x coverage) bool { return now.Sub(x.noted).Abs() > c.blocksAfter })
	maps.DeleteFunc(c.absent, func(_ string, a absence) bool { return !c.mayReturn(a, now) })
}
