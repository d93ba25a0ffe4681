package block

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// stripe is a range of output rows, divided into row groups. Columns are encoded
// one at a time, so that only one column is in memory as values.
type stripe struct {
	enc          *parquet.Encoder
	rows         int
	cuts         []int // row group g holds the rows [cuts[g], cuts[g+1])
	groups       []parquet.Group
	relativeRows []uint32
	isRoot       []bool    // by row
	onlyChildren []leafSet // by row group; see children.go
}

// begin starts a stripe whose row groups end at cuts.
func (s *stripe) begin(enc *parquet.Encoder, cuts []int) {
	s.enc, s.cuts, s.rows = enc, cuts, cuts[len(cuts)-1]
	s.onlyChildren = make([]leafSet, len(cuts)-1)
	for len(s.groups) < len(cuts)-1 {
		s.groups = append(s.groups, parquet.Group{})
	}
	for g := range len(cuts) - 1 {
		s.groups[g].Reset(cuts[g+1] - cuts[g])
	}
}

// put encodes one column into all row groups. Columns must come in ascending order.
func (s *stripe) put(number int, leaf *parquet.Leaf, c *Column) error {
	if number == ColNestedParent {
		s.noteRoots(c)
	}
	return s.eachChunk(leaf, c, func(g int, ch parquet.Chunk) error {
		if number >= FixedColumns && !hasRootValue(&ch, s.isRoot[s.cuts[g]:s.cuts[g+1]]) {
			s.onlyChildren[g] = s.onlyChildren[g].with(number)
		}
		return s.enc.Encode(&s.groups[g], number, leaf, ch)
	})
}

// putOverflow is put for both columns of the overflow list, which have the same rows and lengths.
func (s *stripe) putOverflow(w *parquet.Writer, key, value *Column) error {
	leaves, codes := [2]*parquet.Leaf{w.Leaf(ColOverflowKey), w.Leaf(ColOverflowValue)}, value.Codes
	return s.eachChunk(leaves[0], key, func(g int, keys parquet.Chunk) error {
		values := parquet.Chunk{Rows: keys.Rows, Lens: keys.Lens, Dict: value.Dict, Codes: codes[:len(keys.Codes)]}
		codes = codes[len(keys.Codes):]
		return s.enc.EncodePair(&s.groups[g], ColOverflowKey, leaves, [2]parquet.Chunk{keys, values})
	})
}

// eachChunk visits the part of a column in each row group. A chunk is valid during its visit.
func (s *stripe) eachChunk(leaf *parquet.Leaf, c *Column, visit func(g int, ch parquet.Chunk) error) error {
	lo, elem := 0, 0
	for g := range len(s.cuts) - 1 {
		from, to := s.cuts[g], s.cuts[g+1]
		ch := parquet.Chunk{Dict: c.Dict, Plain: c.Plain}
		a, b := from, to // entries
		if c.Rows != nil {
			n, _ := slices.BinarySearch(c.Rows[lo:], uint32(to))
			a, b = lo, lo+n
			ch.Rows = s.relative(c.Rows[a:b], uint32(from))
			lo = b
		}
		if c.Lens != nil {
			ch.Lens = c.Lens[a:b]
			a, b = elem, elem
			for _, n := range ch.Lens {
				b += int(n)
			}
			elem = b
		}
		if c.Ints != nil || leaf.Kind.IsInt() {
			ch.Ints = c.Ints[a:b]
		} else {
			ch.Codes = c.Codes[a:b]
		}
		if err := visit(g, ch); err != nil {
			return err
		}
	}
	return nil
}

// relative converts row numbers to offsets from the start of a row group.
func (s *stripe) relative(rows []uint32, from uint32) []uint32 {
	if from == 0 {
		return notNil(rows)
	}
	s.relativeRows = sized(s.relativeRows, len(rows))
	for i, r := range rows {
		s.relativeRows[i] = r - from
	}
	return notNil(s.relativeRows)
}
