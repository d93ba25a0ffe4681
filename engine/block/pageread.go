package block

import (
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/rangecache"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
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
	var known []parquet.Body
	if fetched == nil {
		known = s.cachedPages(n)
	}
	runs := s.appendRuns(make([]rangecache.Range, 0, 1), l.pages, within, known)
	if ch.HasDict() {
		r.dict, _ = s.b.cache.get(s.key(n)).(*columnar.Dict)
	}
	lacksDict, data := ch.HasDict() && r.dict == nil, fetched
	if lacksDict && fetched == nil && len(runs) > 0 && runs[0].Start == ch.Data {
		runs[0].Start = ch.Start // read dictionary and pages at once
	}
	if !fetched.hasAll(runs) {
		if data, err = s.fetchRuns(ctx, sc, n, runs); err != nil {
			return err
		}
		defer data.release()
	}
	switch stored := data.bytes(ch.Start, ch.Data); {
	case !lacksDict:
	case stored != nil && fetched == nil && s.passesDict(ctx, n, &r):
		next := use
		use = func(r *rawColumn) error {
			if err := s.replaceCodes(sc, n, stored, r); err != nil {
				return err
			}
			return next(r)
		}
	default:
		r.dict, err = s.readDict(ctx, n, data)
		if err != nil {
			return err
		}
	}
	// Local and cached ranges are cheap to read again, so their pages are cached only on a repeated partial read. Whole
	// columns are cached as values.
	borrow := known == nil || !r.partial
	var keep []parquet.Body
	if len(runs) > 0 && fetched == nil && s.b.cache.keepsPages(sizeOf(runs)) && !readplan.IsWide(ctx) && !s.isLong(n) {
		keep = make([]parquet.Body, len(l.pages))
		copy(keep, known)
	}
	err = s.decode(ctx, sc, &r, n, l.pages, within, func(i int) (*parquet.Body, error) {
		p := &l.pages[i]
		if known != nil && known[i].Size() > 0 {
			return &known[i], nil
		}
		page := data.bytes(p.At, p.At+int64(p.Size))
		if keep == nil && r.partial && within != nil && sc.dec.LacksRows(leaf, ch, *p, page, within) {
			return nil, nil
		}
		if keep == nil || borrow {
			return sc.dec.BorrowBody(ch, *p, page)
		}
		var err error
		keep[i], err = sc.dec.Body(ch, *p, page)
		return &keep[i], err
	}, use)
	if err == nil && keep != nil && !r.lost {
		s.cachePages(n, keep)
	}
	return err
}

// cachedPages returns the decompressed pages of a column in the cache, nil for none. Pages that were not read have no
// data.
func (s *segment) cachedPages(n int) []parquet.Body {
	bodies, _ := s.b.cache.get(s.pagesKey(n)).([]parquet.Body)
	return bodies
}

func (s *segment) cachePages(n int, bodies []parquet.Body) {
	size := 0
	for i := range bodies {
		size += bodies[i].Size() + 64
	}
	s.b.cache.remove(s.pagesKey(n))
	s.b.cache.put(s.pagesKey(n), bodies, int64(size))
}

func (s *segment) pagesKey(n int) cacheKey { return s.key(n + cachePages) }

// decode decodes the pages with a row in within and passes the values to use. If
// pages are missing, it also lists the rows of columns without nulls. body returns nil for a page in which no row
// of within has a value.
func (s *segment) decode(
	ctx context.Context, sc *scratch, r *rawColumn, n int, pages []parquet.PageInfo, within columnar.Bitmap,
	body func(i int) (*parquet.Body, error), use func(*rawColumn) error,
) error {
	ch, entries := s.chunk(n), 0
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
		b, err := body(i)
		switch {
		case err != nil || b == nil:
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
	if failed != nil {
		return failed
	}
	return use(r)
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
