package assembly

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
)

// livingFor is the age up to which the claim of a backend worker shows that its cluster runs. It allows one renewal to
// fail.
const livingFor = 2*retention.RenewEvery + 15*time.Second

// checkLivingCluster returns an error while a replica on a new disk is alone, although the bucket shows a cluster that
// runs. The replica would store single copies that the queries of that cluster do not read.
//
// The claims of a cluster that has ended expire, so a cluster that is rebuilt on an old bucket needs no operator.
func (e *Engine) checkLivingCluster(ctx context.Context, started time.Time) error {
	isNew := len(e.replicas) > 0
	for _, r := range e.replicas {
		isNew = isNew && started.Sub(r.Store().CompleteSince()).Abs() < time.Minute && len(r.Store().Tenants()) == 0
	}
	if !isNew || e.noBucket || len(e.rings.cluster.Members()) > 1 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, outageTimeout)
	defer cancel()
	claims, _ := retention.ReadClaims(ctx, e.bucket, time.Now().Add(-livingFor)) // writes must not need the bucket
	for _, c := range claims {
		if c.Instance != e.cfg.Instance.ID && len(e.rings.cluster.Members()) < 2 {
			return fmt.Errorf("the bucket belongs to a running cluster, with the backend worker %q, and this new node has "+
				"reached none of its nodes; correct memberlist.join_members, or give this node a bucket of its own. If that "+
				"cluster has ended, this node serves at %s", c.Instance, c.Renewed.Add(livingFor).UTC().Format(time.RFC3339))
		}
	}
	return nil
}
