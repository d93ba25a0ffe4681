package parquet

// maxDeferred bounds the memory of the chunks that wait for the rest of their family.
const maxDeferred = 16 << 20

// family holds chunks of several row groups that are written together.
type family struct {
	buf    []byte
	chunks []*encoded // with offsets relative to buf
}

// Cluster makes the chunks of each family adjacent across row groups, which Parquet allows. familyOf
// returns a small number for a chunk of some bytes, or 0 to leave the chunk in its row group.
func (f *Writer) Cluster(familyOf func(leaf, size int) int) { f.familyOf = familyOf }

// place writes a chunk from the buffer of its group, or adds it to its family.
func (f *Writer) place(c *encoded, group []byte) {
	data, n := group[c.start:c.end], 0
	if f.familyOf != nil {
		n = f.familyOf(c.leaf, len(data))
	}
	if n == 0 {
		c.shift(f.off - int64(c.start))
		f.write(data)
		return
	}
	for len(f.families) < n {
		f.families = append(f.families, family{})
	}
	to := &f.families[n-1]
	c.shift(int64(len(to.buf) - c.start))
	to.buf, to.chunks = append(to.buf, data...), append(to.chunks, c)
	f.deferred += len(data)
}

func (f *Writer) writeFamilies() {
	for i, x := range f.families {
		for _, c := range x.chunks {
			c.shift(f.off)
		}
		f.write(x.buf)
		f.families[i] = family{buf: x.buf[:0]}
	}
	f.deferred = 0
}
