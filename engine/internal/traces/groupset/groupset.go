// Package groupset numbers distinct resources or scopes.
package groupset

import (
	"bytes"
	"hash/maphash"

	"github.com/ringctl/ringctl/engine/trace"
)

// Set numbers groups from 0, in the order of their arrival. Equal bytes have equal numbers. The zero value is empty. It
// is not safe for concurrent use.
type Set struct {
	List  []trace.Group // only grows, so readers may keep a part of it
	Bytes int           // of the groups in List

	numbers map[uint64]uint32 // by hash; a group whose hash is taken has the next free one
}

// seed is random, so that senders cannot choose groups that collide.
var seed = maphash.MakeSeed()

// Add returns the number of a group. If the group is new, the set refers to its bytes.
func (s *Set) Add(g *trace.Group) (number uint32, isNew bool) {
	hash := maphash.Bytes(seed, g.Raw) + 3*maphash.Bytes(seed, g.SchemaURL) + 5*maphash.Bytes(seed, g.Unknown)
	for ; ; hash++ {
		number, taken := s.numbers[hash]
		if !taken {
			break
		}
		if equal(&s.List[number], g) {
			return number, false
		}
	}
	if s.numbers == nil {
		s.numbers = map[uint64]uint32{}
	}
	number = uint32(len(s.List))
	s.numbers[hash], s.List = number, append(s.List, *g)
	s.Bytes += Size(g)
	return number, true
}

// AddCopy is Add for a group in a buffer that will be reused.
func (s *Set) AddCopy(g *trace.Group) uint32 {
	number, isNew := s.Add(g)
	if isNew {
		clone := func(b []byte) []byte { return append([]byte{}, b...) }
		s.List[number] = trace.Group{Raw: clone(g.Raw), SchemaURL: clone(g.SchemaURL), Unknown: clone(g.Unknown)}
	}
	return number
}

// Reset empties the set. Readers may keep the old list.
func (s *Set) Reset() {
	clear(s.numbers)
	s.List, s.Bytes = nil, 0
}

// Size returns the bytes of a group.
func Size(g *trace.Group) int { return len(g.Raw) + len(g.SchemaURL) + len(g.Unknown) }

func equal(a, b *trace.Group) bool {
	return bytes.Equal(a.Raw, b.Raw) && bytes.Equal(a.SchemaURL, b.SchemaURL) && bytes.Equal(a.Unknown, b.Unknown)
}
