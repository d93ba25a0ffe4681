package block

import (
	"context"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
)

// A row group ends at a number of rows, so a column of long text can have hundreds of megabytes. Its pages end at a
// number of bytes, though. Such a column is fetched and decoded a few pages at a time, and only the requested values
// are kept.

// batchStarts returns the rows at which the second and later batches start, or nil if the column is read at once.
func (s *segment) batchStarts(n int) (starts []uint32) {
	if s.chunk(n).HasDict() || s.leaf(n).Kind.IsInt() {
		return nil
	}
	index, err := s.index(n)
	if err != nil {
		return nil // reading the column reports it
	}
	batch, total := 0, 0
	for _, p := range index.pages {
		if batch >= columnar.BatchBytes {
			starts, batch = append(starts, uint32(p.First)), 0
		}
		size := max(p.Size, parquet.PageBytes) // the index has only the compressed size
		batch, total = batch+size, total+size
	}
	if total <= columnar.LongBytes {
		return nil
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

// readBatches is Read for a column with batches.
func (c *columnReader) readBatches(
	ctx context.Context, starts []uint32, within columnar.Bitmap, dst *columnar.Vector,
) error {
	x := extractor{offsets: []uint32{0}}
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
			x.lists = append(x.lists, uint32(len(x.offsets)-1))
		}
		for k := from; k < end; k++ {
			x.arena = append(x.arena, v.Plain.Entry(k)...)
			x.offsets = append(x.offsets, uint32(len(x.arena)))
		}
	}
}
