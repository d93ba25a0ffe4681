package replica

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// departure is an instance that has left the ring without a drain, so that queries no longer read its recent spans.
//
// Whether it has taken all copies of a span with it is decided from the record of its disk, in package register. The
// guesses hadSoleCopies and leftWith serve only for instances of earlier releases, which keep no record.
type departure struct {
	id, zone string
	at       time.Time
	epoch    int64 // of the core
	// complete is a time until which this replica has its spans. It is zero if they had no third owner.
	complete time.Time
	// hadSoleCopies says that it may have acknowledged spans alone.
	hadSoleCopies bool
	// leftWith names the departed instances that may have had all other copies of some of its spans.
	leftWith []string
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
		// An instance without heartbeats was forgotten by an operator, who has accepted the loss of its spans.
		stopped := i.ID != c.id && len(i.Tokens) > 0 && i.IsHealthy(ring.Reporting, before.Config().HeartbeatTimeout, now)
		stopped = stopped && i.Versions[ring.MarkDisk] == 0 // otherwise queriers have its record
		d.hadSoleCopies = stopped && (before.PublishedFactor() == 1 || c.thin.copies == 1)
		if stopped && before.PublishedFactor() > 1 {
			d.leftWith = c.leftWith(&i, before)
		}
		c.departures = append(c.departures, d)
	}
}

// leftWith returns the departed instances with which one that leaves now has taken all copies of some spans; nil if
// there is no sign of that. It considers the instances that left before this replica had copied from the present one.
// Together they must be as many as a span has owners. A quorum is enough if this replica knows that it lacks spans.
func (c *core) leftWith(i *ring.Instance, before *ring.Ring) (ids []string) {
	cfg, l, zones := before.Config(), c.links[i.ID], map[string]bool{}
	for _, d := range c.departures {
		sameZone := cfg.ZoneAwareness && d.zone != "" && zones[d.zone] // a span has one owner in a zone
		if !sameZone && !l.isCaughtUpAfter(d.at, d.epoch) && d.sharedWith(i, cfg) {
			ids, zones[d.zone] = append(ids, d.id), true
		}
	}
	copies := cfg.ReplicationFactor
	if l != nil && l.lacking {
		copies = before.Need(copies)
	}
	if len(ids)+1 < copies {
		return nil
	}
	return ids
}

// checkSoleCopies returns an error if an instance has left with spans that no other one has.
func (c *core) checkSoleCopies(now time.Time) error {
	isBack := func(id string) bool {
		_, ok := c.placed.ring.InstanceByID(id)
		return ok
	}
	for _, d := range c.departures {
		switch {
		case now.Sub(d.at).Abs() > c.departedFor:
		case len(d.leftWith) > 0 && !slices.ContainsFunc(d.leftWith, isBack):
			return fmt.Errorf("%s and %s have left without a drain before others had copied their spans",
				strings.Join(d.leftWith, ", "), d.id)
		case d.hadSoleCopies:
			return fmt.Errorf("%s has left without a drain, and had the only copy of spans that were stored with "+
				"replication_factor 1", d.id)
		}
	}
	return nil
}

// LacksDepartedSpans reports whether an instance has left with spans that no other one has. [Replica.Query] then says
// that its result is incomplete, so callers must not bypass it with [Replica.Sources].
func (r *Reconciler) LacksDepartedSpans() bool { return decide(r, (*core).checkSoleCopies) != nil }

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
	if err := decide(r, (*core).checkSoleCopies); err != nil {
		return err
	}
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

// MissesPeers reports whether this replica was one of several before its restart, and has seen none of the others
// since. That ends when the spans that they had then would be in blocks. It serves only for peers of earlier
// releases, which keep no record of their disks.
func (r *Reconciler) MissesPeers() bool {
	return decide(r, func(c *core, now time.Time) bool {
		return c.hadPeers && !c.metPeers && now.Sub(c.changed) <= c.blocksAfter
	})
}
