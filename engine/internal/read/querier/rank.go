package querier

import (
	"hash/fnv"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// unusable is the rank of an instance that must not be queried.
const unusable = ^uint64(0)

// These bits of a rank put an instance behind all those with only lower bits.
const (
	rankOtherZone uint64 = 1 << (32 + iota)
	rankDeclined
	rankIncomplete
)

func rankIf(applies bool, bit uint64) uint64 {
	if applies {
		return bit
	}
	return 0
}

// rank orders instances with the same spans, the best first: one that is not excluded, if possible in the zone of this
// process. Otherwise each process prefers others.
func (r *placed) rank(i *ring.Instance, role peer.Role, excluded Excluded) uint64 {
	x, incomplete := excluded.lacking(ReplicaKey{role, i.ID})
	if x.Failed {
		return unusable
	}
	hash := func(text string) uint64 {
		h := fnv.New32a()
		h.Write([]byte(r.Addr + text))
		return uint64(h.Sum32())
	}
	rank := hash(i.ID)
	if i.Zone != "" { // one other zone stands in, because each replica that does so must first fill its caches
		rank = hash(i.Zone)&^0xFFFF | rank>>16
	}
	return rank | rankIf(i.Zone != r.Zone, rankOtherZone) | rankIf(incomplete, rankIncomplete)
}

// prefer returns the candidate with the best rank; nil if all are unusable.
func prefer(candidates []*ring.Instance, rank func(*ring.Instance) uint64) (best *ring.Instance) {
	bestRank := unusable
	for _, i := range candidates {
		if r := rank(i); r < bestRank {
			best = i
			bestRank = r
		}
	}
	return best
}
