package block

// cut divides the rows into row groups of about o.GroupRows rows or o.GroupBytes. A group ends with the trace
// that fills it. rowBytes has the average size of a row in each trace.
func (f *derivedColumns) cut(o *WriterOptions, rowBytes []int64) []int {
	cuts, end, bytes := []int{0}, 0, int64(0)
	for i := range f.traces {
		end = int(f.traces[i].row + f.traces[i].n)
		bytes += rowBytes[i] * int64(f.traces[i].n)
		if end-cuts[len(cuts)-1] >= o.GroupRows || bytes >= o.GroupBytes {
			cuts, bytes = append(cuts, end), 0
		}
	}
	switch last := len(cuts) - 1; {
	case cuts[last] == end:
	case last > 0 && end-cuts[last] < o.GroupRows/4 && bytes < o.GroupBytes/4:
		cuts[last] = end // a small remainder joins the previous group
	default:
		cuts = append(cuts, end)
	}
	return cuts
}

// sizeElement is the memory of a decoded element of a list.
const sizeElement = 8

// rowBytes returns the average size of a row in each trace of the output. Each value of a rare column becomes an
// element of both columns of the overflow list, so hundreds of numbers make that list as large as long text does.
func (w *Writer) rowBytes(c *Columns, rare []*AttrColumn) []int64 {
	out := make([]int64, len(w.derived.traces))
	var columns []*Column
	total := 0
	add := func(c *Column) {
		if size := c.size(); size > 0 {
			columns, total = append(columns, c), total+size
		}
	}
	for n := range c.Fixed {
		add(&c.Fixed[n])
	}
	for i := range c.Attrs {
		add(&c.Attrs[i].Column)
	}
	for _, a := range rare {
		total += 2 * sizeElement * a.rowCount()
	}
	if int64(total) < w.o.GroupBytes {
		return out // the number of rows decides
	}
	byRow := make([]int64, c.Rows)
	for _, column := range columns {
		column.addSizes(byRow, w.sorter.rowMap)
	}
	for _, a := range rare {
		for _, row := range a.Rows {
			if to := outputRow(w.sorter.rowMap, row); to != dropped {
				byRow[to] += 2 * sizeElement
			}
		}
	}
	for i := range out {
		t := &w.derived.traces[i]
		for _, size := range byRow[t.row : t.row+t.n] {
			out[i] += size
		}
		out[i] /= int64(t.n)
	}
	return out
}

// size returns the bytes of the distinct strings and of the lists of a column.
func (c *Column) size() (n int) {
	if c.Dict != nil {
		n = len(c.Dict.Arena)
	}
	if c.Lens != nil {
		n += sizeElement * c.Len()
	}
	return n
}

// addSizes divides the size of a column among its output rows.
func (c *Column) addSizes(byRow []int64, rowMap []uint32) {
	text := c.Dict != nil && len(c.Codes) > 0
	newest := uint32(0) // codes are given in the order of rows, so a higher one is a new value
	for i, from := 0, 0; from < c.Len(); i++ {
		row, n, size := uint32(i), 1, 0
		if c.Rows != nil {
			row = c.Rows[i]
		}
		if c.Lens != nil {
			n, size = int(c.Lens[i]), sizeElement*int(c.Lens[i])
		}
		for e := from; text && e < from+n; e++ {
			if code := c.Codes[e]; code > newest {
				newest, size = code, size+len(c.Dict.Entry(int(code-1)))
			}
		}
		if to := outputRow(rowMap, row); to != dropped {
			byRow[to] += int64(size)
		}
		from += n
	}
}

// rowBytes returns the average size of a row.
func (s *segment) rowBytes() int64 {
	size := int64(0)
	for n := range s.b.leaves {
		size += s.decodedBytes(n)
	}
	return size / int64(s.info.Rows)
}

// decodedBytes estimates the memory of all values of a column.
func (s *segment) decodedBytes(n int) int64 {
	c := s.chunk(n)
	if s.leaf(n).List != "" && (c.HasDict() || s.leaf(n).Kind.IsInt()) {
		return max(c.Uncompressed, sizeElement*(c.Values-c.Nulls))
	}
	return c.Uncompressed
}
