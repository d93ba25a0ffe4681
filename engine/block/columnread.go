package block

import (
	"bytes"
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
)

// form determines how stored values are converted for queries.
type form uint8

const (
	asIs         form = iota
	directForm        // small integers, returned as codes
	durationForm      // clamped to at least 0
	startForm         // start of the trace plus offset
	parentForm        // from the nested set or the stored id
	traceForm         // one entry per trace
)

// columnReader reads a stored column. It implements columnar.Column.
type columnReader struct {
	s    *segment
	n    int
	t    columnar.Type
	form form
}

// Type implements columnar.Column.
func (c *columnReader) Type() columnar.Type { return c.t }

// Stats implements columnar.Column.
func (c *columnReader) Stats() columnar.ColumnStats {
	ch, leaf := c.s.chunk(c.n), c.s.leaf(c.n)
	st := columnar.ColumnStats{Values: c.s.info.Rows - int(ch.Nulls), Bytes: ch.End - ch.Start}
	switch c.form {
	case asIs, durationForm, directForm:
		if ch.HasDict() {
			st.Distinct = int(ch.Distinct)
		}
		if low, high, ok := ch.Ints(leaf.Kind); ok && c.t.Elem() == columnar.Int {
			st.Min, st.Max, st.Bounded = low, high, true
			if c.form == durationForm {
				st.Min, st.Max = max(low, 0), max(high, 0)
			}
		}
	case startForm, parentForm:
		st.Values = c.s.info.Rows
		if c.form == startForm {
			st.Min, st.Max, st.Bounded = c.s.info.Start, c.s.info.End, true
		}
	case traceForm:
		if c.n == ColTraceStart || c.n == ColTraceDuration {
			st.Values = c.s.info.Traces
		}
	}
	return st
}

// Excludes implements columnar.Excluder.
func (c *columnReader) Excludes(ctx context.Context, value []byte) bool {
	return c.t.Elem() == columnar.String && c.s.excludes(ctx, c.n, value)
}

// Restrict implements columnar.PageBounds.
func (c *columnReader) Restrict(sel columnar.Bitmap, lo, hi int64) {
	if c.form != asIs && c.form != durationForm || c.t != columnar.Int {
		return
	}
	l, err := c.s.index(c.n)
	if err != nil {
		return
	}
	for _, p := range l.pages {
		low, high := p.Low, p.High
		if c.form == durationForm {
			low, high = max(low, 0), max(high, 0)
		}
		if !p.HasBounds || low <= hi && high >= lo {
			continue
		}
		for r := p.First; r < p.First+p.Rows; r++ {
			sel.Unset(uint32(r))
		}
	}
}

// Dict implements columnar.Column.
func (c *columnReader) Dict(ctx context.Context) (*columnar.Dict, error) {
	if c.form != asIs && !(c.form == traceForm && c.t == columnar.String) || !c.s.chunk(c.n).HasDict() {
		return nil, nil
	}
	d, err := c.s.dict(ctx, c.n)
	if err != nil {
		return nil, c.s.loseRows(ctx, 0, c.s.info.Rows, err)
	}
	return d, nil
}

// Read implements columnar.Column. The first read of a column decodes what is requested.
// Later reads cache its pages, or the values if they need most pages.
func (c *columnReader) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	dst.Reset()
	switch {
	case c.form == parentForm:
		return c.s.readParents(ctx, within, dst)
	case c.form == traceForm && c.t == columnar.Int:
		return c.s.readPerTrace(ctx, c.n, c.t, dst)
	}
	if starts := c.Batches(); starts != nil && within != nil {
		if c.s.isPlainText(c.n) && !inOneBatch(within, starts) {
			return c.readBatches(ctx, starts, within, dst)
		}
		_, err := c.read(ctx, within, dst) // too large for the cache
		return err
	}
	cache, pages := c.s.b.cache, c.s.pagesKey(c.n)
	key := pages
	key.leaf = c.n + cacheVectors
	if v, ok := cache.get(key).(*columnar.Vector); ok {
		share(v, dst)
		return nil
	}
	again := c.s.cachedPages(c.n) != nil || c.n == ColResource && cache.keepsPages(0) // nearly every query reads it
	again = again && !readplan.IsWide(ctx)
	if c.form == traceForm || again && c.s.shouldReadAll(c.n, within) {
		within = nil
	}
	whole, err := c.read(ctx, within, dst)
	if err != nil || !again || !whole {
		return err
	}
	if v, size := cloneVector(dst); cache.put(key, v, size) {
		cache.remove(pages)
	}
	return nil
}

