package replica

import (
	"fmt"
	"slices"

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
		if i.ID != r.cfg.ID && (l == nil || l.uncopied() || l.disagree.Load() || l.synced.Load() < r.left.UnixNano()) {
			out = append(out, i.ID)
		}
	}
	return out
}
