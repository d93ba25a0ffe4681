package replica

import (
	"context"
	"math"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Redundancy describes the place of a replica in its ring. It is zero while the replica is not in the ring.
type Redundancy struct {
	ringapi.Spread
	// KeysPercent computes the share of all keys that this replica owns, rounded up.
	KeysPercent func() int
}

// Redundancy returns the redundancy of this moment.
func (r *Reconciler) Redundancy() Redundancy {
	return decide(r, func(c *core, _ time.Time) Redundancy {
		if _, ok := c.placed.ring.InstanceByID(c.id); !ok {
			return Redundancy{}
		}
		tokens := c.share.tokens
		return Redundancy{ringapi.SpreadIn(c.placed.ring), func() int { return percentOf(tokens) }}
	})
}

func percentOf(tokens []ring.TokenRange) int {
	keys := 0.0
	for _, r := range tokens {
		keys += float64(r.Keys())
	}
	return int(math.Ceil(100 * keys / (1 << 32)))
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

// AllAreComplete asks all replicas, and reports whether each span that any of them had at a time is on all its owners.
//
// They must all place spans alike, and be on the disks that the ring shows. Otherwise a span could be on a disk that
// this process takes for present, and on no other.
func (r *Reconciler) AllAreComplete(ctx context.Context, since time.Time) bool {
	began := r.lock()
	c := r.core
	ours := c.share
	conns := r.connect(began)
	disks := map[string]uint64{}
	for i := range c.others {
		disks[i.ID] = ringapi.MarkOf(i)
	}
	isComplete := c.completeUntil(began).After(since) && len(conns) == len(disks)
	r.mu.Unlock()
	if !isComplete {
		return false
	}
	var calls errgroup.Group
	for _, to := range conns {
		calls.Go(func() error {
			req := &peerpb.DigestRequest{Role: r.cfg.Role, Replica: r.cfg.ID, WantsCompleteAge: true}
			d, err := call(ctx, to, digestTimeout, r.peers.Digest, req)
			if err != nil {
				return err
			}
			placesAlike := d.GetOwners() == ours.owners && d.GetShards() == ours.shards &&
				!ours.placed.spread().differs(spreadOf(d.GetPlacement()))
			isOnKnownDisk := d.GetDisk() == 0 || d.GetDisk() == disks[to.link.id] // 0 until it has a record
			age := time.Duration(d.GetCompleteAge())
			hasCopiedSince := age > 0 && began.Add(-age).After(since)
			if !placesAlike || !isOnKnownDisk || !hasCopiedSince {
				return errCopying
			}
			return nil
		})
	}
	return calls.Wait() == nil
}

// Uncopied returns the other replicas whose spans this one has not copied since the last change of the owners.
func (r *Reconciler) Uncopied() (ids []string) {
	r.lock()
	defer r.mu.Unlock()
	c := r.core
	for i := range c.others {
		l := c.links[i.ID]
		hasCaughtUp := l != nil && l.caughtUp.epoch == c.epoch
		if !hasCaughtUp || l.hasDebt() || l.disagreement != nil {
			ids = append(ids, i.ID)
		}
	}
	return ids
}

// CopyAbsentShares ends the wait for the instances that have left, because a new disk has replaced them.
func (r *Reconciler) CopyAbsentShares() {
	r.lock()
	defer r.mu.Unlock()
	r.core.stopWaiting()
}
