package groupset

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// List holds groups as sequences of parts. It is immutable, and the zero value is empty.
type List struct {
	parts parquet.Dict
	codes []uint32 // of each group: the part with its envelope, then those of its message
	ends  []uint32 // in codes, by group
	bytes int
}

// Of returns a list of some groups, in their order.
func Of(groups []trace.Group) List {
	var s Set
	for i := range groups {
		s.Append(&groups[i])
	}
	return s.List()
}

// Len returns the number of groups.
func (l *List) Len() int { return len(l.ends) }

// Bytes returns the bytes of the groups as they were received.
func (l *List) Bytes() int { return l.bytes }

// Memory returns the bytes that the list takes.
func (l *List) Memory() int {
	return cap(l.parts.Arena) + 4*(cap(l.parts.Offsets)+cap(l.codes)+cap(l.ends))
}

func (l *List) codesOf(i int) []uint32 {
	if i == 0 {
		return l.codes[:l.ends[0]]
	}
	return l.codes[l.ends[i-1]:l.ends[i]]
}

// Parts returns the numbers of the parts of a group's message, in their order. They are read-only.
func (l *List) Parts(i int) []uint32 { return l.codesOf(i)[1:] }

// Part returns one field of a message with its tag, or the rest of a malformed message.
func (l *List) Part(number uint32) []byte { return slices.Clip(l.parts.Entry(int(number))) }

// An envelope is a zero, which no field starts with, the length of the schema URL, that URL and the unknown fields.
func appendEnvelope(b []byte, g *trace.Group) []byte {
	b = binary.AppendUvarint(append(b, 0), uint64(len(g.SchemaURL)))
	return append(append(b, g.SchemaURL...), g.Unknown...)
}

// Envelope returns a group without its message.
func (l *List) Envelope(i int) trace.Group {
	b := l.Part(l.codesOf(i)[0])[1:]
	n, size := binary.Uvarint(b)
	return trace.Group{SchemaURL: b[size:][:n:n], Unknown: b[size:][n:]}
}

// Size returns the bytes of a group as it was received.
func (l *List) Size(i int) int {
	g := l.Envelope(i)
	size := len(g.SchemaURL) + len(g.Unknown)
	for _, part := range l.Parts(i) {
		size += len(l.Part(part))
	}
	return size
}

// AppendRaw appends the message of a group.
func (l *List) AppendRaw(b []byte, i int) []byte {
	for _, part := range l.Parts(i) {
		b = append(b, l.Part(part)...)
	}
	return b
}

// Group returns a group as it was received. It allocates the message.
func (l *List) Group(i int) trace.Group {
	g := l.Envelope(i)
	g.Raw = l.AppendRaw(make([]byte, 0, l.Size(i)), i)
	return g
}

// Groups returns all groups as they were received.
func (l *List) Groups() []trace.Group {
	out := make([]trace.Group, l.Len())
	for i := range out {
		out[i] = l.Group(i)
	}
	return out
}

// longPart is the size from which Concat looks for a part in other lists, although its own has it only once. Shorter
// ones are mostly IDs, and looking for these would take most of its time.
const longPart = 128

// seed is random, so that senders cannot choose parts that collide.
var seed = maphash.MakeSeed()

// Concat returns the groups of several lists as one. It has no spare memory, and shares none with them.
func Concat(lists ...List) (out List) {
	type sharedPart struct {
		bytes  []byte
		number uint32
	}
	shared, numbers := map[uint64]sharedPart{}, make([][]uint32, len(lists))
	var parts, arena, codes, groups int
	for i := range lists {
		l := &lists[i]
		numbers[i] = make([]uint32, l.parts.Len()) // at first, how often each part is used
		for _, part := range l.codes {
			numbers[i][part]++
		}
		for part, uses := range numbers[i] {
			b := l.Part(uint32(part))
			if uses > 1 || len(b) >= longPart {
				hash := maphash.Bytes(seed, b)
				if known, ok := shared[hash]; ok && bytes.Equal(known.bytes, b) {
					numbers[i][part] = known.number
					continue
				}
				shared[hash] = sharedPart{b, uint32(parts)}
			}
			numbers[i][part] = uint32(parts)
			parts, arena = parts+1, arena+len(b)
		}
		codes, groups = codes+len(l.codes), groups+l.Len()
	}
	out.parts = parquet.Dict{Arena: make([]byte, 0, arena), Offsets: make([]uint32, 0, parts+1)}
	out.codes, out.ends = make([]uint32, 0, codes), make([]uint32, 0, groups)
	for i := range lists {
		out.add(&lists[i], numbers[i])
	}
	return out
}

// add appends the groups of a list, whose parts get new numbers. Those that l lacks are numbered in their order.
func (l *List) add(from *List, numbers []uint32) {
	for part, number := range numbers {
		if int(number) == l.parts.Len() {
			l.parts.Append(from.Part(uint32(part)))
		}
	}
	for _, end := range from.ends {
		l.ends = append(l.ends, uint32(len(l.codes))+end)
	}
	for _, part := range from.codes {
		l.codes = append(l.codes, numbers[part])
	}
	l.bytes += from.bytes
}
