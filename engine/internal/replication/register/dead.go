package register

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// successorWait is the time for which the ring keeps a dead ingester that has no successor, because it may return.
const successorWait = 15 * time.Minute

// IsDispensable reports whether an entry whose heartbeat has timed out may be removed without an operator, because it
// only counts against the quorums. Its replica has stopped in good order, has been out of its ring, runs under
// another name, or has died while other replicas have a copy of each of its spans.
//
// The removal gives up nothing. The record of a dead disk counts until the members have copied its spans, which they
// begin when the entry is gone.
func (r *Register) IsDispensable(i ring.Instance) bool {
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	rec := r.records[ringapi.DiskOf(&i)]
	switch {
	case rec == nil, rec.State == ringapi.HolderEmpty:
		return false
	case rec.Stopped, rec.State != ringapi.HolderHolds:
		return true
	case rec.Ring != ringapi.HeldByIngesters, v.Ingesters == nil:
		return false
	}
	disks := r.look(v)
	if rec.serves && rec.Instance != i.ID {
		return true
	}
	isSilent := time.Since(rec.heardAt) > v.Ingesters.Config().HeartbeatTimeout // otherwise only its gossip fails
	isOver := r.succeeds(rec) || time.Since(time.Unix(i.Timestamp, 0)) > successorWait
	isDead := isSilent && isOver
	return isDead && !isNeeded(rec, disks) && canDoWithout(v.Ingesters, i.Zone)
}

// IsReplacedOwner reports whether this process has replaced a live-store that has died and has left its ring, while
// other owners have a copy of each of its spans. Its owner entry then only counts against the quorums of its partition.
func (r *Register) IsReplacedOwner(instance string) bool {
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	disks := r.look(v)
	isReplaced := false
	for _, rec := range r.records {
		if rec.Ring != ringapi.HeldByLiveStores || rec.Instance != instance || r.isForeign(rec) {
			continue
		}
		if mayHold(&rec.Holder) && isNeeded(rec, disks) {
			return false
		}
		isReplaced = isReplaced || r.succeeds(rec)
	}
	return isReplaced
}

// isNeeded reports whether a disk may have spans that none of the serving disks has.
func isNeeded(rec *record, disks []census.Disk) bool {
	unheard := slices.DeleteFunc(slices.Clone(disks), func(d census.Disk) bool { return d.Serves || !mayHold(&d.Holder) })
	return ringapi.HolderIsNeeded(&rec.Holder, census.Holders(unheard))
}

// succeeds reports whether this process has a new disk in the ring, the zone and the partition of a dead one, and has
// come too late to hear from it. The caller holds mu.
func (r *Register) succeeds(dead *record) bool {
	for _, o := range r.owners {
		if h := &o.cfg.Holder; o.id.isNew && isPartner(h, &dead.Holder) && h.Zone == dead.Zone {
			return dead.heardAt.IsZero()
		}
	}
	return false
}

// canDoWithout reports whether a ring has a healthy instance for each copy of a span, and one in a zone.
func canDoWithout(members *ring.Ring, zone string) bool {
	now := time.Now()
	healthy := slices.DeleteFunc(slices.Clone(members.Undrained().Instances()), func(i ring.Instance) bool {
		return i.State != ring.Active || !isHealthy(members, &i, now)
	})
	keepsZone := slices.ContainsFunc(healthy, func(i ring.Instance) bool { return i.Zone == zone })
	return keepsZone && len(healthy) >= members.Config().ReplicationFactor
}
