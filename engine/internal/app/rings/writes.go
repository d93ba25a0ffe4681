package assembly

import (
	"context"
	"errors"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Bounds of [AwaitWrites]. Writes to a cluster may need nodes that start only once this one has printed its addresses.
const (
	awaitAlone     = 30 * time.Second
	awaitInCluster = 5 * time.Second
)

// AwaitWrites returns when a running engine stores spans, or when that depends on other processes. In the second case
// it logs what is missing.
func AwaitWrites(ctx context.Context, e *Engine) {
	c := &e.cfg
	if !c.Has(config.TargetDistributor) {
		return
	}
	patience := awaitAlone + c.Ingester.Lifecycler.JoinAfter + c.Ingester.Lifecycler.ObservePeriod
	if c.Clustered() {
		patience = awaitInCluster
	}
	end := time.Now().Add(patience)
	for e.awaitFirstView(ctx); ; {
		settled := e.waitsForOthers()
		err := e.writable()
		if err != nil && (settled || time.Now().After(end)) {
			e.log.Info("spans are refused for now; /ready succeeds when this process can serve", "reason", err)
			return
		}
		if err == nil || clock.Sleep(ctx, 5*time.Millisecond) != nil {
			return
		}
	}
}

// writable returns an error unless the default write path has a place for spans.
func (e *Engine) writable() error {
	if e.cfg.Distributor.WritePath == config.PathReplicated {
		_, err := e.rings.instances[config.RingIngester].Ring().Get(0, ring.WriteNoExtend, time.Now(), nil)
		return err
	}
	if len(e.rings.partitions[config.RingPartitions].Ring().IDs(partition.Active)) == 0 {
		return errors.New("no partition is active")
	}
	return e.ready.err()
}

// waitsForOthers reports whether a node of a cluster has joined the ring of its write path, or has no replica to add.
func (e *Engine) waitsForOthers() bool {
	target, name := config.TargetLiveStore, config.RingLiveStore
	if e.cfg.Distributor.WritePath == config.PathReplicated {
		target, name = config.TargetIngester, config.RingIngester
	}
	self, joined := e.rings.instances[name].Ring().InstanceByID(e.cfg.Instance.ID)
	return e.cfg.Clustered() && (!e.cfg.Has(target) || joined && self.State == ring.Active)
}
