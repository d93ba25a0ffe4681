package assembly

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/config"
	"github.com/ringctl/ringctl/engine/membership"
	"github.com/ringctl/ringctl/internal/clock"
)

// readFirstView closes e.firstView when the rings of the replicas have arrived from their stores, or after [awaitInCluster].
// Until then they look empty, and exports to a healthy cluster would be refused.
func (e *Engine) readFirstView(watched *replicaRings) service {
	e.firstView = make(chan struct{})
	read := e.rings.afterJoin(func(ctx context.Context) error {
		for ctx.Err() == nil && !e.rings.arrived(ctx, watched) {
			_ = clock.Sleep(ctx, 20*time.Millisecond) // the loop checks ctx
		}
		return nil
	})
	return service{"first view of the rings", func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, awaitInCluster)
		defer cancel()
		err := read(limited)
		close(e.firstView)
		<-ctx.Done()
		return err
	}}
}

// awaitFirstView returns when e.firstView is closed or ctx is done.
func (e *Engine) awaitFirstView(ctx context.Context) {
	select {
	case <-e.firstView:
	case <-ctx.Done():
	}
}

// arrived reports whether each ring is known here, or is empty or unreadable in its store.
func (r *rings) arrived(ctx context.Context, w *replicaRings) bool {
	for name, watcher := range map[string]*membership.Watcher{config.RingIngester: w.ingesters, config.RingLiveStore: w.liveStores} {
		if len(watcher.Ring().Instances()) > 0 {
			continue
		}
		if d, err := membership.Rings(r.stores[name]).Get(ctx, watcher.Key()); err == nil && d != nil && len(d.Instances) > 0 {
			return false
		}
	}
	if len(w.partitions.Ring().Partitions()) > 0 {
		return true
	}
	d, err := membership.PartitionRings(r.stores[config.RingPartitions]).Get(ctx, w.partitions.Key())
	return err != nil || d == nil || len(d.Partitions) == 0
}
