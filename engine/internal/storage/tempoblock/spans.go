package tempoblock

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Spans implements columnar.Segment.
func (s *segment) Spans(ctx context.Context, rows []uint32, visit func(columnar.RawSpan) error) error {
	var raw []byte
	var stopped error // an error of visit says nothing about the block
	err := s.eachRow(ctx, rows, func(r columnar.RawSpan, _ trace.Content, x *trace.Span) bool {
		raw = trace.AppendSpan(raw[:0], x)
		r.Span = raw
		stopped = visit(r)
		return stopped == nil
	})
	return cmp.Or(stopped, err)
}

// eachRow decodes some rows, which ascend, until visit returns false. It remembers their contents.
func (s *segment) eachRow(
	ctx context.Context, rows []uint32, visit func(columnar.RawSpan, trace.Content, *trace.Span) bool,
) (err error) {
	if len(rows) == 0 {
		return nil
	}
	defer s.report(ctx, &err)
	defer s.request(ctx, s.missing(nil, partOrder, partResources, partScopes))()
	o, err := s.order(ctx)
	if err != nil {
		return err
	}
	resources, err := s.table(ctx, &resourceTable)
	if err != nil {
		return err
	}
	scopes, err := s.table(ctx, &scopeTable)
	if err != nil {
		return err
	}
	var traces []uint32
	for _, row := range rows {
		if len(traces) == 0 || row >= o.spans[traces[len(traces)-1]+1] {
			traces = append(traces, o.traceOf(row))
		}
	}
	type decodedSpan struct {
		*span
		entries [2]uint32
	}
	var byRow []decodedSpan // of a trace
	contents, origins := s.contents(), map[[2]uint32]*trace.Origin{}
	err = s.eachTrace(ctx, append(s.under(nodeSpan), s.b.traceID), traces, func(t uint32, row *traceRow) error {
		first := o.spans[t]
		byRow = append(byRow[:0], make([]decodedSpan, o.spans[t+1]-first)...)
		err := o.eachSpan(t, row, func(resource, scope, number uint32, x *span) error {
			byRow[o.rowOf[number]-first] = decodedSpan{x, [2]uint32{resources.entryOf[resource], scopes.entryOf[scope]}}
			return x.complete(row.id)
		})
		for ; err == nil && len(rows) > 0 && rows[0] < o.spans[t+1]; rows = rows[1:] {
			x := byRow[rows[0]-first]
			if origins[x.entries] == nil {
				origin := new(trace.Origin)
				origin.SetResource(resources.Entry(int(x.entries[0])).Raw)
				origin.SetScope(scopes.Entry(int(x.entries[1])).Raw)
				origins[x.entries] = origin
			}
			content := origins[x.entries].Content(&x.Span)
			contents[rows[0]].Store(content)
			if !visit(columnar.RawSpan{Row: rows[0], Resource: x.entries[0], Scope: x.entries[1]}, content, &x.Span) {
				return errFound
			}
		}
		return err
	})
	if err == errFound { //nolint:errorlint // not wrapped
		return nil
	}
	return err
}

// contents returns the trace.Content of the rows that were decoded so far, and 0 for others.
func (s *segment) contents() []atomic.Uint32 {
	c, _ := decoded(s, "contents", func() ([]atomic.Uint32, int, error) { return make([]atomic.Uint32, s.rows), 4 * s.rows, nil })
	return c
}

