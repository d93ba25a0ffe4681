package replica

import (
	"context"
	"log/slog"
	"time"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/ring"
)

// For the simulation in package replica_test.

// NewReconciler is newReconciler without logs and metrics.
func NewReconciler(cfg Config, store Store, peers Peers) *Reconciler {
	return newReconciler(cfg, store, peers, slog.New(slog.DiscardHandler), nil)
}

// Run is reconcile.
func (r *Reconciler) Run(ctx context.Context) { r.reconcile(ctx) }

// Received counts spans that a push has stored.
func (r *Reconciler) Received(tenantID string, at time.Time, arrivals []recent.Arrival, by *query.Placement) {
	r.received(tenantID, at, arrivals, by)
}

// Check is missingPushes and scarceCopies.
func (r *Reconciler) Check(ctx context.Context, q *query.Request) (fewest int, soleHolders []string, missing error) {
	missing = r.missingPushes(ctx, q)
	fewest, soleHolders = r.scarceCopies(q)
	return fewest, soleHolders, missing
}

// Covered lists the blocks of invariant 7 of [link], with the tokens that this replica owns.
func (r *Reconciler) Covered(tenantID string) (ids []string, owned []ring.TokenRange) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key := range r.core.covered {
		ids = append(ids, key.id)
	}
	if len(ids) == 0 {
		return nil, nil
	}
	return ids, ownedBy(r.cfg.ID, r.core.placed.of(tenantID))
}

// Evaluate is evaluate.
var Evaluate = evaluate
