package assembly

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// releaseCheckTimeout bounds how long nodes that do not respond delay the readiness of this process.
const releaseCheckTimeout = time.Second

// checkReleases adds the service that ends this process at its start if a node that it would call runs a release before
// the previous one. The process never becomes ready then, so a rolling upgrade that skips a release stops at its first
// node. An old node that joins later stops nothing; each call to it fails.
func (e *Engine) checkReleases() error {
	if !e.cfg.Clustered() {
		return nil
	}
	var passed atomic.Bool
	e.ready.add("releases of other nodes", func() error {
		if !passed.Load() {
			return errors.New("they are being checked")
		}
		return nil
	})
	e.services = append(e.services, service{"check of other nodes", e.rings.afterJoin(func(ctx context.Context) error {
		if err := e.refuseOlderNodes(ctx); err != nil {
			return err
		}
		passed.Store(true)
		<-ctx.Done()
		return nil
	})})
	return nil
}

// refuseOlderNodes reads the rings from their stores, because the watchers may not have them yet.
func (e *Engine) refuseOlderNodes(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, releaseCheckTimeout)
	defer cancel()
	var checks errgroup.Group
	for _, name := range []string{config.RingIngester, config.RingLiveStore, config.RingQuerier} {
		watcher := e.rings.instances[name]
		if watcher == nil {
			continue
		}
		desc, err := membership.Rings(e.rings.stores[name]).Get(ctx, watcher.Key())
		if err != nil || desc == nil {
			continue // the watcher reports a store that fails
		}
		for id, i := range desc.Instances {
			if id != e.cfg.Instance.ID && i.IsHealthy(ring.Reporting, watcher.Ring().Config().HeartbeatTimeout, time.Now()) {
				checks.Go(func() error { return e.peers.CheckRelease(ctx, i.Addr) })
			}
		}
	}
	return checks.Wait()
}
