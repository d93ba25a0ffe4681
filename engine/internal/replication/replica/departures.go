package replica

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// departure is an instance that has left the ring without a drain, so that queries no longer read its recent spans.
//
// Whether it has taken all copies of a span with it is decided from the record of its disk, in package register.
type departure struct {
	id, zone string
	at       time.Time
	epoch    int64 // of the core
	// complete is a time until which this replica has its spans. It is zero if they had no third owner.
	complete time.Time
}

// noteDepartures compares the ring with an earlier snapshot.
func (c *core) noteDepartures(before *ring.Ring, now time.Time) {
	current := c.placed.ring
	c.departures = slices.DeleteFunc(c.departures, func(d departure) bool {
		_, back := current.InstanceByID(d.id)
		return back || now.Sub(d.at) > c.blocksAfter
	})
	for _, i := range before.Undrained().Instances() {
		if _, stays := current.InstanceByID(i.ID); stays {
			continue
		}
		d := departure{id: i.ID, zone: i.Zone, at: now, epoch: c.epoch}
		if l := c.links[i.ID]; l != nil && before.Config().ReplicationFactor > 2 {
			d.complete = l.caughtUp.at.time()
		}
		c.departures = append(c.departures, d)
	}
}

// sharedWith reports whether the departed instance and another one may have acknowledged spans that no third one has.
// The other one may be the departed instance itself, because a partition keeps an owner that has left its ring.
func (d *departure) sharedWith(other *ring.Instance, cfg ring.Config) bool {
	if d.id == other.ID || (cfg.ZoneAwareness && d.zone != "" && d.zone == other.Zone) {
		return false
	}
	lastWrite := time.Unix(other.Timestamp, 0).Add(cfg.HeartbeatTimeout)
	return !d.complete.After(lastWrite)
}

// soleHolders returns the instances that may have the last copy of spans, each with the ID of the one that has left.
func (c *core) soleHolders(now time.Time) map[string]string {
	holders := map[string]string{}
	for _, d := range c.departures {
		if now.Sub(d.at).Abs() > c.blocksAfter {
			continue
		}
		for i := range c.others {
			if !c.links[i.ID].isCaughtUpAfter(d.at, d.epoch) && d.sharedWith(i, c.placed.ring.Config()) {
				holders[i.ID] = d.id
			}
		}
	}
	return holders
}

// checkDepartures is for requests that go to all replicas, and so tolerate one that fails. They must not if it shared
// spans with an instance that has left, until the others have copied them.
func (r *Reconciler) checkDepartures(ctx context.Context, tenantID string) error {
	holders := decide(r, (*core).soleHolders)
	if len(holders) == 0 {
		return nil
	}
	// The members of a survey have just responded. Without a survey, each holder is called.
	if found, err := r.consult(ctx, tenantID, 0); err == nil && found != nil {
		maps.DeleteFunc(holders, func(id, _ string) bool { return found.members[id] != nil })
	}
	conns := r.reachable()
	responds := make([]bool, len(conns))
	var wg sync.WaitGroup
	for n, to := range conns {
		if holders[to.link.id] != "" && !to.failed.Load() { // the last exchange may be older than its failure
			wg.Go(func() {
				_, err := call(ctx, to, digestTimeout, r.peers.Digest, &peerpb.DigestRequest{Role: r.cfg.Role, Replica: r.cfg.ID})
				responds[n] = err == nil
			})
		}
	}
	wg.Wait()
	for _, id := range slices.Sorted(maps.Keys(holders)) {
		if n := slices.IndexFunc(conns, func(to *conn) bool { return to.link.id == id }); n < 0 || !responds[n] {
			return fmt.Errorf("%s cannot be reached, and may be the last one with spans of %s, which has left", id, holders[id])
		}
	}
	return nil
}
