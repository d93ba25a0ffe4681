package membership

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Watcher watches an instance ring and publishes immutable snapshots.
type Watcher struct {
	key   string
	cfg   ring.Config
	store *kv.Typed[*ring.Desc]
	log   *slog.Logger
	snap  atomic.Pointer[ring.Ring]
}

// NewWatcher returns a watcher of the ring under key; name is the ring's name in metrics. The snapshot is
// an empty ring until the first value arrives. reg may be nil.
func NewWatcher(key, name string, cfg ring.Config, store kv.Store, log *slog.Logger, reg prometheus.Registerer) (*Watcher, error) {
	w := &Watcher{key: key, cfg: cfg, store: Rings(store), log: log.With("ring", key)}
	w.snap.Store(ring.New(&ring.Desc{}, cfg))
	if err := registerRingMetrics(reg, name, w); err != nil {
		return nil, err
	}
	return w, nil
}

// Ring returns the latest snapshot, never nil. It costs one atomic load.
func (w *Watcher) Ring() *ring.Ring { return w.snap.Load() }

// Run watches the ring until ctx is done, and returns nil.
func (w *Watcher) Run(ctx context.Context) error {
	w.store.Watch(ctx, w.key, func(d *ring.Desc) bool {
		if d != nil {
			w.snap.Store(ring.WithHeartbeats(w.snap.Load(), d))
		}
		return ctx.Err() == nil
	}, func(err error) {
		w.log.WarnContext(ctx, "skipped invalid ring value", "err", err)
	})
	return nil
}
