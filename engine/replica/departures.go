package replica

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/peer/peerpb"
	"github.com/ringctl/ringctl/engine/ring"
)

// departure is an instance that has left the ring without a drain, so that queries no longer read its recent spans.
type departure struct {
	id, zone string
	at       time.Time
	epoch    int64 // of the Reconciler
	// complete is a time until which this replica has its spans. It is zero if they had no third owner.
	complete time.Time
}

// noteDepartures compares two snapshots of the ring. The caller holds mu.
func (r *Reconciler) noteDepartures(before, current *ring.Ring, now time.Time) {
	r.departures = slices.DeleteFunc(r.departures, func(d departure) bool {
		_, back := current.InstanceByID(d.id)
		return back || now.Sub(d.at) > r.cfg.BlocksAfter
	})
	for _, i := range before.Undrained().Instances() {
		if _, stays := current.InstanceByID(i.ID); stays {
			continue
		}
		d := departure{id: i.ID, zone: i.Zone, at: now, epoch: r.epoch.Load()}
		if l := r.links[i.ID]; l != nil && before.Config().ReplicationFactor > 2 {
			d.complete = time.Unix(0, l.complete.Load())
		}
		r.departures = append(r.departures, d)
	}
}

// sharedWith reports whether the departed instance and another one may have acknowledged spans that no third one has.
func (d *departure) sharedWith(other *ring.Instance, cfg ring.Config) bool {
	if cfg.ZoneAwareness && d.zone != "" && d.zone == other.Zone {
		return false
	}
	lastWrite := time.Unix(other.Timestamp, 0).Add(cfg.HeartbeatTimeout)
	return !d.complete.After(lastWrite)
}

// soleHolders returns the instances that may have the last copy of spans, each with the ID of the one that has left.
func (r *Reconciler) soleHolders() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	now, holders := r.cfg.Now(), map[string]string{}
	r.follow(r.cfg.Placement.Ring(), now)
	for _, d := range r.departures {
		if now.Sub(d.at).Abs() > r.cfg.BlocksAfter {
			continue
		}
		for _, i := range r.ring.Undrained().Instances() {
			if i.ID != r.cfg.ID && !r.links[i.ID].isCompleteAfter(d.at, d.epoch) && d.sharedWith(&i, r.ring.Config()) {
				holders[i.ID] = d.id
			}
		}
	}
	return holders
}

// checkDepartures is for requests that go to all replicas, and so tolerate one that fails. They must not if it shared
// spans with an instance that has left, until the others have copied them.
func (r *Reconciler) checkDepartures(ctx context.Context) error {
	holders := r.soleHolders()
	if len(holders) == 0 {
		return nil
	}
	links := r.reachable()
	responds := make([]bool, len(links))
	var wg sync.WaitGroup
	for n, l := range links {
		if holders[l.id] != "" && !l.failed.Load() { // the last exchange may be older than its failure
			wg.Go(func() {
				_, err := call(ctx, l, digestTimeout, r.peers.Digest, &peerpb.DigestRequest{Role: r.cfg.Role, Replica: r.cfg.ID})
				responds[n] = err == nil
			})
		}
	}
	wg.Wait()
	for _, id := range slices.Sorted(maps.Keys(holders)) {
		if n := slices.IndexFunc(links, func(l *link) bool { return l.id == id }); n < 0 || !responds[n] {
			return fmt.Errorf("%s cannot be reached, and may be the last one with spans of %s, which has left", id, holders[id])
		}
	}
	return nil
}
