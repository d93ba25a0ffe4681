package model

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Overlaps records which instances of a ring store the same keys. It is immutable, and stays valid for later snapshots
// in which the ring has the same entries and the same health.
type Overlaps struct {
	ids []string
	of  keyOverlaps
	// readable is the ring of queries without its failed instances; nil if queries do not need the whole ring.
	readable *ring.Ring
	at       time.Time
}

// Overlap describes the keys of one instance, and the state of the ring while that instance is down.
type Overlap struct {
	// Copies are the shares of its own keys by their healthy copies at present.
	Copies []CopyShare
	// Peers are the other instances that store some of its keys.
	Peers []string
	// Lost is the share of all keys, in percent, that it stores and that have no quorum while it is down.
	Lost float64
	// Critical are the peers whose failure, on top of its own, would break the quorum of further keys.
	Critical []string
	// QueryMargin is the number of further instances, or zones in a zone-aware ring, that queries can lose while it is
	// down. It is negative if queries fail, and nil if they do not need the whole ring.
	QueryMargin *int
}

// Overlaps visits every token range of a ring once. It returns nil if the ring places no copies.
//
// The result must agree with [Snapshot.Judge] on the ring as it is shown. It therefore takes the owners and the quorum
// of each range from the ring that also places the writes, including the stand-ins for instances that are not ACTIVE.
// A range that is left with exactly its quorum makes each of its remaining owners critical.
func (s *Snapshot) Overlaps(r *Ring) *Overlaps {
	if s.contents == nil || !r.replicates() {
		return nil
	}
	cfg := s.contents.configs[r.Key]
	cfg.HeartbeatTimeout = 0 // the health of the instances decides
	whole := placedRing(s.contents.rings[r.Key], cfg)
	o := &Overlaps{ids: r.idsWhere(func(*Instance) bool { return true }), at: s.At}
	o.of = newKeyOverlaps(len(o.ids))
	number := make(map[string]int, len(o.ids))
	healthy := make([]bool, len(o.ids))
	for n, id := range o.ids {
		number[id] = n
		healthy[n] = r.IsHealthyCopy(&r.Instances[n])
	}
	placed := whole.Writable()
	op := ring.Write
	if r.Kind == KindReads {
		op = ring.Reporting
	} else {
		o.readable = whole.Down(r.idsWhere(func(i *Instance) bool { return !i.CountsForRead })...).Undrained()
	}
	var numbers []int
	for keys, owners := range placed.Ranges(op) {
		numbers = numbers[:0]
		for _, owner := range owners {
			numbers = append(numbers, number[owner.ID])
		}
		need := 1
		if r.Kind != KindReads {
			need = placed.Need(len(owners))
		}
		o.of.AddRange(numbers, healthy, need, cfg.ReplicationFactor, keysIn(keys))
	}
	return o
}

// Margin returns how many more failures all keys of the n-th instance tolerate; the largest int if it has no keys.
func (o *Overlaps) Margin(n int) int { return o.of[n].Margin }

// Of returns the overlap of the n-th instance of the ring.
func (o *Overlaps) Of(n int) Overlap {
	of := &o.of[n]
	out := Overlap{Copies: sharesOf(of.Copies), Lost: roundedPercent(100 * float64(of.Lost) / keysOfRing)}
	for peer, id := range o.ids {
		if peer != n && of.Peers.Has(peer) {
			out.Peers = append(out.Peers, id)
		}
		if peer != n && of.Critical.Has(peer) {
			out.Critical = append(out.Critical, id)
		}
	}
	if o.readable != nil {
		out.QueryMargin = new(-1)
		if set, err := o.readable.Down(o.ids[n]).ReplicationSetForOperation(ring.Read, o.at); err == nil {
			*out.QueryMargin = max(set.MaxErrors, set.MaxUnavailableZones)
		}
	}
	return out
}
