package replica

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// A replica learns that it covers the block of another one during a confirmation, and only in the first minutes of that
// block. A replica that gets no counts for a while would never learn it. When it then stands in for a replica that
// restarts, it would read and compare the recent blocks of all replicas. So it also confirms without a query.

const (
	// coverPeriod is well below the time for which replicas compare the spans of an uploaded block.
	coverPeriod = 15 * time.Second
	// coverFrom is the number of recent spans from which a tenant is worth that. A count compares fewer spans in
	// milliseconds, and a cluster can have thousands of such tenants.
	coverFrom = keysPerFetch
)

// coverPeriodically confirms the large tenants until ctx ends. All replicas do that at the same times and with the same
// ticket, so they share one survey.
func (r *Reconciler) coverPeriodically(ctx context.Context) {
	for {
		next := time.Now().Truncate(coverPeriod).Add(coverPeriod)
		if clock.Sleep(ctx, time.Until(next)) != nil {
			return
		}
		r.coverLargeTenants(peer.WithTicket(ctx, hashOf(uint64(next.Unix()))))
	}
}

func (r *Reconciler) coverLargeTenants(ctx context.Context) {
	for _, tenantID := range r.store.Tenants() {
		if ctx.Err() == nil && r.store.SpansSince(tenantID, time.Unix(0, 0)) >= coverFrom {
			// It may decline, so it never starts or hastens a large copy. Only the covered blocks matter, not the result.
			_ = r.confirm(ctx, &confirmation{tenant: tenantID, wanted: tokenset.Of(nil), mayDecline: true})
		}
	}
}
