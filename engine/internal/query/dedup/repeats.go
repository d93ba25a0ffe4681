package dedup

import (
	"iter"
	"math/bits"
	"math/rand/v2"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// comparedTrace is a trace with the copies among its spans.
type comparedTrace struct {
	index     int
	spans     []placedSpan // by part, then by row
	isCopy    []bool       // by span: an earlier one has its key
	repeatsID bool         // false: no span is a copy
	table     spanTable

	changedIDs bool // see [spanBatch]
	continues  bool // the next visit has further spans of this trace, with other ids
}

func (t *comparedTrace) compare(index int, spans []placedSpan) {
	t.index, t.spans, t.repeatsID = index, spans, false
	t.isCopy = append(t.isCopy[:0], make([]bool, len(spans))...)
	for range t.table.repeats(spans, byID) {
		t.repeatsID = true
		break
	}
	if t.repeatsID {
		for _, again := range t.table.repeats(spans, byKey) {
			t.isCopy[again] = true
		}
	}
}

// hasPair reports whether a client and a server span may have the same id, as in Zipkin.
func (t *comparedTrace) hasPair() bool {
	if t.changedIDs || !t.repeatsID {
		return t.changedIDs
	}
	var calls []placedSpan
	for i, x := range t.spans {
		if kind := trace.SpanKind(x.kind); !t.isCopy[i] && (kind == trace.SpanKindClient || kind == trace.SpanKindServer) {
			calls = append(calls, x)
		}
	}
	for first, again := range t.table.repeats(calls, byID) {
		if calls[first].kind != calls[again].kind {
			return true
		}
	}
	return false
}

// keyMask selects the bits of kind and content that are compared along with the id.
type keyMask uint64

const (
	byID        keyMask = 0
	byIDAndKind keyMask = 1<<32 - 1
	byKey       keyMask = 1<<64 - 1
)

func (m keyMask) of(x *placedSpan) uint64 {
	return (uint64(x.content)<<32 | uint64(uint32(x.kind))) & uint64(m)
}

// spanTable is a hash table for the spans of one trace at a time. For most traces it stays in the processor's first
// cache, unlike a table of all spans.
type spanTable struct {
	slots []uint32 // position of a span plus 1
}

// tableSeeds keep senders from choosing ids that collide.
var tableSeeds = [2]uint64{rand.Uint64(), rand.Uint64()}

// repeats yields two positions for each span that equals an earlier one: that of the first such span, and its own.
func (t *spanTable) repeats(spans []placedSpan, by keyMask) iter.Seq2[int, int] {
	return func(yield func(first, again int) bool) {
		if len(spans) < 2 {
			return
		}
		size := bits.Len(uint(len(spans))) + 2
		t.slots = append(t.slots[:0], make([]uint32, 1<<size)...)
		slots := t.slots
		for i := range spans {
			id, rest := spans[i].id, by.of(&spans[i])
			hi, lo := bits.Mul64(id^tableSeeds[0], rest^tableSeeds[1])
			at := int((hi ^ lo) * 0x9E3779B97F4A7C15 >> (64 - size))
			for slots[at] != 0 && (spans[slots[at]-1].id != id || by.of(&spans[slots[at]-1]) != rest) {
				at = (at + 1) & (len(slots) - 1)
			}
			if slots[at] == 0 {
				slots[at] = uint32(i + 1)
			} else if !yield(int(slots[at]-1), i) {
				return
			}
		}
	}
}
