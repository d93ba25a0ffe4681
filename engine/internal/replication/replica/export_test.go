package replica

import (
	"context"
	"log/slog"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// For the simulation in package replica_test.

// NewReconciler is newReconciler without logs and metrics.
func NewReconciler(cfg Config, store Store, peers Peers) *Reconciler {
	return newReconciler(cfg, store, peers, slog.New(slog.DiscardHandler), nil)
}

// Run is reconcile.
func (r *Reconciler) Run(ctx context.Context) { r.reconcile(ctx) }

// Received counts spans that a push has stored.
func (r *Reconciler) Received(tenantID string, at time.Time, arrivals []recent.Arrival) {
	r.received(tenantID, at, arrivals)
}

// Check is missingPushes.
func (r *Reconciler) Check(ctx context.Context, q *query.Request) (heard []uint64, missing error) {
	return r.missingPushes(ctx, q)
}

// Confirm confirms some tokens of a tenant (nil: all), and may not decline them.
func (r *Reconciler) Confirm(ctx context.Context, tenantID string, tokens []ring.TokenRange) error {
	return r.confirmFor(ctx, tenantID, tokens, false)
}

// ConfirmOrDecline confirms all tokens of a tenant, and may decline them.
func (r *Reconciler) ConfirmOrDecline(ctx context.Context, tenantID string) error {
	return r.confirmFor(ctx, tenantID, nil, true)
}

func (r *Reconciler) confirmFor(ctx context.Context, tenantID string, tokens []ring.TokenRange, mayDecline bool) error {
	return r.confirmPatiently(ctx, &confirmation{tenant: tenantID, wanted: tokenset.Of(tokens), mayDecline: mayDecline})
}

// Covered returns the scope of each covered block, see [coverage].
func (r *Reconciler) Covered() map[string][]ring.TokenRange {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := map[string][]ring.TokenRange{}
	for key, x := range r.core.covered {
		out[key.id] = x.scope.tokens
	}
	return out
}

// SaveProgress is saveProgress.
func (r *Reconciler) SaveProgress() { r.saveProgress() }

// GivesNoResult is givesNoResult.
var GivesNoResult = givesNoResult

// Refuse is refuse.
var Refuse = refuse

// Evaluate is evaluate.
var Evaluate = evaluate
