package rings

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// patienceInCluster bounds the waits for other nodes. They may start only once this one has printed its addresses.
const patienceInCluster = 5 * time.Second

// ReadFirstView returns a channel that is closed when the rings of the replicas have arrived from their stores, or
// after [patienceInCluster]. Until then they look empty: exports would be refused, and queries would skip the recent
// spans.
func (r *Rings) ReadFirstView(watched *Replicas) <-chan struct{} {
	if r.firstView == nil {
		r.firstView = r.CloseWhen("first view of the rings", func(ctx context.Context) bool {
			return r.arrived(ctx, watched)
		})
	}
	return r.firstView
}

// AwaitFirstView returns when the channel of [Rings.ReadFirstView] is closed, or when ctx is done.
func (r *Rings) AwaitFirstView(ctx context.Context) {
	select {
	case <-r.firstView:
	case <-ctx.Done():
	}
}

// CloseWhen adds a service that closes a channel when this process has joined and a condition holds, or after
// [patienceInCluster]. Requests wait for it instead of failing in the first moments of a process.
func (r *Rings) CloseWhen(name string, holds func(context.Context) bool) chan struct{} {
	done := make(chan struct{})
	await := r.AfterJoin(func(ctx context.Context) error {
		for ctx.Err() == nil && !holds(ctx) {
			_ = clock.Sleep(ctx, 5*time.Millisecond) // the loop checks ctx
		}
		return nil
	})
	r.process.Add(name, func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, patienceInCluster)
		defer cancel()
		err := await(limited)
		close(done)
		<-ctx.Done()
		return err
	})
	return done
}

// arrived reports whether each ring is known here, or is empty or unreadable in its store.
func (r *Rings) arrived(ctx context.Context, w *Replicas) bool {
	for _, name := range []string{config.RingIngester, config.RingLiveStore} {
		if len(r.instances[name].Ring().Instances()) > 0 {
			continue
		}
		if d, err := r.Stored(ctx, name); err == nil && d != nil && len(d.Instances) > 0 {
			return false
		}
	}
	if len(w.Partitions.Ring().Partitions()) > 0 {
		return true
	}
	d, err := membership.PartitionRings(r.stores[config.RingPartitions]).Get(ctx, w.Partitions.Key())
	return err != nil || d == nil || len(d.Partitions) == 0
}
