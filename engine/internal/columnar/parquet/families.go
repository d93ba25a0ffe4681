package parquet

// maxDeferred bounds the bytes of the chunks that wait for the rest of their family.
const maxDeferred = 16 << 20

// family holds chunks of several row groups that are written together. Their offsets refer to Writer.deferred.
type family []*encoded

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
	c.shift(int64(f.putAside(&f.deferred, data) - c.start))
	f.families[n-1] = append(f.families[n-1], c)
}

func (f *Writer) writeFamilies() {
	for _, chunks := range f.families {
		for _, c := range chunks {
			at := c.start
			c.shift(f.off - int64(at))
			f.writeFrom(&f.deferred, at, c.end-c.start)
		}
	}
	f.families = nil
	f.deferred.reset()
}
