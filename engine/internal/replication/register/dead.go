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
// only counts against the quorums. Its replica has stopped in good order, has been out of its ring, or has died while
// other replicas have a copy of each of its spans.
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
	isSilent := time.Since(rec.heardAt) > v.Ingesters.Config().HeartbeatTimeout // otherwise only its gossip fails
	unheard := slices.DeleteFunc(r.look(v), func(d census.Disk) bool { return d.Serves || !mayHold(&d.Holder) })
	return isSilent && canDoWithout(v.Ingesters, &i) && !ringapi.HolderIsNeeded(&rec.Holder, census.Holders(unheard))
}

// canDoWithout reports whether a ring keeps all its copies and zones without a dead instance, and has either got a
// successor or waited long enough.
func canDoWithout(members *ring.Ring, dead *ring.Instance) bool {
	now := time.Now()
	healthy := slices.DeleteFunc(slices.Clone(members.Undrained().Instances()), func(i ring.Instance) bool {
		return i.State != ring.Active || !isHealthy(members, &i, now)
	})
	hasWaited := now.Sub(time.Unix(dead.Timestamp, 0)) > successorWait
	takesOver := func(i ring.Instance) bool {
		isSuccessor := i.RegisteredTimestamp >= dead.Timestamp
		return i.Zone == dead.Zone && (isSuccessor || hasWaited)
	}
	return len(healthy) >= members.Config().ReplicationFactor && slices.ContainsFunc(healthy, takesOver)
}
