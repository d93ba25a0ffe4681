package block

import (
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// read decodes the pages of a column that have a row in within (nil for all) and
// passes them to use. The column is valid until use returns.
func (s *segment) read(ctx context.Context, n int, within columnar.Bitmap, use func(*rawColumn) error) error {
	return s.readPrefetched(ctx, n, within, nil, use)
}

// readPrefetched is read with some of the bytes in memory. If the column cannot be read
// and the request tolerates that, the column has no values.
func (s *segment) readPrefetched(
	ctx context.Context, n int, within columnar.Bitmap, fetched *byteRanges, use func(*rawColumn) error,
) error {
	err := s.readPages(ctx, n, within, fetched, use)
	if err == nil {
		return nil
	}
	if err := s.loseRows(ctx, 0, s.info.Rows, err); err != nil {
		return err
	}
	none := rawColumn{rows: s.info.Rows, leaf: s.leaf(n), v: new(parquet.Values), sparse: true, partial: true, lost: true}
	return use(&none)
}

// readPages is readPrefetched that returns all damage as an error.
func (s *segment) readPages(
	ctx context.Context, n int, within columnar.Bitmap, fetched *byteRanges, use func(*rawColumn) error,
) error {
	l, err := s.index(n)
	if err != nil {
		return err
	}
	sc, err := s.b.cache.getScratch()
	if err != nil {
		return err
	}
	defer s.b.cache.putScratch(sc)
	ch, leaf := s.chunk(n), s.leaf(n)
	r := rawColumn{rows: s.info.Rows, leaf: leaf, v: &sc.vals}
	requested := countPages(l.pages, within)
	r.partial = requested < len(l.pages) || (within != nil && leaf.List == "" && narrow(within, l.pages))
	r.sparse = r.partial || leaf.List != "" || leaf.Optional && ch.Nulls > 0
	if requested == 0 {
		return use(&r)
	}
	read := pageRead{s: s, sc: sc, n: n, ch: ch, pages: l.pages, within: within, r: &r, data: fetched}
	return read.run(ctx, use)
}

// pageRead is one read of some pages of a column chunk.
type pageRead struct {
	s      *segment
	sc     *scratch
	n      int
	ch     *parquet.ChunkInfo
	pages  []parquet.PageInfo
	within columnar.Bitmap
	r      *rawColumn

	data *byteRanges // stored bytes; may be nil at first
}

// run fetches what is missing, decodes the pages and passes the values to use.
func (read *pageRead) run(ctx context.Context, use func(*rawColumn) error) (err error) {
	s, n, ch, r := read.s, read.n, read.ch, read.r
	if ch.HasDict() {
		r.dict, _ = cachedDict.of(s, n).get()
	}
	runs := s.appendRuns(make([]rangecache.Range, 0, 1), read.pages, read.within)
	lacksDict := ch.HasDict() && r.dict == nil
	if lacksDict && read.data == nil && len(runs) > 0 && runs[0].Start == ch.Data {
		runs[0].Start = ch.Start // read dictionary and pages at once
	}
	if !read.data.hasAll(runs) {
		read.data, err = s.fetchRuns(ctx, read.sc, n, runs)
		if err != nil {
			return err
		}
		defer read.data.release()
	}
	if lacksDict {
		r.dict, err = s.readDict(ctx, n, read.data)
		if err != nil {
			return err
		}
	}
	if err := read.decode(ctx); err != nil {
		return err
	}
	return use(r)
}

// body returns page i decompressed. It is valid until the next call.
func (read *pageRead) body(i int) (*parquet.Body, error) {
	info := read.pages[i]
	return read.sc.dec.BorrowBody(read.ch, info, read.data.bytes(info.At, info.At+int64(info.Size)))
}

// decode decodes the pages with a requested row. If pages are missing, it also lists the rows of columns without nulls.
func (read *pageRead) decode(ctx context.Context) error {
	s, sc, r, n, ch, pages, within := read.s, read.sc, read.r, read.n, read.ch, read.pages, read.within
	entries := 0
	if r.dict != nil {
		entries = r.dict.Len()
	} else if ch.HasDict() {
		entries = math.MaxInt32 // see replaceCodes
	}
	if !r.partial {
		r.v.Grow(r.leaf, ch)
	}
	var failed error
	for i := range pages {
		p := &pages[i]
		if within != nil && !overlaps(within, p) {
			continue
		}
		before := r.v.Mark()
		b, err := read.body(i)
		switch {
		case err != nil:
		case r.partial && r.leaf.List == "":
			err = sc.dec.DecodeSelected(r.v, r.leaf, ch, *p, b, entries, within)
		default:
			err = sc.dec.Decode(r.v, r.leaf, ch, *p, b, entries)
		}
		if err != nil {
			from, to := s.affectedRows(ctx, n, p)
			err = s.loseRows(ctx, from, to, s.b.wrapError(s.location(n), err))
			if err != nil && failed == nil {
				failed = err // find all damaged pages at once
			}
			r.losePage(before, p.First)
			if within == nil { // the values of the other pages need their rows now
				within = columnar.NewBitmap(s.info.Rows)
				within.Fill(s.info.Rows)
			}
		}
	}
	return failed
}

// affectedRows returns the rows that a damaged page concerns. Values that are derived from
// whole traces concern all rows of these traces.
func (s *segment) affectedRows(ctx context.Context, n int, p *parquet.PageInfo) (from, to int) {
	from, to = p.First, p.First+p.Rows
	if n != ColSpanID && (!isDerived(n) || n == ColParentID || n == ColStartOffset) {
		return from, to
	}
	t, err := s.Traces(ctx)
	if err != nil {
		return 0, s.info.Rows
	}
	first, found := slices.BinarySearch(t.Offsets, uint32(from))
	if !found {
		first--
	}
	last, _ := slices.BinarySearch(t.Offsets, uint32(to))
	return int(t.Offsets[first]), int(t.Offsets[last])
}

// countPages returns the number of pages with a row in within, nil for all.
func countPages(pages []parquet.PageInfo, within columnar.Bitmap) (n int) {
	for i := range pages {
		if within == nil || overlaps(within, &pages[i]) {
			n++
		}
	}
	return n
}

// narrow reports whether the requested rows of the pages are few or close together.
func narrow(within columnar.Bitmap, pages []parquet.PageInfo) bool {
	rows, decoded := 0, 0
	for i := range pages {
		if p := &pages[i]; overlaps(within, p) {
			from, to := window(within, p)
			rows, decoded = rows+p.Rows, decoded+to-from
		}
	}
	return 4*decoded < 3*rows || 8*within.Count() < rows
}

// window returns the rows of a page from the first to the last one in within.
func window(within columnar.Bitmap, p *parquet.PageInfo) (from, to int) {
	from, to = p.First, p.First+p.Rows
	if r, ok := within.Next(uint32(from)); ok {
		from = min(int(r), to)
	}
	for to > from && to&63 != 0 && !within.Has(uint32(to-1)) {
		to--
	}
	for to-64 >= from && within[(to-1)>>6] == 0 {
		to -= 64
	}
	for to > from && !within.Has(uint32(to-1)) {
		to--
	}
	return from, to
}

func overlaps(within columnar.Bitmap, p *parquet.PageInfo) bool {
	return within.AnyIn(uint32(p.First), uint32(p.First+p.Rows))
}
