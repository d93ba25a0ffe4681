package block

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// A column can have hundreds of megabytes: earlier builds ended row groups only at a number of rows, and a trace is
// never divided. Its pages end at a number of bytes, though. A large column is fetched and decoded a few pages at a
// time, and only the requested values are kept.

// isLong reports whether a column is read in batches.
func (s *segment) isLong(n int) bool {
	return s.decodedBytes(n) > columnar.LongBytes && (s.leaf(n).List != "" || s.isPlainText(n))
}

func (s *segment) isPlainText(n int) bool {
	return !s.chunk(n).HasDict() && !s.leaf(n).Kind.IsInt()
}

// batchStarts returns the rows at which the second and later batches start, or nil if the column is read at once.
func (s *segment) batchStarts(n int) []uint32 {
	if !s.isLong(n) {
		return nil
	}
	return s.divide(n)
}

// divide is batchStarts for a column of any size above 0.
func (s *segment) divide(n int) (starts []uint32) {
	index, err := s.index(n)
	if err != nil {
		return nil // reading the column reports it
	}
	pages := max(1, int(columnar.BatchBytes*int64(len(index.pages))/s.decodedBytes(n)))
	for i := pages; i < len(index.pages); i += pages {
		starts = append(starts, uint32(index.pages[i].First))
	}
	return starts
}

// Batches implements columnar.Batcher.
func (c *columnReader) Batches() []uint32 {
	if c.form != asIs {
		return nil
	}
	return c.s.batchStarts(c.n)
}

// inOneBatch reports whether all rows lie in the same batch.
func inOneBatch(rows columnar.Bitmap, starts []uint32) bool {
	first, _ := rows.Next(0)
	next, _ := slices.BinarySearch(starts, first+1)
	return next == len(starts) || !rows.AnyIn(starts[next], uint32(64*len(rows)))
}

// readBatches is Read for a column of plain text with batches.
func (c *columnReader) readBatches(
	ctx context.Context, starts []uint32, within columnar.Bitmap, dst *columnar.Vector,
) error {
	var x extractor
	for batch := range within.Split(starts) {
		if err := ctx.Err(); err != nil {
			return err
		}
		// No batch has all pages, so the values list their rows.
		err := c.s.read(ctx, c.n, batch, func(r *rawColumn) error {
			x.addTexts(r.v, c.t&columnar.Array != 0, batch)
			return nil
		})
		if err != nil {
			return err
		}
	}
	x.finish(c.t, dst)
	return nil
}

// addTexts adds the plain strings, or lists of them, of some rows.
func (x *extractor) addTexts(v *parquet.Values, lists bool, rows columnar.Bitmap) {
	end := 0
	for i, row := range v.Rows {
		from := end
		if end++; lists {
			end = from + int(v.Lens[i])
		}
		if !rows.Has(row) {
			continue
		}
		x.rows = append(x.rows, row)
		if lists {
			x.lists = append(x.lists, uint32(len(x.codes)))
		}
		for k := from; k < end; k++ {
			x.addText(v.Plain.Entry(k))
		}
	}
}
