package assembly

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// readFirstView adds the service that closes e.firstView when the rings of the replicas have arrived from their stores, or
// after [awaitInCluster]. Until then they look empty: exports would be refused, and queries would skip the recent spans.
func (e *Engine) readFirstView(watched *replicaRings) {
	if e.firstView != nil {
		return
	}
	e.firstView = e.closeWhen("first view of the rings", func(ctx context.Context) bool {
		return e.rings.arrived(ctx, watched)
	})
}

// closeWhen adds a service that closes a channel when this process has joined and a condition holds, or after
// [awaitInCluster]. Requests wait for it instead of failing in the first moments of a process.
func (e *Engine) closeWhen(name string, holds func(context.Context) bool) chan struct{} {
	done := make(chan struct{})
	await := e.rings.afterJoin(func(ctx context.Context) error {
		for ctx.Err() == nil && !holds(ctx) {
			_ = clock.Sleep(ctx, 5*time.Millisecond) // the loop checks ctx
		}
		return nil
	})
	e.services = append(e.services, service{name, func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, awaitInCluster)
		defer cancel()
		err := await(limited)
		close(done)
		<-ctx.Done()
		return err
	}})
	return done
}

// informedPlanner plans queries only with rings that have arrived.
type informedPlanner struct {
	*querier.Rings
	engine *Engine
}

// Plan implements [querier.Planner].
func (p informedPlanner) Plan(q *query.Request, excluded querier.Excluded) querier.Plan {
	<-p.engine.firstView
	at, rings := p.Place(q.Tenant), *p.Rings
	rings.Place = func(string) querier.Placement { return at } // a disk that returns meanwhile must count as absent
	plan := rings.Plan(q, excluded)
	p.engine.addAbsences(&plan, q, &at, excluded)
	if len(at.Ingesters.Instances()) == 0 && !at.InPartitions && p.engine.isolated() {
		plan.AddGaps(gap.New(gap.Unreachable,
			"recent spans of ring ingester: this querier reaches no other node of memberlist.join_members"))
	}
	if c := p.engine.rings.cluster; c != nil {
		if err := c.CheckClock(); err != nil {
			plan.AddGaps(gap.FromError(gap.Unreachable, "recent spans of other nodes", err))
		}
	}
	return plan
}

func (e *Engine) joinsOthers() bool { return len(e.cfg.Memberlist.JoinMembers) > 0 }

// isolated reports whether the ring of the ingesters depends on other nodes, of which gossip knows none.
func (e *Engine) isolated() bool {
	c := &e.cfg
	return e.joinsOthers() && !c.Has(config.TargetIngester) &&
		c.Ingester.Lifecycler.Ring.KVStore.Stores()[0] == "memberlist" && len(e.rings.cluster.Members()) < 2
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
