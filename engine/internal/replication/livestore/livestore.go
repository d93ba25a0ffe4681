package livestore

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

// Partition is the partition that this node owns.
type Partition interface {
	ID() int32
	Current() (partition.Partition, bool)
}

// LiveStore is a [replica.Replica] of one partition.
type LiveStore struct {
	*replica.Replica
	owned Partition
	now   func() time.Time
}

// New creates a live-store.
func New(r *replica.Replica, owned Partition, now func() time.Time) *LiveStore {
	return &LiveStore{r, owned, now}
}

// gossipDelay bounds the time until distributors know that a partition became
// INACTIVE. Spans are accepted until then.
const gossipDelay = 5 * time.Second

// Push stores spans, see [replica.Replica.Push].
func (l *LiveStore) Push(
	ctx context.Context, tenantID string, otlp []byte, received time.Time, by *query.Placement,
) error {
	p, ok := l.owned.Current()
	if ok && p.State == partition.Inactive && l.now().Sub(time.Unix(p.StateTimestamp, 0)) > gossipDelay {
		return status.Errorf(codes.Unavailable, "partition %d is INACTIVE and accepts no spans; see: ringctl partitions", l.owned.ID())
	}
	return l.Replica.Push(ctx, tenantID, otlp, received, by)
}
