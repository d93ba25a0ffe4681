package replica

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// recovery reports whether other replicas make up for a loss.
type recovery int

const (
	recoveryPending    recovery = iota // the reconciler copies spans, and confirms nothing until it has
	recoveryDone                       // this replica has all spans of the others
	recoveryImpossible                 // no other replica had the spans, or all have lost them too
)

// Lost returns the loss of the store if no other replica has its spans; nil if there is none. It ends a loss whose
// spans were copied back.
func (r *Replica) Lost() *recent.Loss {
	loss := r.store.Loss()
	if loss == nil {
		return nil
	}
	switch r.recoveryOf(loss) {
	case recoveryImpossible:
		return loss
	case recoveryDone:
		if r.store.AcceptLoss() == nil { // else the next call tries again
			r.log.Info("the spans of damaged files were copied from other replicas")
		}
	case recoveryPending:
	}
	return nil
}

// recoveryOf decides once this replica has caught up with every other one. The copies count only if one of those has
// kept all of its spans since before the damaged files were written: a replica that joined later never had them.
func (r *Reconciler) recoveryOf(loss *recent.Loss) recovery {
	all := r.cfg.Placement.Ring().Undrained()
	if all.Config().ReplicationFactor < 2 {
		return recoveryImpossible
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	result := recoveryImpossible
	for _, i := range all.Instances() {
		switch l := r.core.links[i.ID]; {
		case i.ID == r.cfg.ID:
		case l == nil || l.caughtUp.at < own(r.store.CompleteSince()):
			return recoveryPending
		case l.process.keptSince.Before(loss.Written):
			result = recoveryDone
		}
	}
	return result
}

// followLoss ends the loss of the store when its spans are back, also if no query comes.
func (r *Replica) followLoss(ctx context.Context) {
	tick := time.NewTicker(exchangePeriod)
	defer tick.Stop()
	for r.store.Loss() != nil {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			r.Lost()
		}
	}
}

// lossGaps returns a gap if lost spans may belong to the result of a request.
func (r *Replica) lossGaps(q *query.Request) []gap.Gap {
	if loss := r.Lost(); loss != nil && loss.Touches(q.TimeRange()) {
		return []gap.Gap{gap.New(gap.Unreadable, "recent spans of %s: %s; see: ringctl doctor", r.cfg.ID, loss)}
	}
	return nil
}
