package join

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Peers calls other nodes.
type Peers interface {
	// CheckRelease returns an error if the node at an address runs a release before the previous one.
	CheckRelease(ctx context.Context, addr string) error
}

// releaseCheckTimeout bounds how long nodes that do not respond delay the readiness of this process.
const releaseCheckTimeout = time.Second

// CheckReleases adds the service that ends this process at its start if a node that it would call runs a release before
// the previous one. The process never becomes ready then, so a rolling upgrade that skips a release stops at its first
// node. An old node that joins later stops nothing; each call to it fails.
func CheckReleases(n Node, peers Peers, p *lifecycle.Process) {
	var passed atomic.Bool
	p.Ready.Add("releases of other nodes", func() error {
		if !passed.Load() {
			return errors.New("they are being checked")
		}
		return nil
	})
	p.Add("check of other nodes", n.Rings.AfterJoin(func(ctx context.Context) error {
		if err := n.refuseOlderNodes(ctx, peers); err != nil {
			return err
		}
		passed.Store(true)
		<-ctx.Done()
		return nil
	}))
}

// refuseOlderNodes reads the rings from their stores, because the watchers may not have them yet.
func (n Node) refuseOlderNodes(ctx context.Context, peers Peers) error {
	ctx, cancel := context.WithTimeout(ctx, releaseCheckTimeout)
	defer cancel()
	var checks errgroup.Group
	for _, name := range []string{config.RingIngester, config.RingLiveStore, config.RingQuerier} {
		watcher := n.Rings.Watched(name)
		if watcher == nil {
			continue
		}
		desc, err := n.Rings.Stored(ctx, name)
		if err != nil || desc == nil {
			continue // the watcher reports a store that fails
		}
		for id, i := range desc.Instances {
			if id != n.Instance && i.IsHealthy(ring.Reporting, watcher.Ring().Config().HeartbeatTimeout, time.Now()) {
				checks.Go(func() error { return peers.CheckRelease(ctx, i.Addr) })
			}
		}
	}
	return checks.Wait()
}
