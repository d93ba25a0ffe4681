package parquet

import (
	"slices"

	"github.com/parquet-go/parquet-go/format"
)

// maxNesting bounds the depth of a nested schema, and so its levels.
const maxNesting = 32

// NestedFile is the metadata of a file with lists at any depth. Of its Leaves only the names are set.
type NestedFile struct {
	*File
	Columns []NestedLeaf // parallel to Leaves
}

// NestedLeaf is a column of a NestedFile.
type NestedLeaf struct {
	Path []string
	Type format.Type
	// Defined is the definition level of a value that is not null.
	Defined uint8
	// Lists holds, for each list around the values, the least definition level at which it has an element. The
	// outermost list comes first.
	Lists []uint8
}

// IsText reports whether the values are byte arrays.
func (l *NestedLeaf) IsText() bool { return l.Type == format.ByteArray }

// ParseNested is ParseTail for a file with any schema.
func ParseNested(tail []byte, size int64) (_ *NestedFile, need int, err error) {
	f := new(NestedFile)
	f.File, need, err = parseTail(tail, size, func(nodes []format.SchemaElement) (leaves []Leaf, err error) {
		if len(nodes) == 0 || len(nodes) > maxLeaves {
			return nil, damaged("schema of %d nodes", len(nodes))
		}
		_, err = f.addChildren(nodes, NestedLeaf{})
		for _, c := range f.Columns {
			leaves = append(leaves, Leaf{Name: c.Path[len(c.Path)-1], Kind: Blob})
		}
		return leaves, err
	})
	if need > 0 || err != nil {
		return nil, need, err
	}
	return f, 0, nil
}

// addChildren adds the leaves below nodes[0], and returns the nodes after them.
func (f *NestedFile) addChildren(nodes []format.SchemaElement, parent NestedLeaf) (_ []format.SchemaElement, err error) {
	children := nodes[0].NumChildren.V
	for nodes = nodes[1:]; children > 0; children-- {
		if len(nodes) == 0 || len(parent.Path) == maxNesting {
			return nil, damaged("schema is cut off or too deep")
		}
		n, l := &nodes[0], parent
		l.Path, l.Type = append(slices.Clip(l.Path), n.Name), n.Type.V
		if n.RepetitionType.V != format.Required {
			l.Defined++
		}
		if n.RepetitionType.V == format.Repeated {
			l.Lists = append(slices.Clip(l.Lists), l.Defined)
		}
		if n.Type.Valid {
			f.Columns, nodes = append(f.Columns, l), nodes[1:]
		} else if nodes, err = f.addChildren(nodes, l); err != nil {
			return nil, err
		}
	}
	return nodes, nil
}

// allCoded reads the encoding statistics of a chunk.
func (r *compact) allCoded() bool {
	n, _ := r.list()
	all := n > 0
	for ; n > 0 && !r.bad; n-- {
		var fields [4]int64 // page type, encoding, count
		r.each(func(id int, typ byte) bool {
			if typ != tI32 || id < 1 || id >= len(fields) {
				return false
			}
			fields[id] = r.int()
			return true
		})
		all = all && (format.PageType(fields[1]) == format.DictionaryPage || isCoded(format.Encoding(fields[2])))
	}
	return all
}

func isCoded(e format.Encoding) bool {
	return e == format.RLEDictionary || e == format.PlainDictionary //nolint:staticcheck // files of other writers have it
}

// AllCoded reports whether the dictionary is known to have every value of the chunk.
func (c *ChunkInfo) AllCoded() bool { return c.allCoded && c.HasDict() }

// OffsetIndex returns the place of the list of pages in the file. It is empty if there is none.
func (c *ChunkInfo) OffsetIndex() (start, end int64) {
	return c.offsets.at, c.offsets.at + int64(c.offsets.n)
}
