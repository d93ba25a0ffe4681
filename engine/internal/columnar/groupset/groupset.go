// Package groupset holds resources or scopes, with each attribute that they share stored about once.
//
// Short-lived processes send a resource for each request: kilobytes of attributes that differ in one ID. So a group is
// kept as the numbers of its parts, the fields of its message. Joining the parts gives the bytes that were received.
package groupset

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Set builds a [List]. It numbers groups from 0, in the order of their arrival, and copies their bytes. The zero value
// is empty. It is not safe for concurrent use.
type Set struct {
	parts       parquet.Interner
	uses        []partUse // by part
	codes, ends []uint32  // see List
	bytes       int
	envelope    uint32 // part of the last group

	// Parts are numbered as they arrive. So if a group added any part, it added its highest one, and Add finds the group
	// through that part without another hash table. Groups that only combine known parts are found by all their codes.
	others       parquet.Interner
	otherNumbers []uint32

	recent   *[recentParts]recentPart // by hash; nil unless Append has added that many parts
	key, raw []byte
}

type partUse struct {
	first uint32 // the group that added the part
	next  uint32 // the field that is expected to follow it, plus 1
}

// List returns the groups so far. The list stays valid while the set grows or is reset, but not after Take.
func (s *Set) List() List {
	parts := parquet.Dict{Arena: slices.Clip(s.parts.Arena), Offsets: slices.Clip(s.parts.Offsets)}
	return List{parts, slices.Clip(s.codes), slices.Clip(s.ends), s.bytes}
}

// Bytes is [List.Bytes].
func (s *Set) Bytes() int { return s.bytes }

// Append adds a group without looking for an equal one. Do not mix it with Add, which would not find all such groups.
func (s *Set) Append(g *trace.Group) {
	if len(s.uses) >= recentParts && s.recent == nil {
		s.recent = new([recentParts]recentPart)
	}
	s.append(g)
}

func (s *Set) append(g *trace.Group) {
	s.key = appendEnvelope(s.key[:0], g)
	if len(s.ends) > 0 && bytes.Equal(s.key, s.parts.Entry(int(s.envelope))) {
		s.codes = append(s.codes, s.envelope)
	} else {
		s.envelope = s.appendPart(s.key)
	}
	for last, rest := s.envelope, g.Raw; len(rest) > 0; {
		next := s.uses[last].next
		if next != 0 { // spares parsing and hashing most fields
			if part := s.parts.Entry(int(next - 1)); bytes.HasPrefix(rest, part) {
				s.codes, last, rest = append(s.codes, next-1), next-1, rest[len(part):]
				continue
			}
		}
		_, _, size := protowire.ConsumeField(rest)
		if size < 0 {
			s.appendPart(rest)
			break
		}
		part := s.appendPart(rest[:size])
		if next != 0 && s.uses[part].next == 0 { // a new ID is followed by what followed the last one
			s.uses[part].next = s.uses[next-1].next
		}
		s.uses[last].next = part + 1
		last, rest = part, rest[size:]
	}
	s.ends, s.bytes = append(s.ends, uint32(len(s.codes))), s.bytes+len(g.Raw)+len(g.SchemaURL)+len(g.Unknown)
}

func (s *Set) appendPart(b []byte) uint32 {
	part := s.codeOf(b) - 1
	if int(part) == len(s.uses) {
		s.uses = append(s.uses, partUse{first: uint32(len(s.ends))})
	}
	s.codes = append(s.codes, part)
	return part
}

// recentParts is the size of a table of parts that fits into the processor's cache.
const recentParts = 1 << 13

type recentPart struct{ hash, code uint32 }

// codeOf returns the number of a part plus 1, and adds the part unless it finds it.
//
// The short parts of a large list are mostly IDs. Looking for each among all earlier ones would wait for memory, and
// find nothing. So Append looks only among recent ones then, and stores a rare short part more than once.
func (s *Set) codeOf(b []byte) uint32 {
	if s.recent == nil || len(b) >= longPart {
		return s.parts.Code(b)
	}
	hash := maphash.Bytes(seed, b)
	p, high := &s.recent[hash%recentParts], uint32(hash>>32)
	if p.hash != high || p.code == 0 || !bytes.Equal(b, s.parts.Entry(int(p.code-1))) {
		*p = recentPart{high, s.parts.Add(b)}
	}
	return p.code
}

// Add returns the number of a group, and adds it if it is new. Equal bytes have equal numbers.
func (s *Set) Add(g *trace.Group) (number uint32, isNew bool) {
	groups, start, parts, size := len(s.ends), len(s.codes), len(s.uses), s.bytes
	s.append(g)
	if len(s.uses) > parts {
		return uint32(groups), true
	}
	codes, all := s.codes[start:], List{codes: s.codes, ends: s.ends}
	number = s.uses[slices.Max(codes)].first
	if !slices.Equal(codes, all.codesOf(int(number))) {
		s.key = s.key[:0]
		for _, code := range codes {
			s.key = binary.AppendUvarint(s.key, uint64(code))
		}
		other := int(s.others.Code(s.key))
		if other > len(s.otherNumbers) {
			s.otherNumbers = append(s.otherNumbers, uint32(groups))
			return uint32(groups), true
		}
		number = s.otherNumbers[other-1]
	}
	s.ends, s.codes, s.bytes = s.ends[:groups], s.codes[:start], size
	return number, false
}

// AddFrom is Add for group i of a list.
func (s *Set) AddFrom(l *List, i int) uint32 {
	g := l.Envelope(i)
	s.raw = l.AppendRaw(s.raw[:0], i)
	g.Raw = s.raw
	number, _ := s.Add(&g)
	return number
}

// Reset empties the set. Readers may keep its lists.
func (s *Set) Reset() {
	s.parts.Dict, s.codes, s.ends = parquet.Dict{}, nil, nil
	s.empty()
}

// Take returns a copy of the groups without spare memory, and empties the set. The set reuses its memory, so earlier
// lists become invalid.
func (s *Set) Take() List {
	defer s.empty()
	parts := parquet.Dict{Arena: slices.Clone(s.parts.Arena), Offsets: slices.Clone(s.parts.Offsets)}
	return List{parts, slices.Clone(s.codes), slices.Clone(s.ends), s.bytes}
}

func (s *Set) empty() {
	s.parts.Reset()
	*s = Set{parts: s.parts, uses: s.uses[:0], codes: s.codes[:0], ends: s.ends[:0]}
}
