package replica

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// IngesterEntry is this node's entry in the ingester ring.
type IngesterEntry interface {
	State() ring.State
	Drained() bool
}

// Ingester is the [Replica] of the replicated write path, and holds the spans of its tokens in the ingester ring. It
// refuses spans once it has left the ring or is drained.
type Ingester struct {
	*Replica
	instance IngesterEntry
}

// NewIngester creates an ingester.
func NewIngester(r *Replica, instance IngesterEntry) *Ingester { return &Ingester{r, instance} }

// Push stores spans, see [Replica.Push].
func (i *Ingester) Push(
	ctx context.Context, tenantID string, otlp []byte, received time.Time, by *query.Placement,
) error {
	if i.instance.State() == ring.Left {
		return status.Error(codes.Unavailable, "this ingester has left the ring")
	}
	if i.instance.Drained() {
		return status.Error(codes.Unavailable, "this ingester is drained") // no query would read the spans
	}
	return i.Replica.Push(ctx, tenantID, otlp, received, by)
}
