package metrics

import (
	"math/bits"
	"math/rand/v2"
	"slices"
)

// numbering numbers distinct fingerprints from 1. It is a hash table with linear probing, for so few values that it
// stays in the processor's cache.
type numbering struct {
	fingerprints []uint64
	slots        []uint32 // numbers; at most a third are in use
}

// slotMultiplier is random, so that senders cannot choose values that collide.
var slotMultiplier = rand.Uint64() | 1

// slotOf returns a hash whose low bits are the first slot to try.
func slotOf(fingerprint uint64) int {
	high, low := bits.Mul64(fingerprint, slotMultiplier)
	return int((high ^ low) * slotMultiplier >> 33)
}

// reset forgets all values, and makes room for n.
func (x *numbering) reset(n int) {
	size := 2 << bits.Len(uint(n+n/2))
	x.fingerprints, x.slots = x.fingerprints[:0], slices.Grow(x.slots[:0], size)[:size]
	clear(x.slots)
}

// of returns the number of a value, and adds the value if it is new.
func (x *numbering) of(fingerprint uint64) uint32 {
	for i := slotOf(fingerprint); ; i++ {
		slot := &x.slots[i&(len(x.slots)-1)]
		if *slot == 0 {
			x.fingerprints = append(x.fingerprints, fingerprint)
			*slot = uint32(len(x.fingerprints))
		}
		if x.fingerprints[*slot-1] == fingerprint {
			return *slot
		}
	}
}

// valueSet holds the values that a second pass counts.
type valueSet struct {
	prefixes []uint64 // ascending
	dropped  uint8
	first    [1 << 12 / 64]uint64 // a bitmap of the first 12 bits of the prefixes, which rules out most values
}

func newValueSet(fingerprints []uint64, dropped uint8) *valueSet {
	s := &valueSet{dropped: dropped}
	for _, f := range fingerprints {
		f = f >> dropped << dropped
		s.prefixes = append(s.prefixes, f)
		s.first[f>>58] |= 1 << (f >> 52 & 63)
	}
	slices.Sort(s.prefixes)
	return s
}

// appendNumbers appends the position plus 1 of each fingerprint that is in the set.
func (s *valueSet) appendNumbers(dst []uint32, fingerprints []uint64) []uint32 {
	for i, f := range fingerprints {
		if s.mayHave(f) && s.has(f) {
			dst = append(dst, uint32(i+1))
		}
	}
	return dst
}

// mayHave rules out most values that are not in the set, without a search.
func (s *valueSet) mayHave(f uint64) bool {
	f &= ^uint64(0) << s.dropped
	return s.first[f>>58]>>(f>>52&63)&1 != 0
}

// has is false for a nil set.
func (s *valueSet) has(f uint64) (found bool) {
	if s != nil && s.mayHave(f) {
		_, found = slices.BinarySearch(s.prefixes, f>>s.dropped<<s.dropped)
	}
	return found
}
