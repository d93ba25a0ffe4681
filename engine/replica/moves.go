package replica

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/ring"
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

// lost reports whether an instance left the ring or changed its tokens between two snapshots.
func lost(before, now *ring.Ring) bool {
	return slices.ContainsFunc(before.Instances(), func(old ring.Instance) bool {
		i, ok := now.InstanceByID(old.ID)
		return !ok || !slices.Equal(i.Tokens, old.Tokens)
	})
}

// followShards treats a new size of any shard as a move of all keys, because the ring does not show which have new
// owners.
func (c *core) followShards(now time.Time) {
	c.beginEpoch(c.owned, now)
	c.noteMove(now)
}

// noteMove records that the last change has moved keys.
func (c *core) noteMove(now time.Time) {
	c.left, c.leftEpoch, c.moved = now, c.epoch, now
	for _, l := range c.links {
		l.lastMove = l.changes
	}
}

// Uncopied returns the other replicas whose spans this one has not copied since the last change of the owners.
func (r *Reconciler) Uncopied() []string { return decide(r, (*core).uncopied) }

func (c *core) uncopied(time.Time) (ids []string) {
	for i := range c.others {
		if l := c.links[i.ID]; !l.isCompleteAfter(c.left, c.leftEpoch) || l.uncopied() || l.disagreement != nil {
			ids = append(ids, i.ID)
		}
	}
	return ids
}
