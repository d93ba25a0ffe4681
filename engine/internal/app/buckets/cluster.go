package buckets

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
)

// Identity returns what tells gossip which bucket this process has. Without that, only the label keeps other clusters
// out. The result is nil if the identity cannot be read.
func (s *Storage) Identity(ctx context.Context) *gossip.Identity {
	if s.WasDown {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, outageTimeout)
	defer cancel()
	ids, err := bucket.EnsureClusterID(ctx, s.Bucket, time.Now())
	if err != nil {
		s.log.Warn("cannot read or write the ID of the cluster in the bucket; only the label keeps other clusters out",
			"err", err)
		return nil
	}
	prober := &bucket.Prober{Bucket: s.Bucket}
	return &gossip.Identity{IDs: ids, Shared: s.cfg.Storage.Trace.Backend != "local", Probe: prober.Probe,
		Reread: func(ctx context.Context) ([]string, error) { return bucket.IDsAndProbes(ctx, s.Bucket) }}
}

// RecordedAddresses returns the gossip addresses of some replicas that have used the bucket.
func (s *Storage) RecordedAddresses() []string {
	if s.WasDown {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return register.Addresses(ctx, s.Bucket)
}
