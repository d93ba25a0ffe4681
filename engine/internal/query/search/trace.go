package search

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// LookUp returns all spans of a trace as OTLP TracesData, each once. The bytes are empty if there are none. Sources
// that fail are reported as gaps.
func LookUp(ctx context.Context, sources []columnar.Source, id trace.ID) (otlp []byte, gaps []gap.Gap, err error) {
	return LookUpTo(ctx, sources, []trace.ID{id}, trace.Share{}, 0)
}

// TraceLimitGap returns the gap of a trace that exceeds a limit of bytes.
func TraceLimitGap(limit int) gap.Gap {
	return gap.New(gap.Limit, "spans of the trace that exceed %d bytes (global.max_bytes_per_trace)", limit)
}

// traceAdvice has to suit all callers: a pin, and a query of a trace in several partitions, need all of its spans.
const traceAdvice = "raise that limit to read this whole trace; /api/v2/traces returns a part"

// LookUpTo is [LookUp] for a share of the spans, and a caller that shows at most limit bytes; 0 means all. Of a larger
// share it returns about twice as many bytes, with the earliest spans among them, and a [TraceLimitGap]. Several
// ascending traces count as one, except that only the gap is returned if they exceed the limit.
func LookUpTo(
	ctx context.Context, sources []columnar.Source, ids []trace.ID, share trace.Share, limit int,
) (otlp []byte, gaps []gap.Gap, err error) {
	parts := locate(ctx, sources, ids)
	if share.Of > 0 {
		parts.keepShare(ctx, share)
	}
	f := traceBuilder{ctx: ctx, mem: budget.FromContext(ctx)}
	err = f.add(ctx, parts, limit)
	if errors.Is(err, errTraceLimit) {
		// The root of a long trace ends last, so it may lie in any part. Looking for it in advance would add a round
		// trip to the lookup of every trace.
		gaps = append(gaps, TraceLimitGap(limit))
		if len(ids) > 1 {
			return nil, gaps, nil
		}
		parts.keepEarliest(ctx, f.visited)
		err = f.add(ctx, parts, limit)
	}
	if err != nil && !errors.Is(err, errTraceLimit) {
		return nil, nil, budget.WithAdvice(err, traceAdvice)
	}
	for _, part := range parts {
		if part.err != nil {
			gaps = append(gaps, gap.FromError(gap.Unreadable, part.source, part.err))
		}
	}
	return f.b.Append(nil), gaps, nil
}

// tracePart is a segment that has rows of a trace, or could not be searched.
type tracePart struct {
	source  string
	segment columnar.Segment
	rows    []uint32
	start   int64 // of its earliest row; set by keepEarliest
	err     error
}

type traceParts []tracePart

func locate(ctx context.Context, sources []columnar.Source, ids []trace.ID) (parts traceParts) {
	needs := readplan.Needs{Traces: true, IDs: ids}
	ctx, end := readplan.Begin(ctx, readplan.All, needs, readplan.EverySegment(sources...))
	defer end()
	for _, source := range sources {
		for _, segment := range source.Segments() {
			if rows, err := findRows(ctx, segment, ids); err != nil || len(rows) > 0 {
				parts = append(parts, tracePart{source: source.Name(), segment: segment, rows: rows, err: err})
			}
		}
	}
	return parts
}

func findRows(ctx context.Context, segment columnar.Segment, ids []trace.ID) ([]uint32, error) {
	if len(ids) == 1 {
		return segment.Find(ctx, ids[0], nil)
	}
	rows, err := columnar.RowsOfTraces(ctx, segment, ids)
	return rows.Append(nil), err
}

func (p *tracePart) bitmap() columnar.Bitmap {
	rows := columnar.NewBitmap(p.segment.Info().Rows)
	for _, row := range p.rows {
		rows.Set(row)
	}
	return rows
}

func (parts traceParts) steps() (steps []readplan.Step) {
	for _, part := range parts {
		if part.err == nil && len(part.rows) > 0 {
			steps = append(steps, readplan.Step{Segment: part.segment, Rows: part.bitmap()})
		}
	}
	return steps
}

