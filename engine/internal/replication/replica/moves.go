package replica

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// moved reports whether keys went from an instance that stays in the ring to others, apart from those that a new instance
// takes: tokens were moved, an instance became read-only or writable, or zones are now used or ignored.
func moved(before, now *ring.Ring) bool {
	return slices.ContainsFunc(before.Instances(), func(old ring.Instance) bool {
		i, ok := now.InstanceByID(old.ID)
		return ok && (i.ReadOnly != old.ReadOnly || len(old.Tokens) > 0 && !slices.Equal(i.Tokens, old.Tokens) ||
			before.Config().ZoneAwareness != now.Config().ZoneAwareness)
	})
}

// changedTokens reports whether an instance has other tokens in the second snapshot.
func changedTokens(before, now *ring.Ring) bool {
	return slices.ContainsFunc(before.Instances(), func(old ring.Instance) bool {
		i, ok := now.InstanceByID(old.ID)
		return ok && !slices.Equal(i.Tokens, old.Tokens)
	})
}

// leaving records that a replica has left the ring, and has taken a copy of some spans with it.
type leaving struct {
	id, zone string
	at       time.Time
	epoch    int64    // after the change
	disk     peerTime // its peerProcess.diskSince; 0 if that is not known
}

// noteLeavings compares the ring with an earlier snapshot.
func (c *core) noteLeavings(before *ring.Ring, now time.Time) {
	for _, i := range before.Instances() {
		if _, stays := c.placed.ring.InstanceByID(i.ID); stays {
			continue
		}
		g := leaving{id: i.ID, zone: i.Zone, at: now, epoch: c.epoch}
		earlier, again := c.gone[i.ID]
		if again && earlier.zone != i.Zone {
			g.zone = ""
		}
		if l := c.links[i.ID]; l != nil && (!again || earlier.disk == l.process.diskSince) {
			g.disk = l.process.diskSince
		}
		c.gone[i.ID] = g
	}
}

// losses returns the recent events by which spans may have lost a copy. A replica that has left is no loss if it is
// back with its disk, and this replica is equal to it.
func (c *core) losses(equal map[string]bool, now time.Time) (all []leaving) {
	if !c.left.IsZero() && now.Sub(c.left) <= c.blocksAfter {
		all = append(all, leaving{at: c.left, epoch: c.leftEpoch})
	}
	for id, g := range c.gone {
		l := c.links[id]
		isBack := equal[id] && l != nil && g.disk != 0 && l.process.diskSince == g.disk
		if !isBack && now.Sub(g.at) <= c.blocksAfter {
			all = append(all, g)
		}
	}
	return all
}

// mayHaveSharedWith reports whether the replica that has left and an instance may have been a quorum together.
func (g leaving) mayHaveSharedWith(i *ring.Instance, cfg ring.Config) bool {
	return g.id != i.ID && (!cfg.ZoneAwareness || g.zone == "" || g.zone != i.Zone)
}

// isBehind reports whether this replica has not caught up with a peer since one of some losses. l may be nil.
func (l *link) isBehind(losses []leaving) bool {
	return slices.ContainsFunc(losses, func(g leaving) bool { return !l.isCaughtUpAfter(g.at, g.epoch) })
}

// noteMove records that the last change has moved keys.
func (c *core) noteMove(now time.Time) {
	c.left, c.leftEpoch, c.moved = now, c.epoch, now
	clear(c.absent) // these keys will not come back
	for _, l := range c.links {
		l.debt.lastMove = l.debt.changes
	}
}

// Uncopied returns the other replicas whose spans this one has not copied since the last change of the owners.
func (r *Reconciler) Uncopied() []string { return decide(r, (*core).uncopied) }

func (c *core) uncopied(now time.Time) (ids []string) {
	losses := append(c.losses(nil, now), leaving{at: c.left, epoch: c.leftEpoch})
	for i := range c.others {
		if l := c.links[i.ID]; l.isBehind(losses) || l.hasDebt() || l.disagreement != nil {
			ids = append(ids, i.ID)
		}
	}
	return ids
}
