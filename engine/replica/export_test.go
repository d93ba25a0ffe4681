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
func (r *Reconciler) Received(tenantID string, received time.Time, arrivals []recent.Arrival) {
	r.digests.add(tenantID, received, arrivals)
}

// Check is checkView and check.
func (r *Reconciler) Check(ctx context.Context, q *query.Request) error {
	if err := r.checkView(q); err != nil {
		return err
	}
	return r.check(ctx, q)
}

// Covered lists the blocks of invariant 7 of [link], with the tokens that this replica owns.
func (r *Reconciler) Covered() (ids []string, owned []ring.TokenRange) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key := range r.covered {
		ids = append(ids, key.id)
	}
	return ids, r.owned
}

// Evaluate is evaluate.
var Evaluate = evaluate
