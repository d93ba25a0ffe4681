package metrics

import (
	"math/bits"
	"slices"
)

// chunkValues is the capacity of all chunks of a tally but its first few.
const chunkValues = 1024

// partValues is about the most values that are combined at once. Smaller parts cost more to sort into than they save.
const partValues = 16 << 10

// settler combines the equal values of tallies. It reuses its memory.
type settler struct {
	sorted []tallied
	table  []tallied // open addressing; see combine
}

// newChunk returns an empty chunk for a tally that has some values pending, and gets more.
func newChunk(pending, more int) []tallied {
	if pending+more < chunkValues {
		return make([]tallied, 0, max(pending, more))
	}
	return make([]tallied, 0, chunkValues)
}

// freeAdded drops the values that are not settled.
func (t *Tally) freeAdded() {
	t.added = nil
	t.pending = 0
}

// settle moves the added values of a tally to its Fingerprints and Counts. It sorts all values into parts by their
// first bits, and combines those of each part in a table that fits into the processor's cache.
func (x *settler) settle(t *Tally) {
	if t.pending == 0 {
		return
	}
	total := t.pending + len(t.Fingerprints)
	partBits := bits.Len(uint(total / partValues))
	shift, mask := 64-partBits, ^uint64(0)<<t.Dropped
	ends := make([]int, 1<<partBits+1) // first the starts
	for _, chunk := range t.added {
		for _, v := range chunk {
			ends[v.fingerprint&mask>>shift+1]++
		}
	}
	for _, f := range t.Fingerprints {
		ends[f&mask>>shift+1]++
	}
	for i := range ends[1:] {
		ends[i+1] += ends[i]
	}
	all := slices.Grow(x.sorted[:0], total)[:total]
	for i, f := range t.Fingerprints {
		at := &ends[f&mask>>shift]
		all[*at] = tallied{f & mask, t.Counts[i]}
		*at++
	}
	for _, chunk := range t.added {
		for _, v := range chunk {
			at := &ends[v.fingerprint&mask>>shift]
			all[*at] = tallied{v.fingerprint & mask, v.count}
			*at++
		}
	}
	t.freeAdded()
	from, kept := 0, 0
	for _, end := range ends {
		kept += copy(all[kept:], x.combine(all[from:end]))
		from = end
	}
	t.Fingerprints, t.Counts = slices.Grow(t.Fingerprints[:0], kept)[:kept], slices.Grow(t.Counts[:0], kept)[:kept]
	for i, v := range all[:kept] {
		t.Fingerprints[i], t.Counts[i] = v.fingerprint, v.count
	}
	x.sorted = all
}

// combine returns the distinct values with their sums. The result is valid until the next call.
//
// Whether a value is new cannot be predicted, so no branch depends on that. The table holds each fingerprint XOR a
// random number, so that 0 marks a free slot.
func (x *settler) combine(values []tallied) []tallied {
	size := 1 << bits.Len(uint(len(values)+len(values)/2))
	x.table = append(x.table[:0], make([]tallied, size)...)
	table, secret := x.table, slotMultiplier
	for _, v := range values {
		key, i := v.fingerprint^secret, slotOf(v.fingerprint)&(size-1)
		for min(table[i].fingerprint, table[i].fingerprint^key) != 0 {
			i = (i + 1) & (size - 1)
		}
		table[i] = tallied{key, table[i].count + v.count}
	}
	n := 0
	for _, slot := range table {
		table[n] = tallied{slot.fingerprint ^ secret, slot.count}
		n += int(min(slot.fingerprint, 1))
	}
	return table[:n]
}
