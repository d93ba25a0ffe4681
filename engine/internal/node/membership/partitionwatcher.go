package membership

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

// PartitionWatcher watches a partition ring and publishes immutable snapshots.
type PartitionWatcher struct {
	key   string
	store *kv.Typed[*partition.Desc]
	log   *slog.Logger
	snap  atomic.Pointer[partition.Ring]
}

// NewPartitionWatcher returns a watcher of the partition ring under key; name is its name in metrics. The
// snapshot is an empty ring until the first value arrives. reg may be nil.
func NewPartitionWatcher(key, name string, store kv.Store, log *slog.Logger, reg prometheus.Registerer) (*PartitionWatcher, error) {
	w := &PartitionWatcher{key: key, store: PartitionRings(store), log: log.With("ring", key)}
	w.snap.Store(partition.New(&partition.Desc{}))
	if err := registerPartitionRingMetrics(reg, name, w); err != nil {
		return nil, err
	}
	return w, nil
}

// Ring returns the latest snapshot, never nil. It costs one atomic load.
func (w *PartitionWatcher) Ring() *partition.Ring { return w.snap.Load() }

// Key returns the ring's key in the store.
func (w *PartitionWatcher) Key() string { return w.key }

// Run watches the ring until ctx is done, and returns nil.
func (w *PartitionWatcher) Run(ctx context.Context) error {
	w.store.Watch(ctx, w.key, func(d *partition.Desc) bool {
		if d != nil {
			w.snap.Store(w.snap.Load().Next(d))
		}
		return ctx.Err() == nil
	}, func(err error) {
		w.log.WarnContext(ctx, "skipped invalid partition ring value", "err", err)
	})
	return nil
}
