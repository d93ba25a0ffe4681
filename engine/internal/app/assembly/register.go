package assembly

import (
	"cmp"
	"context"
	"math"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// openRegister follows the records of the replicas' disks. A process that is no part of a cluster needs none,
// because no other disk can return to it. It has a register only for what Kafka may delete.
func (e *Engine) openRegister() error {
	c := &e.cfg
	needs := []string{config.TargetIngester, config.TargetLiveStore, config.TargetBuilder, config.TargetQuerier,
		config.TargetFrontend, config.TargetDistributor}
	if (!c.Clustered() && !c.UsesKafka()) || !slices.ContainsFunc(needs, c.Has) {
		return nil
	}
	rc := register.Config{
		Bucket: e.bucket, File: filepath.Join(c.Storage.Trace.WAL.Path, "replicas.json"), View: e.rings.replicaView,
		Visible: e.visibleAfter(),
	}
	if c.Has(config.TargetQuerier) {
		rc.Poll = c.Storage.Trace.Poll
	}
	if e.spans != nil {
		rc.Built = e.builtAt
	}
	e.register = register.Open(rc, e.log.With("part", "register"))
	e.services = append(e.services, service{"records of replicas", e.register.Run})
	return nil
}

// replicaView returns the rings of the replicas that this process follows.
func (r *rings) replicaView() (v register.View) {
	if w := r.instances[config.RingIngester]; w != nil {
		v.Ingesters = w.Ring()
	}
	if w := r.instances[config.RingLiveStore]; w != nil {
		v.LiveStores = w.Ring()
	}
	if w := r.partitions[config.RingPartitions]; w != nil {
		v.Partitions = w.Ring()
	}
	return v
}

// keepRecord keeps the record of a replica's disk. It must come before the service of the replica is added, so that the
// last record follows the last upload.
func (e *Engine) keepRecord(name string, instance *membership.Instance, c register.OwnConfig) {
	if !e.cfg.Clustered() {
		return
	}
	c.Holder.Ring, c.Holder.Instance, c.Holder.Zone = name, e.cfg.Instance.ID, e.cfg.Instance.Zone
	if e.rings.cluster != nil {
		c.Holder.Gossip = e.rings.cluster.Addr()
	}
	c.File, c.Publish = filepath.Join(e.cfg.Storage.Trace.WAL.Path, name, "disk-id"), instance.SetMarks
	own := e.register.Keep(c)
	e.records = append(e.records, own)
	e.ready.add("replaced disks of ring "+name, own.Ready)
	e.services = append(e.services, service{"record of the " + name, own.Run})
}

// drainedOf returns a function that reports whether an ingester is drained, or was so when it left the ring.
func drainedOf(instance *membership.Instance) func() bool {
	var drained atomic.Bool
	return func() bool {
		if self, ok := instance.Ring().InstanceByID(instance.ID()); ok {
			drained.Store(self.Drained())
		}
		return drained.Load()
	}
}

// builtAt returns when the block-builders had read all records of a partition, or the zero time.
func (e *Engine) builtAt(ctx context.Context, partition int32) time.Time {
	all, _ := e.spans.Status(ctx) // the register asks again
	s, ok := all[partition]
	if !ok || s.Next() < s.End || len(s.Built) == 0 {
		return time.Time{}
	}
	return time.Unix(s.Built[len(s.Built)-1].Unix, 0).UTC()
}

// followsReplicas reports whether this process knows of the absent disks in all rings.
func (e *Engine) followsReplicas() bool {
	v := e.rings.replicaView()
	return e.register != nil && v.Ingesters != nil && v.LiveStores != nil
}

// absentReplicas returns the disks whose spans queries cannot read.
func (e *Engine) absentReplicas() []ringapi.Absence {
	if e.register == nil {
		return nil
	}
	return e.register.Absent()
}

// addAbsences adds the spans that only absent disks may have to the gaps of a plan. The plan then also tolerates the
// failure of a replica only if that leaves no further span out of reach.
func (e *Engine) addAbsences(plan *querier.Plan, q *query.Request, at *querier.Placement, excluded querier.Excluded) {
	if e.register == nil {
		return
	}
	start, end := q.TimeRange()
	from, to := time.Unix(0, start), time.Unix(0, cmp.Or(end, math.MaxInt64))
	roles := map[string]peer.Role{config.RingIngester: peer.RoleIngester, config.RingLiveStore: peer.RoleLiveStore}
	without := func(x querier.Excluded) ([]gap.Gap, bool) {
		return e.register.Gaps(register.View{
			Ingesters: at.Ingesters, LiveStores: at.LiveStores, Partitions: at.Partitions,
			Failed: func(ringName, id string) bool { return x[querier.ReplicaKey{Role: roles[ringName], ID: id}].Failed },
		}, from, to)
	}
	gaps, mayClose := without(excluded)
	plan.AddGaps(gaps...)
	plan.Settling = plan.Settling || (mayClose && len(gaps) > 0)
	if byRings := plan.Covered; byRings != nil && len(gaps) == 0 {
		plan.Covered = func(x querier.Excluded) bool {
			if covered := byRings(x); !covered || len(x) == 0 {
				return covered
			}
			more, _ := without(x)
			return len(more) == 0
		}
	}
}

// recordedMembers adds the addresses in the bucket to the memory of a node that has none.
type recordedMembers struct {
	membersFile
	inBucket func() []string
}

// LoadMembers implements gossip.Memory.
func (m recordedMembers) LoadMembers() []string {
	if addrs := m.membersFile.LoadMembers(); len(addrs) > 0 {
		return addrs
	}
	return m.inBucket()
}

// recordedAddresses returns the gossip addresses of some replicas that have used the bucket.
func (e *Engine) recordedAddresses() []string {
	if e.noBucket {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return register.Addresses(ctx, e.bucket)
}