// keepShare leaves the rows of a share.
func (parts traceParts) keepShare(ctx context.Context, share trace.Share) {
	var needs readplan.Needs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeySpanID, columnar.KeyStart)
	ctx, end := readplan.Begin(ctx, readplan.All, needs, parts.steps)
	defer end()
	for i := range parts {
		p := &parts[i]
		var ids, starts columnar.Vector
		if p.err == nil {
			p.err = cmp.Or(p.read(ctx, columnar.KeySpanID, &ids), p.read(ctx, columnar.KeyStart, &starts))
		}
		if p.err == nil {
			p.rows = slices.DeleteFunc(p.rows, func(row uint32) bool {
				return !share.Has(uint64(ids.Int(row)), uint64(starts.Int(row)))
			})
		}
	}
}

// read reads an intrinsic that every segment has.
func (p *tracePart) read(ctx context.Context, key string, into *columnar.Vector) error {
	return p.segment.Columns(nil, columnar.ScopeIntrinsic, key)[0].Read(ctx, p.bitmap(), into)
}

// keepEarliest leaves the n rows that start first, and sorts the parts by their first start.
func (parts traceParts) keepEarliest(ctx context.Context, n int) {
	var needs readplan.Needs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyStart)
	ctx, end := readplan.Begin(ctx, readplan.All, needs, parts.steps)
	type timedRow struct {
		start int64
		part  *tracePart
		row   uint32
	}
	var earliest []timedRow
	var starts columnar.Vector
	for i := range parts {
		p := &parts[i]
		if p.err == nil {
			p.err = p.read(ctx, columnar.KeyStart, &starts)
		}
		if p.err != nil {
			continue
		}
		for _, row := range p.rows {
			earliest = append(earliest, timedRow{starts.Int(row), p, row})
		}
		slices.SortFunc(earliest, func(a, b timedRow) int { return cmp.Compare(a.start, b.start) })
		earliest = earliest[:min(n, len(earliest))]
	}
	end()
	for i := range parts {
		parts[i].rows = nil
	}
	for _, r := range slices.Backward(earliest) {
		r.part.rows, r.part.start = append(r.part.rows, r.row), r.start
	}
	for i := range parts {
		slices.Sort(parts[i].rows)
	}
	slices.SortStableFunc(parts, func(a, b tracePart) int { return cmp.Compare(a.start, b.start) })
}

// traceBuilder collects the spans of a trace.
type traceBuilder struct {
	ctx     context.Context
	mem     *budget.Budget
	b       trace.Builder
	visited int // spans, with copies
	counted int // bytes of b that are taken from mem
	room    int // bytes until errTraceLimit
}

// sizeSeenSpan is the memory by which a [trace.Builder] recognizes the copies of a span. It exceeds a small span.
const sizeSeenSpan = 80

var errTraceLimit = errors.New("the trace exceeds its limit")

// add adds the spans of parts, until the trace has grown by more than a limit of bytes. A part that cannot be read
// keeps its error.
func (f *traceBuilder) add(ctx context.Context, parts traceParts, limit int) error {
	f.room = cmp.Or(limit, math.MaxInt)
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.Needs{Spans: true}, parts.steps)
	defer end()
	for i := range parts {
		err := parts[i].err
		if err == nil && len(parts[i].rows) > 0 {
			err = columnar.VisitSpans(ctx, parts[i].segment, parts[i].rows, f)
		}
		switch {
		case err == nil:
		case ctx.Err() != nil:
			return ctx.Err()
		case budget.IsExceeded(err), errors.Is(err, errTraceLimit):
			return err
		default:
			parts[i].err = err
		}
	}
	return nil
}

// Resource implements trace.Visitor.
func (f *traceBuilder) Resource(g *trace.Group) error {
	f.b.SetResource(g)
	return nil
}

// Scope implements trace.Visitor.
func (f *traceBuilder) Scope(g *trace.Group) error {
	f.b.SetScope(g)
	return nil
}

// Span implements trace.Visitor.
func (f *traceBuilder) Span(raw []byte) error {
	if err := f.ctx.Err(); err != nil {
		return err
	}
	if f.room < 0 {
		return errTraceLimit
	}
	added, err := f.b.Add(raw)
	grown := f.b.Bytes() - f.counted // by the span and its resource, unless they are copies
	f.visited, f.counted = f.visited+1, f.b.Bytes()
	if added {
		const estimatedHeaders = 16 // of the resource and the scope; a trace within the limit must stay whole
		f.room -= max(grown-estimatedHeaders, len(raw))
	}
	size := 2 * int64(grown) // here and in the result
	if added {
		size += sizeSeenSpan
	}
	return cmp.Or(err, f.mem.Take(size))
}
