package ring

import (
	"encoding/binary"
	"hash/fnv"
	"iter"
	"math"
	"sort"
)

// Ranges visits the token ranges of the ring in ascending order, each with the instances that own its keys for op,
// whether they are healthy or not. Ranges cover every key. The slice is overwritten by the next step.
func (r *Ring) Ranges(op Operation) iter.Seq2[TokenRange, []*Instance] {
	return r.RangesIn(TokenRange{Last: math.MaxUint32}, op)
}

// RangesIn is [Ring.Ranges] for the ranges that have any of some keys.
func (r *Ring) RangesIn(keys TokenRange, op Operation) iter.Seq2[TokenRange, []*Instance] {
	return func(yield func(TokenRange, []*Instance) bool) {
		points := r.topo.index.points
		if len(points) == 0 {
			return
		}
		var room [smallWalk]uint32
		var owners []*Instance
		visit := func(start int, first, last uint32) bool {
			owners = owners[:0]
			for _, o := range r.walk(start, op, r.cfg.ReplicationFactor, math.MaxInt, room[:0]) {
				owners = append(owners, &r.instances[o])
			}
			return yield(TokenRange{First: first, Last: last}, owners)
		}
		n, first := sort.Search(len(points), func(i int) bool { return points[i].token() > keys.First }), uint32(0)
		if n > 0 {
			first = points[n-1].token()
		}
		for ; n < len(points); n++ {
			next := points[n].token()
			if !visit(n, first, next-1) || next > keys.Last {
				return
			}
			first = next
		}
		visit(0, first, math.MaxUint32)
	}
}

// OwnerIndexes returns the owners that [Ring.Ranges] visits for a key, as indexes into [Ring.Instances]. It overwrites
// buf, which may be nil.
func (r *Ring) OwnerIndexes(key uint32, op Operation, buf []uint32) []uint32 {
	if r.topo.index.Len() == 0 {
		return buf[:0]
	}
	return r.walk(r.topo.index.Search(key), op, r.cfg.ReplicationFactor, math.MaxInt, buf[:0])
}

// Need returns how many of a number of owners must store a key, as in [Ring.Get].
func (r *Ring) Need(owners int) int { return r.need(r.cfg.ReplicationFactor, owners) }

// OwnersHash returns a number that two snapshots share, on any node, when [Ring.Ranges] visits the same owners in both,
// also after [Ring.Writable].
func (r *Ring) OwnersHash() uint64 {
	// Each query needs the hash on every replica, and computing it reads all tokens.
	last := r.topo.hashed.Load()
	if last == nil || (last.of != r && !r.SameRanges(last.of)) {
		last = &ownersHash{r, r.hashOwners()}
		r.topo.hashed.Store(last)
	}
	return last.hash
}

// ownersHash is the result of [Ring.OwnersHash] for a snapshot.
type ownersHash struct {
	of   *Ring
	hash uint64
}

func (r *Ring) hashOwners() uint64 {
	h := fnv.New64a()
	var buf []byte
	for n := range r.instances {
		i := &r.instances[n]
		buf = append(append(buf[:0], i.ID...), 0)
		buf = append(append(buf, i.Zone...), 0, byte(i.State))
		for _, t := range i.Tokens {
			buf = binary.BigEndian.AppendUint32(buf, t)
		}
		if i.ReadOnly {
			buf = append(buf, 1)
		}
		h.Write(binary.BigEndian.AppendUint32(buf, uint32(len(i.Tokens))))
	}
	if ignored, used := zoneMarks(r.instances); ignored && used { // the next change of a mark may change the owners
		h.Write([]byte{1})
	}
	return h.Sum64()
}

// SameTokens reports whether both snapshots have the same instances with the same tokens. It may miss that they do when
// o was not made from r with [WithHeartbeats].
func (r *Ring) SameTokens(o *Ring) bool { return r.topo == o.topo }

// SameRanges reports whether [Ring.Ranges] visits the same owners in both snapshots, as [Ring.SameTokens] does.
func (r *Ring) SameRanges(o *Ring) bool {
	if !r.SameTokens(o) {
		return false
	}
	for n := range r.liveness {
		if r.liveness[n].state != o.liveness[n].state || r.instances[n].ReadOnly != o.instances[n].ReadOnly {
			return false
		}
	}
	return true
}
