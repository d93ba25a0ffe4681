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
func (t *Interner) Code(v []byte) uint32 { return t.code(v, tagOf(v)) }

func (t *Interner) code(v []byte, tag uint64) uint32 {
	if len(t.Offsets) >= len(t.slots)/2 {
		t.grow()
	}
	mask := uint64(len(t.slots) - 1)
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

// Lookup is a call of [Interner.Code] that [Prepare] makes faster.
type Lookup struct {
	In    *Interner
	Value []byte
	tag   uint32
	found uint32 // by the last stage of Prepare; storing it keeps the compiler from dropping the load
}

// Prepare loads what some lookups will read into the processor's cache.
//
// In a large or rarely used interner, a lookup waits for memory three times in a row: for its slot, for the offset of
// the entry, and for the text. Here each of these is a loop of independent loads, so that their waits overlap.
func Prepare(lookups []Lookup) {
	for i := range lookups {
		lookups[i].tag = uint32(tagOf(lookups[i].Value))
	}
	for i := range lookups {
		if l, slots := &lookups[i], lookups[i].In.slots; len(slots) > 0 {
			l.found = uint32(slots[l.tag&uint32(len(slots)-1)])
		}
	}
	for i := range lookups { // a free slot leads to the end, where the value will be added
		if l, offsets := &lookups[i], lookups[i].In.Offsets; len(offsets) > 0 {
			l.found = offsets[min(l.found-1, uint32(len(offsets)-1))]
		}
	}
	for i := range lookups {
		if l, arena := &lookups[i], lookups[i].In.Arena; len(arena) > 0 {
			l.found = uint32(arena[min(l.found, uint32(len(arena)-1))])
		}
	}
}

// Code is [Interner.Code] for a lookup that was prepared. The interner may have grown since.
func (l *Lookup) Code() uint32 { return l.In.code(l.Value, uint64(l.tag)) }

// Find returns the code of v, or 0.
func (t *Interner) Find(v []byte) uint32 {
	if len(t.slots) == 0 {
		return 0
	}
	tag, mask := tagOf(v), uint64(len(t.slots)-1)
	for at := tag & mask; t.slots[at] != 0; at = (at + 1) & mask {
		s := t.slots[at]
		if s>>32 == tag && string(t.Entry(int(uint32(s))-1)) == string(v) {
			return uint32(s)
		}
	}
	return 0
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
