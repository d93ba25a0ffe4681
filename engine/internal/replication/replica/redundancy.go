package replica

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Redundancy counts the disks that have the spans of a replica. It is zero while the replica is not in its ring.
type Redundancy struct {
	// Copies is the lowest number of replicas that have an acknowledged span. Owners is their number once the replicas
	// have compared their spans.
	Copies, Owners int
	// ZoneAware says that the copies of each span are in different zones.
	ZoneAware bool
	// CompleteUntil is a time until which this replica has its share of the spans of all others. It may be zero.
	CompleteUntil time.Time
	// KeysPercent computes the share of all keys that this replica owns, rounded up.
	KeysPercent func() int
}

// Redundancy returns the redundancy of this moment.
func (r *Reconciler) Redundancy() Redundancy { return decide(r, (*core).redundancy) }

func (c *core) redundancy(now time.Time) Redundancy {
	members := c.placed.ring.Undrained()
	if _, ok := members.InstanceByID(c.id); !ok {
		return Redundancy{}
	}
	cfg, places, tokens := members.Config(), len(members.Instances()), c.share.tokens
	if cfg.ZoneAwareness && !slices.Contains(members.Zones(), "") {
		places = len(members.Zones())
	}
	r := Redundancy{
		Owners: max(1, min(cfg.ReplicationFactor, places)), ZoneAware: cfg.ZoneAwareness, CompleteUntil: c.completeUntil(now),
		KeysPercent: func() int { return percentOf(tokens) },
	}
	r.Copies = min(members.Need(cfg.ReplicationFactor), r.Owners)
	if c.thin.copies > 0 {
		r.Copies, r.ZoneAware = min(r.Copies, c.thin.copies), false
	}
	return r
}

func percentOf(tokens []ring.TokenRange) int {
	keys := 0.0
	for _, r := range tokens {
		keys += float64(r.Last-r.First) + 1
	}
	return int(math.Ceil(100 * keys / (1 << 32)))
}

// completeWithin is the age up to which a comparison shows that a replica does not lag. It exceeds quietPeriod.
const completeWithin = 5 * time.Second

// OthersAreComplete asks all other replicas, and reports whether each has lately had its share of all spans.
func (r *Reconciler) OthersAreComplete(ctx context.Context) bool {
	others := decide(r, func(c *core, _ time.Time) int { return len(slices.Collect(c.others)) })
	var complete atomic.Int64
	var wg sync.WaitGroup
	for _, to := range r.reachable() {
		wg.Go(func() {
			req := &peerpb.DigestRequest{Role: r.cfg.Role, Replica: r.cfg.ID, WantsCompleteAge: true}
			d, err := call(ctx, to, digestTimeout, r.peers.Digest, req)
			if age := time.Duration(d.GetCompleteAge()); err == nil && age > 0 && age < completeWithin {
				complete.Add(1)
			}
		})
	}
	wg.Wait()
	return complete.Load() == int64(others)
}

// NoteAbsent tells this replica of an instance that has left with spans, perhaps before this process has started. Its
// former partners may then have the last copy of a span, so queries need them until this replica has copied from them.
func (r *Reconciler) NoteAbsent(id, zone string) {
	now := r.lock()
	defer r.mu.Unlock()
	c := r.core
	if _, witnessed := c.gone[id]; !witnessed {
		c.gone[id] = leaving{id: id, zone: zone, at: now, epoch: c.epoch}
		c.departures = append(c.departures, departure{id: id, zone: zone, at: now, epoch: c.epoch})
	}
}

// CopyAbsentShares ends the wait for the instances that have left, because a new disk has replaced them.
func (r *Reconciler) CopyAbsentShares() {
	r.lock()
	defer r.mu.Unlock()
	r.core.stopWaiting()
}
