package client

import (
	"context"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Host is the tempod in which a client runs. Its pages change rings with the plans of a client. Where gossip does not
// lead to a ring, the client reads it from the pages, and writes it through the host.
type Host interface {
	// UpdateRing replaces the value of a ring by compare-and-swap. update may be called again.
	UpdateRing(ctx context.Context, key string, update func(stored []byte) ([]byte, error)) error
	// ForgetDisks records that some disks will not return.
	ForgetDisks(ctx context.Context, disks ForgetDisks) error
}

// ForgetDisks names the disks of replicas that will not return.
type ForgetDisks = ringapi.ForgetDisks

// isInHost reports whether the ring with a key is changed through the host.
func (r *planViews) isInHost(key string) bool {
	return r.host != nil && (r.All[0].Mode == model.HTTP || r.Probes().Stores[key] != "")
}

// writeInHost makes the changes that go through the host, and returns the others.
func (r *planViews) writeInHost(ctx context.Context, changes []wire.Pair) (others []wire.Pair, _ error) {
	for _, change := range changes {
		if !r.isInHost(change.Key) {
			others = append(others, change)
		} else if err := r.host.UpdateRing(ctx, change.Key, source.Merging(change, r.Now)); err != nil {
			return nil, err
		}
	}
	return others, nil
}