// repeated returns the rows whose id and kind occur twice in their trace. If there are none, it marks the segment as unique.
func (s *segment) repeated(ctx context.Context) (columnar.Bitmap, error) {
	return decoded(s, columnar.KeyContent, func() (columnar.Bitmap, int, error) {
		defer s.request(ctx, s.missing(nil, columnar.KeyContent))()
		h, err := s.shape(ctx)
		if err != nil {
			return nil, 0, err
		}
		ids, err := s.vector(ctx, columnar.KeySpanID, readNumbers)
		if err != nil {
			return nil, 0, err
		}
		kinds, err := s.vector(ctx, columnar.KeyKind, readNumbers)
		if err != nil {
			return nil, 0, err
		}
		repeated := columnar.NewBitmap(s.rows)
		// A table with open addressing holds row+1. Entries of earlier traces count as free.
		var slots []uint32
		for t := range h.count(0) {
			from, to := h.spans[t], h.spans[t+1]
			for len(slots) < 4*int(to-from) {
				slots = make([]uint32, max(1024, 2*len(slots)))
			}
			mask := uint64(len(slots) - 1)
			for row := from; row < to; row++ {
				at := combine(0, uint64(ids.Ints[row])) & mask
				for ; slots[at] > from; at = (at + 1) & mask {
					if other := slots[at] - 1; ids.Ints[other] == ids.Ints[row] && kinds.Ints[other] == kinds.Ints[row] {
						repeated.Set(row)
						repeated.Set(other)
						break
					}
				}
				slots[at] = row + 1
			}
		}
		if repeated.Empty() {
			s.updateInfo(func(info *columnar.Info) { info.Unique = true })
		}
		return repeated, 8 * len(repeated), nil
	})
}

// contentColumn is the column KeyContent. It has a value at least for the rows whose id and kind occur twice in the segment.
type contentColumn struct{ s *segment }

// Type implements columnar.Column.
func (contentColumn) Type() columnar.Type { return columnar.Int }

// Stats implements columnar.Column.
func (contentColumn) Stats() columnar.ColumnStats { return columnar.ColumnStats{} }

// Dict implements columnar.Column.
func (contentColumn) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// Read implements columnar.Column.
func (c contentColumn) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) (err error) {
	defer c.s.report(ctx, &err)
	repeated, err := c.s.repeated(ctx)
	if err != nil {
		return err
	}
	dst.Reset()
	out, present := dst.UseInts(c.s.rows), dst.UsePresent(c.s.rows)
	contents, _ := c.s.cached("contents").([]atomic.Uint32)
	for row := range contents {
		if x := contents[row].Load(); x != 0 {
			out[row] = int64(int32(x))
			present.Set(uint32(row))
		}
	}
	missing := repeated.Clone()
	if missing.AndNot(present); within != nil {
		missing.And(within)
	}
	return c.s.eachRow(ctx, missing.Append(nil), func(r columnar.RawSpan, content trace.Content, _ *trace.Span) bool {
		out[r.Row] = int64(int32(content))
		present.Set(r.Row)
		return true
	})
}

// OpenTrace returns a source with the spans of one trace. It reads the trace ids of one row group, and then one page
// of each column.
func (b *Block) OpenTrace(ctx context.Context, id trace.ID) (columnar.Source, error) {
	ctx, end := budget.Step(ctx) // blocks are opened concurrently, and each waits for room by itself
	defer end()
	var found trace.Builder
	for _, s := range b.segments {
		if s, ok := s.(*segment); ok && s.MayHaveAny([]trace.ID{id}) {
			if err := s.appendTrace(columnar.WithDamage(ctx, nil), id, &found); err != nil {
				return nil, err
			}
		}
	}
	return recent.NewSource(b.meta.ID, found.Append(nil))
}

func (s *segment) appendTrace(ctx context.Context, id trace.ID, to *trace.Builder) (err error) {
	defer s.report(ctx, &err)
	ids, err := decoded(s, "trace ids", func() ([]trace.ID, int, error) {
		ids, err := s.traceIDs(ctx)
		return ids, len(id) * len(ids), err
	})
	t, found := slices.BinarySearchFunc(ids, id, compareIDs)
	if err != nil || !found {
		return err
	}
	return s.eachTrace(ctx, s.under("rs."), []uint32{uint32(t)}, func(_ uint32, row *traceRow) error {
		row.id = id
		return row.otlp(to)
	})
}

// errFound ends a search.
var errFound = errors.New("found")
