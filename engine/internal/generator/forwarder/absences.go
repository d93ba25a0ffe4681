package forwarder

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// A generator that restarts keeps the spans that wait for the other span of their request. If a neighbour stood in for
// it meanwhile, each would have one half of these requests, and of the requests that are open when it returns. So its
// traces stay its own for a while, and their spans wait in the queue.

const (
	// returnTime is the time for which the spans of a generator that has left wait for it.
	returnTime = time.Minute
	// watchEvery is the time between two readings of the ring while no spans arrive.
	watchEvery = 2 * time.Second
)

// absences remembers the generators that have recently stopped being ACTIVE. Safe for concurrent use.
type absences struct {
	mu   sync.Mutex
	last *ring.Ring
	// entries has their last entries by ID. The heartbeat of an entry is the end of its wait, so it counts as healthy.
	entries map[string]ring.Instance
	with    *ring.Ring // last with the entries; nil if it must be built again
}

// ringWith notes the present ring, and returns it with the absent generators if spans may wait for these.
func (a *absences) ringWith(r *ring.Ring, now time.Time, mayWait bool) *ring.Ring {
	a.mu.Lock()
	defer a.mu.Unlock()
	if r != a.last {
		a.noteDepartures(r, now)
		a.last, a.with = r, nil
	}
	for id, in := range a.entries {
		if isActive(r, id) || now.Unix() >= in.Timestamp {
			delete(a.entries, id)
			a.with = nil
		}
	}
	if len(a.entries) == 0 || !mayWait {
		return r
	}
	if a.with == nil {
		a.with = r.With(slices.Collect(maps.Values(a.entries))...)
	}
	return a.with
}

// noteDepartures leaves out a generator that was unhealthy, because its neighbours have its traces already.
func (a *absences) noteDepartures(r *ring.Ring, now time.Time) {
	if a.last == nil {
		a.entries = map[string]ring.Instance{}
		return
	}
	before, _ := a.last.AllHealthy(ring.WriteNoExtend, now) // an empty ring has no generator to miss
	for _, in := range before.Instances {
		if !isActive(r, in.ID) {
			entry := *in
			entry.Timestamp = now.Add(returnTime).Unix()
			a.entries[in.ID] = entry
		}
	}
}

func isActive(r *ring.Ring, id string) bool {
	in, ok := r.InstanceByID(id)
	return ok && in.State == ring.Active
}

// Watch reads the ring until ctx ends. A distributor that was idle may get the second span of a request too.
func (f *Forwarder) Watch(ctx context.Context) {
	tick := time.NewTicker(watchEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if r := f.deps.Ring.Ring(); r != nil {
			f.absent.ringWith(r, f.deps.Now(), false)
		}
	}
}
