package replica

import (
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// startPatience ends the wait for readiness if no spans are found or copied for so long. The cause is then not one
// that this replica can remove, and a cluster must be able to start nevertheless.
const startPatience = 10 * time.Second

// maxStart ends the wait in any case, before a startup probe gives up and the copy would begin again.
const maxStart = 5 * time.Minute

// startup follows a replica from its start until it has caught up.
type startup struct {
	joined   time.Time // when it first saw itself in the ring
	epoch    int64     // of the core at that time
	caughtUp bool
}

var errNotJoined = errors.New("it is not in the ring yet")

// CaughtUp returns nil once this replica has copied what it missed before its start, so that another replica may stop.
// Replicas that do not respond are not waited for.
func (r *Reconciler) CaughtUp() error {
	now := r.lock()
	defer r.mu.Unlock()
	err := r.checkStart(now)
	r.start.caughtUp = err == nil
	return err
}

func (r *Reconciler) checkStart(now time.Time) error {
	c := r.core
	s := &r.start
	if s.caughtUp {
		return nil
	}
	if self, ok := c.placed.ring.InstanceByID(c.id); s.joined.IsZero() && (!ok || self.State != ring.Active) {
		return errNotJoined
	}
	if s.joined.IsZero() {
		s.joined = now
		s.epoch = c.epoch
	}
	var behind []string
	for _, to := range r.connect(now) {
		l := to.link
		compared := l.compared.epoch >= s.epoch && l.disagreement == nil && !l.lacking
		if !to.failed.Load() && (!compared || c.needsBackfill(l, now)) {
			behind = append(behind, l.id)
		}
	}
	idle := min(now.Sub(s.joined), now.Sub(r.repairs.lastCopy())).Abs()
	if len(behind) == 0 || idle > startPatience || now.Sub(s.joined) > maxStart {
		return nil
	}
	return fmt.Errorf("it is still catching up with %s; see: ringctl replicas", humanize.List(behind, 3))
}

// hastens reports whether the next round should come early, because a replica with few peers waits to become ready.
func (r *Reconciler) hastens() bool {
	if r.CaughtUp() == nil {
		return false
	}
	now := r.lock()
	defer r.mu.Unlock()
	return len(r.core.links) <= 2*longBacklog && now.Sub(r.core.changed).Abs() < 3*exchangePeriod
}
