package join

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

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