// shouldReadAll reports whether to read the remaining pages of a column too, so
// that it can be cached.
func (s *segment) shouldReadAll(n int, within columnar.Bitmap) bool {
	c := s.chunk(n)
	l, err := s.index(n)
	if err != nil || within == nil || !s.b.cache.keepsPages(c.End-c.Data) {
		return false
	}
	if s.Ranges() != nil && !s.b.fetcher.Has(s.b.dataRange(c.Start, c.End)) {
		return false // not worth a request
	}
	hit := 0
	for i := range l.pages {
		if overlaps(within, &l.pages[i]) {
			hit++
		}
	}
	return 2*hit >= len(l.pages)
}

// read reads the column into dst. whole reports whether all pages were read.
func (c *columnReader) read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) (whole bool, err error) {
	switch c.form {
	case startForm:
		return c.s.readStart(ctx, within, dst)
	case traceForm:
		return true, c.s.readPerTrace(ctx, c.n, c.t, dst)
	case asIs, directForm, durationForm, parentForm: // below
	}
	err = c.s.read(ctx, c.n, within, func(r *rawColumn) error {
		whole = !r.partial
		switch {
		case c.form == directForm:
			return r.direct(dst)
		case c.form == durationForm:
			r.ints(dst)
			for i, v := range dst.Ints {
				dst.Ints[i] = max(v, 0)
			}
			return nil
		}
		r.vector(c.t, dst)
		return nil
	})
	return whole, err
}

// share makes dst refer to the slices of v.
func share(v, dst *columnar.Vector) {
	dst.Dict, dst.Codes, dst.Ints, dst.Floats = v.Dict, v.Codes, v.Ints, v.Floats
	dst.Arena, dst.Offsets, dst.Gap, dst.Rows, dst.Lists = v.Arena, v.Offsets, v.Gap, v.Rows, v.Lists
}

// cloneVector copies a vector and returns its size in bytes.
func cloneVector(v *columnar.Vector) (*columnar.Vector, int64) {
	out := &columnar.Vector{Dict: v.Dict, Codes: slices.Clone(v.Codes), Ints: slices.Clone(v.Ints), Floats: slices.Clone(v.Floats),
		Arena: bytes.Clone(v.Arena), Offsets: slices.Clone(v.Offsets), Gap: v.Gap, Rows: slices.Clone(v.Rows), Lists: slices.Clone(v.Lists)}
	return out, int64(4*(len(v.Codes)+len(v.Offsets)+len(v.Rows)+len(v.Lists)) + 8*(len(v.Ints)+len(v.Floats)) + len(v.Arena))
}

// dict returns the dictionary of a column, from the cache if possible.
func (s *segment) dict(ctx context.Context, n int) (*columnar.Dict, error) {
	key := s.key(n)
	if d, ok := s.b.cache.get(key).(*columnar.Dict); ok {
		return d, nil
	}
	return s.readDict(ctx, n, nil)
}

func (s *segment) readDict(ctx context.Context, n int, fetched *byteRanges) (*columnar.Dict, error) {
	ch := s.chunk(n)
	buf := fetched.bytes(ch.Start, ch.Data)
	if buf == nil {
		var err error
		if buf, err = s.fetchColumn(ctx, n, ch.Start, ch.Data, new([]byte)); err != nil {
			return nil, s.b.wrapError(s.location(n), err)
		}
	}
	return s.decodeDict(ctx, n, buf)
}

// decodeDict decodes the dictionary page in buf and caches it.
func (s *segment) decodeDict(ctx context.Context, n int, buf []byte) (*columnar.Dict, error) {
	sc, err := s.b.cache.getScratch()
	if err != nil {
		return nil, err
	}
	defer s.b.cache.putScratch(sc)
	ch, leaf := s.chunk(n), s.leaf(n)
	d := new(columnar.Dict)
	size := 0
	if leaf.Kind.IsInt() {
		ints, err := sc.dec.IntDict(leaf.Kind, ch, buf)
		if err != nil {
			return nil, s.b.wrapError(s.location(n), err)
		}
		size = 8 * len(ints)
		if leaf.Kind == parquet.Double {
			d.Floats = make([]float64, len(ints))
			for i, v := range ints {
				d.Floats[i] = parquet.Float(v)
			}
		} else {
			d.Ints = ints
		}
	} else {
		p, err := sc.dec.Dict(leaf.Kind, ch, buf)
		if err != nil {
			return nil, s.b.wrapError(s.location(n), err)
		}
		d.Arena, d.Offsets, d.Gap = p.Arena, p.Offsets, p.Gap
		d.Sorted = n == ColTraceID
		size = len(p.Arena) + 4*len(p.Offsets)
	}
	if s.keepsDict(ctx, n, size) {
		s.b.cache.put(s.key(n), d, int64(size))
	}
	return d, nil
}

// read decodes the pages of a column that have a row in within (nil for all) and
// passes them to use. The column is valid until use returns.
func (s *segment) read(ctx context.Context, n int, within columnar.Bitmap, use func(*rawColumn) error) error {
	return s.readPrefetched(ctx, n, within, nil, use)
}

