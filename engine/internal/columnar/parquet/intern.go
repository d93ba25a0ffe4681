package parquet

import (
	"hash/maphash"
)

// Interner assigns codes to distinct byte strings, from 1 in order of arrival.
// Codes and entries do not change until Reset, so readers may use a copy of Dict
// while strings are added. The zero value is ready to use. It is not safe for
// concurrent use.
type Interner struct {
	Dict
	slots []uint64 // hash<<32 | code, 0 = free; the hash also gives the position, so that growing reads no string
}

// internSeed is random, so that senders cannot choose strings that collide.
var internSeed = maphash.MakeSeed()

func tagOf(v []byte) uint64 { return maphash.Bytes(internSeed, v) >> 32 }

// Code returns the code of v, adding v if it is new.
func (t *Interner) Code(v []byte) uint32 {
	if len(t.Offsets) >= len(t.slots)/2 {
		t.grow()
	}
	tag, mask := tagOf(v), uint64(len(t.slots)-1)
	at := tag & mask
	for {
		s := t.slots[at]
		if s == 0 {
			t.Append(v)
			code := uint32(t.Len())
			t.slots[at] = tag<<32 | uint64(code)
			return code
		}
		if s>>32 == tag && string(t.Entry(int(uint32(s))-1)) == string(v) {
			return uint32(s)
		}
		at = (at + 1) & mask
	}
}

// Add appends v without checking for duplicates. Code and Find do not find it, so Code may add it again.
func (t *Interner) Add(v []byte) uint32 {
	t.Append(v)
	return uint32(t.Len())
}

func (t *Interner) grow() {
	n := max(2*len(t.slots), 64)
	for n/2 <= len(t.Offsets) {
		n *= 2
	}
	old, mask := t.slots, uint64(n-1)
	t.slots = make([]uint64, n)
	for _, s := range old {
		if s == 0 {
			continue
		}
		at := s >> 32 & mask
		for t.slots[at] != 0 {
			at = (at + 1) & mask
		}
		t.slots[at] = s
	}
}

// Reset empties the interner and keeps its memory, except for a large table that was hardly used. It invalidates all
// copies of Dict.
//
// A merge passes all columns through one interner. Each of hundreds of small ones would otherwise clear the table of
// the largest, and spread its few values over more of it than the processor caches.
func (t *Interner) Reset() {
	const largeTable, leastUse = 8 << 10, 64
	if len(t.slots) > largeTable && len(t.slots) > leastUse*t.Len() {
		t.slots = nil
	}
	t.Dict.Reset()
	clear(t.slots)
}
