package replica

import (
	"fmt"
	"slices"
	"strings"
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

// followShards treats a new size of any shard as a move of all keys, because the ring does not show which have new
// owners. The caller holds mu.
func (r *Reconciler) followShards(now time.Time) {
	before := r.shards
	r.shards = r.shardSizes()
	if before == 0 || before == r.shards {
		return
	}
	r.changed = now
	for _, l := range r.links {
		l.gained = r.owned
		l.changes++
	}
	r.noteMove(now, r.nextEpoch())
}

// shardSizes returns the value of Config.Shards, or 0.
func (r *Reconciler) shardSizes() uint64 {
	if r.cfg.Shards == nil {
		return 0
	}
	return r.cfg.Shards()
}

// noteMove records that the last change has moved keys. The caller holds mu.
func (r *Reconciler) noteMove(now time.Time, epoch int64) {
	r.left, r.leftEpoch, r.moved = now, epoch, now
	for _, l := range r.links {
		l.lastMove = l.changes
	}
}

// checkFormerOwners returns an error if spans of moved keys may be only on a replica that cannot be reached.
func (r *Reconciler) checkFormerOwners(equal map[string]bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.moved.IsZero() || r.cfg.Now().Sub(r.moved) > r.cfg.BlocksAfter {
		return nil
	}
	for _, i := range r.ring.Undrained().Instances() {
		if l := r.links[i.ID]; !equal[i.ID] && (l == nil || l.copied < l.lastMove) {
			return fmt.Errorf("%s cannot be reached, and keys have moved since its spans were copied", i.ID)
		}
	}
	return nil
}

// checkFormerQuorums returns an error if the replicas that are not equal to this one may be a whole quorum of an earlier ring.
// Any of them may have been owners together. Distributors use an old ring until its heartbeats expire.
func (r *Reconciler) checkFormerQuorums(equal map[string]bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	cfg := r.ring.Config()
	if r.cfg.Now().Sub(r.changed) > cfg.HeartbeatTimeout+r.cfg.BlocksAfter {
		return nil
	}
	var ids []string
	members, zones := 0, map[string]bool{} // a quorum has one member in a zone
	for _, i := range r.ring.Undrained().Instances() {
		if equal[i.ID] {
			continue
		}
		ids = append(ids, i.ID)
		if !cfg.ZoneAwareness || i.Zone == "" || !zones[i.Zone] {
			members++
		}
		zones[i.Zone] = true
	}
	if members < r.ring.Need(cfg.ReplicationFactor) {
		return nil
	}
	return fmt.Errorf("%s cannot be reached, and may have stored spans before the owners changed", strings.Join(ids, ", "))
}

// uncopied reports whether the other replica may have spans of keys that this one has gained. The caller holds Reconciler.mu.
func (l *link) uncopied() bool { return l.copied < l.changes }

// Uncopied returns the other replicas whose spans this one has not copied since the last change of the owners.
func (r *Reconciler) Uncopied() []string {
	r.reachable() // follows the ring
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []string
	for _, i := range r.ring.Undrained().Instances() {
		l := r.links[i.ID]
		if i.ID != r.cfg.ID && (!l.isCompleteAfter(r.left, r.leftEpoch) || l.uncopied() || l.disagree.Load()) {
			out = append(out, i.ID)
		}
	}
	return out
}
