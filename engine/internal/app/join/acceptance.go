package assembly

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// awaitAcceptance keeps a node from becoming ready while its join_members refuse it, or while it cannot reach the
// cluster that uses its bucket. Such a node would be a cluster of its own: it would store single copies that no other
// node finds, and a rolling update would go on to the next node.
//
// The check ends for good once it has passed, so that a stranger at a reused address cannot take a running node out.
func (e *Engine) awaitAcceptance() error {
	if e.rings.cluster == nil || !e.joinsOthers() {
		return nil
	}
	started := time.Now()
	var refusal atomic.Pointer[error]
	refusal.Store(new(errors.New("contacting memberlist.join_members")))
	e.ready.add("gossip", func() error { return *refusal.Load() })
	e.services = append(e.services, service{"join check", e.rings.afterJoin(func(ctx context.Context) error {
		for attempt := 0; ctx.Err() == nil; attempt++ {
			err := e.rings.cluster.JoinRefusal(ctx)
			stray := e.checkLivingCluster(ctx, started)
			e.stray.Store(&stray)
			err = cmp.Or(err, stray)
			refusal.Store(&err)
			if err == nil {
				break
			}
			if attempt == 0 {
				e.log.Error("this node is not ready until it has joined its cluster", "err", err)
			}
			for range 20 { // a stray node is ready as soon as it has joined
				if stray == nil || len(e.rings.cluster.Members()) < 2 {
					_ = clock.Sleep(ctx, 250*time.Millisecond) // the outer loop checks ctx
				}
			}
		}
		<-ctx.Done()
		return nil
	})})
	return nil
}
