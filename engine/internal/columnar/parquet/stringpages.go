package parquet

import "fmt"

// Size limits for strings. A page ends after PageBytes, because reading one trace
// decompresses a page of each column. A dictionary larger than maxDict is not
// written, because readers hold it in memory completely.
const (
	PageBytes = 128 << 10
	maxDict   = 16 << 20
)

// Values of longValue bytes or more on average get larger pages. Text that they share, such as a system prompt, is
// stored once in each page.
const (
	longValue     = 512
	longPageBytes = window - window/16 // leaves room for the levels
)

// dictBytes returns the size of the used entries.
func (e *Encoder) dictBytes(d *Dict) (n int) {
	for _, k := range e.order {
		n += len(d.Entry(int(k)))
	}
	return n
}

// cutBytes returns the end of a page of strings that starts at from, at most to.
func cutBytes(d *Dict, codes []uint32, from, to, limit int) int {
	n := 0
	for i, k := range codes[from:to] {
		if n += len(d.Entry(int(k-1))) + 4; n > limit && i > 0 {
			return from + i
		}
	}
	return to
}

// plainPageBytes returns the size at which the pages of so many strings end, or 0 if they get a dictionary. Call
// [Encoder.used] before.
func (e *Encoder) plainPageBytes(leaf *Leaf, c *Chunk, values int) (limit int, longText bool) {
	size := e.dictBytes(c.Dict)
	longText = size >= longValue*max(len(e.order), 1)
	// A dictionary is read whole, even for one value, so long values get one only if they repeat.
	rarelyRepeats := longText && size > window && 5*len(e.order) > 3*values
	switch {
	case !c.Plain && leaf.Hint != Plain && size <= maxDict && !rarelyRepeats:
		return 0, longText
	case longText && c.OnePage:
		return maxDict, true
	case longText:
		return longPageBytes, true
	}
	return PageBytes, false
}

// EncodePair is [Encoder.Encode] for the two fields of a list of strings, as the leaves number and number+1. Their
// pages end at the same rows. Released readers rely on that: they decode the pages of a trace in each field, and take
// different numbers of values for damage.
func (e *Encoder) EncodePair(g *Group, number int, leaves [2]*Leaf, chunks [2]Chunk) error {
	var limits [2]int
	for i, c := range chunks {
		if err := e.used(c.Dict, c.Codes); err != nil {
			return fmt.Errorf("encode column %s: %w", leaves[i].Name, err)
		}
		limits[i], _ = e.plainPageBytes(leaves[i], &c, len(c.Codes))
	}
	e.cut = func(from, to int) int {
		for i, limit := range limits {
			if limit > 0 {
				to = cutBytes(chunks[i].Dict, chunks[i].Codes, from, to, limit)
			}
		}
		return to
	}
	defer func() { e.cut = nil }()
	for i, c := range chunks {
		if err := e.Encode(g, number+i, leaves[i], c); err != nil {
			return err
		}
	}
	return nil
}
