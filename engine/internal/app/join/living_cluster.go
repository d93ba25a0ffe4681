package join

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// bucketTimeout bounds the wait for the claims in the bucket.
const bucketTimeout = 10 * time.Second

// livingFor is the age up to which the claim of a backend worker shows that its cluster runs. It allows one renewal to
// fail.
const livingFor = 2*retention.RenewEvery + 15*time.Second

// checkLivingCluster returns an error while a replica on a new disk is alone, although the bucket shows a cluster that
// runs. The replica would store single copies that the queries of that cluster do not read.
//
// The claims of a cluster that has ended expire, so a cluster that is rebuilt on an old bucket needs no operator. They
// count only if the bucket has no signs, whose writers package occupancy can ask at once.
func (n Node) checkLivingCluster(ctx context.Context, started time.Time) error {
	if !n.Replicas.AreNew(started) || n.Bucket == nil || len(n.Rings.Cluster.Members()) > 1 {
		return nil
	}
	if n.Occupancy.Await(ctx) != nil || n.Occupancy.SawSigns() { // it reports a refusal itself
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	claims, _ := retention.ReadClaims(ctx, n.Bucket, time.Now().Add(-livingFor)) // writes must not need the bucket
	for _, c := range claims {
		if c.Instance != n.Instance && len(n.Rings.Cluster.Members()) < 2 {
			return ringapi.StrayError{Err: fmt.Errorf("the bucket belongs to a running cluster, with the backend worker %q, "+
				"and this new node has reached none of its nodes; correct memberlist.join_members, or give this node a bucket "+
				"of its own. If that cluster has ended, this node serves at %s",
				c.Instance, c.Renewed.Add(livingFor).UTC().Format(time.RFC3339))}
		}
	}
	return nil
}

// checkBlindStart returns an error while a replica on a new disk cannot rule out a cluster behind a silent seed. New
// nodes that reach only each other would store spans that the queries of that cluster do not read.
func (n Node) checkBlindStart(ctx context.Context, started time.Time) error {
	if !n.IsBlind() || !n.Replicas.AreNew(started) {
		return nil
	}
	if err := n.Rings.Cluster.ReachSeeds(ctx); err != nil && n.IsBlind() {
		return ringapi.StrayError{Err: fmt.Errorf("this new node reaches neither the bucket nor all of "+
			"memberlist.join_members, so it may have missed its cluster; it serves when either responds: %w", err)}
	}
	return nil
}
