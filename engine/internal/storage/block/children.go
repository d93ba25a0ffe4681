package block

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// Traces Drilldown looks at root spans, and asks for every attribute. The largest ones, such as statements and prompts,
// usually belong to other spans. So the footer marks the attribute columns in which no root has a value.

// childrenKey names that entry of the footer. It has a [leafSet] of each row group in hex, with commas between them.
const childrenKey = "ringctl.only_children"

// leafSet has bit n%8 of byte n/8 for column n. Missing bytes are 0.
type leafSet []byte

func (s leafSet) has(n int) bool { return n/8 < len(s) && s[n/8]>>(n%8)&1 != 0 }

func (s leafSet) with(n int) leafSet {
	s = append(s, make([]byte, max(n/8+1-len(s), 0))...)
	s[n/8] |= 1 << (n % 8)
	return s
}

// noteRoots keeps the roots of a stripe, given its column nested_parent, which has a value in each row.
func (s *stripe) noteRoots(parents *Column) {
	s.isRoot = sized(s.isRoot, s.rows)
	for row := range s.isRoot {
		s.isRoot[row] = parents.Ints[row] < 0
	}
}

// hasRootValue reports whether a root has a value in a chunk. isRoot has an entry for each of its rows.
func hasRootValue(c *parquet.Chunk, isRoot []bool) bool {
	if c.Rows != nil {
		return slices.ContainsFunc(c.Rows, func(row uint32) bool { return isRoot[row] })
	}
	for row, root := range isRoot {
		if root && (c.Codes == nil || c.Lens != nil || c.Codes[row] != 0) {
			return true
		}
	}
	return false
}

func childrenEntry(groups []leafSet) parquet.KeyValue {
	texts := make([]string, len(groups))
	for g, set := range groups {
		texts[g] = hex.EncodeToString(set)
	}
	return parquet.KeyValue{Key: childrenKey, Value: strings.Join(texts, ",")}
}

// onlyChildren returns the marked columns of each row group. Files of earlier releases mark none.
func onlyChildren(f *parquet.File) (groups []leafSet, err error) {
	groups = make([]leafSet, len(f.Groups))
	texts := strings.Split(f.Meta[childrenKey], ",")
	for g := range min(len(groups), len(texts)) {
		groups[g], err = hex.DecodeString(texts[g])
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %w", parquet.ErrDamaged, childrenKey, err)
		}
	}
	return groups, nil
}
