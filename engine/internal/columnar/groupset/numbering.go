package groupset

import (
	"encoding/binary"
	"hash/maphash"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Numbering numbers groups like [Set.Add], but keeps only a hash of 128 bits for each. The chance that any two of ten
// million groups collide is below 1 in 10²⁴. The zero value is empty.
type Numbering struct {
	numbers map[[2]uint64]uint32
	key     []byte
}

// secondSeed makes the two halves of a hash independent.
var secondSeed = maphash.MakeSeed()

// Of returns the number of a group.
func (n *Numbering) Of(g *trace.Group) (number uint32, isNew bool) {
	n.key = binary.AppendUvarint(n.key[:0], uint64(len(g.Raw)))
	n.key = appendEnvelope(append(n.key, g.Raw...), g)
	hash := [2]uint64{maphash.Bytes(seed, n.key), maphash.Bytes(secondSeed, n.key)}
	if number, known := n.numbers[hash]; known {
		return number, false
	}
	if n.numbers == nil {
		n.numbers = map[[2]uint64]uint32{}
	}
	number = uint32(len(n.numbers))
	n.numbers[hash] = number
	return number, true
}
