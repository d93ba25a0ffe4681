package block

import (
	"bytes"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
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
	st.OnlyChildren = c.s.onlyChildren.has(c.n)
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
// A later one caches the values if it needs most pages.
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
	values := cachedVector.of(c.s, c.n)
	if v, ok := values.get(); ok {
		share(v, dst)
		return nil
	}
	again := !readplan.IsWide(ctx) && c.s.isReadAgain(c.n)
	if c.form == traceForm || again && c.s.shouldReadAll(c.n, within) {
		within = nil
	}
	whole, err := c.read(ctx, within, dst)
	if err == nil && again && whole {
		values.put(cloneVector(dst))
	}
	return err
}

// isReadAgain notes a read of a column, and reports whether its values are worth caching. Most columns are read only
// once, and large ones would displace many others.
func (s *segment) isReadAgain(n int) bool {
	c, limit := s.chunk(n), s.b.cache.limit
	if limit < 16<<20 || c.End-c.Data > limit/256 || s.isLong(n) { // small caches are for callers that read all once
		return false
	}
	read := cachedRead.of(s, n)
	if n == ColResource || read.has() { // nearly every query reads the resources
		return true
	}
	read.put(struct{}{}, 0)
	return false
}

// shouldReadAll reports whether to read the remaining pages of a column too, so
// that it can be cached.
func (s *segment) shouldReadAll(n int, within columnar.Bitmap) bool {
	c := s.chunk(n)
	l, err := s.index(n)
	if err != nil || within == nil {
		return false
	}
	if s.Ranges() != nil && !s.b.fetcher.Has(s.b.dataRange(c.Start, c.End)) {
		return false // not worth a request
	}
	return 2*countPages(l.pages, within) >= len(l.pages)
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
	if d, ok := cachedDict.of(s, n).get(); ok {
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
	return s.decodeDict(n, buf)
}

// decodeDict decodes the dictionary page in buf and caches it.
func (s *segment) decodeDict(n int, buf []byte) (*columnar.Dict, error) {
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
	if n != ColTraceID { // the cache gets the traces instead
		cachedDict.of(s, n).put(d, int64(size))
	}
	return d, nil
}