// readPrefetched is read with some of the bytes in memory. If the column cannot be read
// and the request tolerates that, the column has no values.
func (s *segment) readPrefetched(ctx context.Context, n int, within columnar.Bitmap, fetched *byteRanges, use func(*rawColumn) error) error {
	err := s.readPages(ctx, n, within, fetched, use)
	if err == nil {
		return nil
	}
	if err := s.loseRows(ctx, 0, s.info.Rows, err); err != nil {
		return err
	}
	return use(&rawColumn{rows: s.info.Rows, leaf: s.leaf(n), v: new(parquet.Values), sparse: true, partial: true, lost: true})
}

func (s *segment) readPages(ctx context.Context, n int, within columnar.Bitmap, fetched *byteRanges, use func(*rawColumn) error) error {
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
	first, _, all := requestedPages(l.pages, within)
	r.partial = !all || (within != nil && leaf.List == "" && narrow(within, l.pages))
	r.sparse = r.partial || leaf.List != "" || leaf.Optional && ch.Nulls > 0
	if first < 0 {
		return use(&r)
	}
	var known []parquet.Body
	if fetched == nil {
		known = s.cachedPages(n)
	}
	missing, last := missingPages(l.pages, within, known)
	var from, to int64
	if missing >= 0 {
		from, to = l.pages[missing].At, l.pages[last].At+int64(l.pages[last].Size)
	}
	var d any
	if ch.HasDict() {
		if d = s.b.cache.get(s.key(n)); d == nil && missing == 0 && fetched == nil {
			from = ch.Start // read dictionary and pages at once
		}
	}
	buf := fetched.bytes(from, to)
	if buf == nil && missing >= 0 {
		if buf, err = s.fetchColumn(ctx, n, from, to, &sc.buf); err != nil {
			return s.b.wrapError(s.location(n), err)
		}
	}
	if ch.HasDict() {
		switch {
		case d != nil:
			r.dict, _ = d.(*columnar.Dict)
		case from == ch.Start && s.passesDict(ctx, n, &r):
			next := use
			use = func(r *rawColumn) error {
				if err := s.replaceCodes(sc, n, buf, r); err != nil {
					return err
				}
				return next(r)
			}
		case from == ch.Start:
			r.dict, err = s.decodeDict(ctx, n, buf)
		default:
			r.dict, err = s.readDict(ctx, n, fetched)
		}
		if err != nil {
			return err
		}
	}
	// Local and cached ranges are cheap to read again, so their pages are cached only on a repeated partial read. Whole
	// columns are cached as values.
	borrow := known == nil || !r.partial
	var keep []parquet.Body
	if missing >= 0 && fetched == nil && s.b.cache.keepsPages(to-from) && !readplan.IsWide(ctx) && !s.isLong(n) {
		keep = make([]parquet.Body, len(l.pages))
		copy(keep, known)
	}
	err = s.decode(ctx, sc, &r, n, l.pages, within, func(i int) (*parquet.Body, error) {
		p := &l.pages[i]
		if known != nil && known[i].Size() > 0 {
			return &known[i], nil
		}
		if keep == nil && r.partial && within != nil && sc.dec.LacksRows(leaf, ch, *p, buf[p.At-from:], within) {
			return nil, nil
		}
		if keep == nil || borrow {
			return sc.dec.BorrowBody(ch, *p, buf[p.At-from:])
		}
		var err error
		keep[i], err = sc.dec.Body(ch, *p, buf[p.At-from:])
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

// missingPages returns the first and last page with a row in within that is not known, -1 for none.
func missingPages(pages []parquet.PageInfo, within columnar.Bitmap, known []parquet.Body) (first, last int) {
	first = -1
	for i := range pages {
		if within != nil && !overlaps(within, &pages[i]) || known != nil && known[i].Size() > 0 {
			continue
		}
		if first < 0 {
			first = i
		}
		last = i
	}
	return first, last
}

func (s *segment) pagesKey(n int) cacheKey { return s.key(n + cachePages) }

// decode decodes the pages with a row in within and passes the values to use. If
// pages are missing, it also lists the rows of columns without nulls. body returns nil for a page in which no row
// of within has a value.
func (s *segment) decode(ctx context.Context, sc *scratch, r *rawColumn, n int, pages []parquet.PageInfo, within columnar.Bitmap, body func(i int) (*parquet.Body, error), use func(*rawColumn) error) error {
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

// requestedPages returns the first and last page with a row in within, -1 for none,
// and whether all pages have one.
func requestedPages(pages []parquet.PageInfo, within columnar.Bitmap) (first, last int, all bool) {
	if within == nil {
		return 0, len(pages) - 1, true
	}
	first, all = -1, true
	for i := range pages {
		if !overlaps(within, &pages[i]) {
			all = false
			continue
		}
		if first < 0 {
			first = i
		}
		last = i
	}
	return first, last, all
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
