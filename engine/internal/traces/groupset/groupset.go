// Package groupset numbers distinct resources or scopes.
package groupset

import (
	"bytes"
	"hash/maphash"
	"slices"

	"github.com/ringctl/ringctl/engine/trace"
)

// Set numbers groups from 0, in the order of their arrival. Equal bytes have equal numbers. The zero value is empty. It
// is not safe for concurrent use.
type Set struct {
	List  []trace.Group // only grows, so readers may keep a part of it
	Bytes int           // of the groups in List

	slots  []uint64 // open addressing: 32 bits of the hash, then the number plus 1; 0 is free
	copies []byte   // the chunk that AddCopy fills
}

// maxChunk bounds the chunks of copies, and so the memory that a set leaves unused.
const maxChunk = 256 << 10

// seed is random, so that senders cannot choose groups that collide.
var seed = maphash.MakeSeed()

// Add returns the number of a group. If the group is new, the set refers to its bytes.
func (s *Set) Add(g *trace.Group) (number uint32, isNew bool) {
	if 2*len(s.List) >= len(s.slots) {
		s.grow()
	}
	hash := maphash.Bytes(seed, g.Raw)
	if len(g.SchemaURL)+len(g.Unknown) > 0 {
		hash += 3*maphash.Bytes(seed, g.SchemaURL) + 5*maphash.Bytes(seed, g.Unknown)
	}
	tag, mask := hash>>32, uint64(len(s.slots)-1)
	at := tag & mask
	for ; s.slots[at] != 0; at = (at + 1) & mask {
		if number = uint32(s.slots[at]) - 1; s.slots[at]>>32 == tag && equal(&s.List[number], g) {
			return number, false
		}
	}
	if len(s.List) == cap(s.List) { // append would copy each group five times
		s.List = append(make([]trace.Group, 0, len(s.slots)/2), s.List...)
	}
	s.List, s.Bytes = append(s.List, *g), s.Bytes+Size(g)
	s.slots[at] = tag<<32 | uint64(len(s.List))
	return uint32(len(s.List) - 1), true
}

func (s *Set) grow() {
	old := s.slots
	s.slots = make([]uint64, max(2*len(old), 4))
	mask := uint64(len(s.slots) - 1)
	for _, slot := range old {
		if slot == 0 {
			continue
		}
		at := slot >> 32 & mask
		for s.slots[at] != 0 {
			at = (at + 1) & mask
		}
		s.slots[at] = slot
	}
}

// AddCopy is Add for a group in a buffer that will be reused.
func (s *Set) AddCopy(g *trace.Group) uint32 {
	number, isNew := s.Add(g)
	if isNew {
		s.List[number] = trace.Group{Raw: s.clone(g.Raw), SchemaURL: s.clone(g.SchemaURL), Unknown: s.clone(g.Unknown)}
	}
	return number
}

// clone copies b into a chunk, so that the collector has few objects to visit.
func (s *Set) clone(b []byte) []byte {
	if len(b) == 0 || len(b) > maxChunk/16 {
		return append([]byte{}, b...)
	}
	if len(b) > cap(s.copies)-len(s.copies) {
		s.copies = make([]byte, 0, min(s.Bytes, maxChunk))
	}
	s.copies = append(s.copies, b...)
	return slices.Clip(s.copies[len(s.copies)-len(b):])
}

// Reset empties the set. Readers may keep the old list.
func (s *Set) Reset() {
	clear(s.slots)
	*s = Set{slots: s.slots}
}

// Size returns the bytes of a group.
func Size(g *trace.Group) int { return len(g.Raw) + len(g.SchemaURL) + len(g.Unknown) }

func equal(a, b *trace.Group) bool {
	return bytes.Equal(a.Raw, b.Raw) && bytes.Equal(a.SchemaURL, b.SchemaURL) && bytes.Equal(a.Unknown, b.Unknown)
}
