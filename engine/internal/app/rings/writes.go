package rings

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// patienceAlone bounds [Rings.AwaitWrites] outside a cluster.
const patienceAlone = 30 * time.Second

// AwaitWrites returns when a running process stores spans, or when that depends on other processes. In the second case
// it logs what is missing.
func (r *Rings) AwaitWrites(ctx context.Context) {
	c := r.cfg
	if !c.Has(config.TargetDistributor) {
		return
	}
	patience := patienceAlone + c.Ingester.Lifecycler.JoinAfter + c.Ingester.Lifecycler.ObservePeriod
	if c.Clustered() {
		patience = patienceInCluster
	}
	end := time.Now().Add(patience)
	for r.AwaitFirstView(ctx); ; {
		settled := r.waitsForOthers()
		err := r.writable()
		if err != nil && (settled || time.Now().After(end)) {
			r.log.Info("spans are refused for now; /ready succeeds when this process can serve", "reason", err)
			return
		}
		if err == nil || clock.Sleep(ctx, 5*time.Millisecond) != nil {
			return
		}
	}
}

// writable returns an error unless the default write path has a place for spans.
func (r *Rings) writable() error {
	if r.cfg.Distributor.WritePath == config.PathReplicated {
		_, err := r.instances[config.RingIngester].Ring().Get(0, ring.WriteNoExtend, time.Now(), nil)
		return err
	}
	if len(r.partitions[config.RingPartitions].Ring().IDs(partition.Active)) == 0 {
		return errors.New("no partition is active")
	}
	return r.process.Ready.Err()
}

// waitsForOthers reports whether a node of a cluster has joined the ring of its write path, or has no replica to add.
func (r *Rings) waitsForOthers() bool {
	target, name := config.TargetLiveStore, config.RingLiveStore
	if r.cfg.Distributor.WritePath == config.PathReplicated {
		target, name = config.TargetIngester, config.RingIngester
	}
	self, joined := r.instances[name].Ring().InstanceByID(r.cfg.Instance.ID)
	return r.cfg.Clustered() && (!r.cfg.Has(target) || (joined && self.State == ring.Active))
}

// RequireReplicas makes readiness depend on the replicas that spans need. A process that serves queries and has no
// ingester does not wait for them.
func (r *Rings) RequireReplicas(watched *Replicas) {
	c := r.cfg
	check, factor := firstWrite(c.Distributor.WritePath, watched), c.Ingester.Lifecycler.Ring.ReplicationFactor
	switch {
	case c.Target == config.TargetDistributor:
		r.process.Ready.Add("replicas", check)
	case !c.Has(config.TargetIngester) || c.Distributor.WritePath != config.PathReplicated || factor < 2:
	case !c.Clustered():
		r.log.Warn("replication_factor has no effect: a process outside a cluster stores one copy; "+
			"set memberlist.join_members", "replication_factor", factor)
	case c.Distributor.ReadyWithoutReplicas:
		r.process.Ready.AddWarning("spans are refused until more ingesters have joined", check)
	default:
		r.process.Ready.Add("spans are refused until more ingesters have joined (see distributor.ready_without_replicas)",
			check)
	}
}

// firstWrite returns a readiness check that succeeds once spans can be stored, and from then on.
func firstWrite(path string, r *Replicas) func() error {
	var seen atomic.Bool
	return func() error {
		var err error
		switch {
		case seen.Load():
		case path == config.PathReplicated:
			_, err = r.Ingesters.Ring().Get(0, ring.WriteNoExtend, time.Now(), nil)
		case path == config.PathPartitions && len(r.Partitions.Ring().IDs(partition.Active)) == 0:
			err = errors.New("no partition is active")
		}
		if err == nil {
			seen.Store(true)
		}
		return err
	}
}
