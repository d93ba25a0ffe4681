// Package ingester is the replica of the replicated write path: it holds the spans of its tokens in the ingester ring.
//
// The work is done by package replica, which it shares with live-stores.
package ingester

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Instance is this node's entry in the ingester ring.
type Instance interface{ State() ring.State }

// Ingester is a [replica.Replica] that refuses spans once it has left the ring or is drained.
type Ingester struct {
	*replica.Replica
	instance Instance
}

// New creates an ingester.
func New(r *replica.Replica, instance Instance) *Ingester { return &Ingester{r, instance} }

// Push stores spans, see [replica.Replica.Push].
func (i *Ingester) Push(ctx context.Context, tenantID string, otlp []byte, received time.Time) error {
	if i.instance.State() == ring.Left {
		return status.Error(codes.Unavailable, "this ingester has left the ring")
	}
	if d, ok := i.instance.(interface{ Drained() bool }); ok && d.Drained() {
		return status.Error(codes.Unavailable, "this ingester is drained") // no query would read the spans
	}
	return i.Replica.Push(ctx, tenantID, otlp, received)
}
