package dedup

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/query/internal/planner"
	"github.com/ringctl/ringctl/engine/trace"
)

// fingerprint identifies the spans that a segment has of a trace, in any order, by their number and a hash.
type fingerprint struct {
	spans int
	hash  uint64
}

func (f *fingerprint) add(x spanIdentity) {
	h := x.id ^ (uint64(x.kind)<<32|uint64(x.content))*0x9E3779B97F4A7C15
	h = (h ^ h>>30) * 0xBF58476D1CE4E5B9
	h = (h ^ h>>27) * 0x94D049BB133111EB
	f.spans++
	f.hash += h ^ h>>31
}

// spanReader reads which spans a segment has of some of its traces.
type spanReader struct {
	scan     eval.Scan
	id, kind *columnar.Vector
	content  *columnar.Vector // nil if the segment does not store it
	within   columnar.Bitmap  // the rows of the traces
	list     []uint32
	found    []spanIdentity
}

// spanReader returns a reader for traces by number. The caller ends its scan.
func (p *segment) spanReader(ctx context.Context, traces iter.Seq[uint32]) (_ *spanReader, err error) {
	m := &spanReader{}
	m.scan.Begin(ctx, p.seg, p.live)
	defer func() {
		if err != nil {
			m.scan.End()
		}
	}()
	all, err := m.scan.Traces()
	if err != nil {
		return nil, err
	}
	asked := columnar.NewBitmap(len(all.IDs))
	for t := range traces {
		asked.Set(t)
	}
	if m.within, err = m.scan.RowsOf(asked); err != nil {
		return nil, err
	}
	if m.id, err = m.scan.Intrinsic(columnar.KeySpanID, m.within); err != nil {
		return nil, err
	}
	if m.content, err = m.scan.Optional(columnar.KeyContent, m.within); err != nil {
		return nil, err
	}
	m.kind, err = m.scan.Intrinsic(columnar.KeyKind, m.within)
	return m, err
}

// numbers yields the numbers of shared traces.
func numbers(list []sharedTrace) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for _, t := range list {
			if !yield(t.Number) {
				return
			}
		}
	}
}

// of lists the live spans of a trace by row. The list is valid until the next call.
func (m *spanReader) of(number uint32) ([]spanIdentity, error) {
	if err := m.scan.Step(); err != nil {
		return nil, err
	}
	m.list = m.scan.TraceRows(number, m.within, m.list[:0])
	m.found = m.found[:0]
	for _, row := range m.list {
		x := spanIdentity{id: uint64(m.id.Int(row)), kind: m.kind.Int(row), row: row}
		if m.content != nil {
			x.content = trace.Content(m.content.Int(row))
		}
		m.found = append(m.found, x)
	}
	return m.found, nil
}

// dropRepeated masks the repeated spans of all segments that may have some: recent data, and blocks of Tempo.
func (c *divider) dropRepeated(ctx context.Context, d *division) error {
	var repeating []*segment
	for _, p := range d.segments {
		if !p.info.Unique {
			repeating = append(repeating, p)
		}
	}
	if len(repeating) == 0 {
		return nil
	}
	ctx, end := planSegments(ctx, identities(), repeating, nil)
	defer end()
	return c.Run(len(repeating), func(i int) error { return repeating[i].dropRepeated(ctx, d.chosen) })
}

// dropRepeated masks all but the first copy of spans that the segment has several times, of the traces in only (nil:
// all).
func (p *segment) dropRepeated(ctx context.Context, only planner.IDs) error {
	if p.info.Unique || only != nil && len(only) == 0 {
		return nil
	}
	t, err := p.load(ctx)
	if err != nil {
		return err
	}
	p.ensureLive()
	asked := func(yield func(uint32) bool) {
		for i, id := range t.IDs {
			if _, ok := only[id]; (ok || only == nil) && !yield(uint32(i)) {
				return
			}
		}
	}
	m, err := p.spanReader(ctx, asked)
	if err != nil {
		return err
	}
	defer m.scan.End()
	for i := range asked {
		spans, err := m.of(i)
		if err != nil {
			return err
		}
		slices.SortFunc(spans, spanIdentity.compare)
		if m.content == nil && hasEqualNeighbours(spans) {
			if err := completeContents(ctx, []segmentTraces{{p, []sharedTrace{{}}}}, spanIdentities{{spans}}, Sequential); err != nil {
				return err
			}
			slices.SortFunc(spans, spanIdentity.compare)
		}
		for k := 1; k < len(spans); k++ {
			if spans[k].key(0) == spans[k-1].key(0) {
				p.live.Unset(spans[k].row) // keep the first received
			}
		}
	}
	return nil
}

func hasEqualNeighbours(spans []spanIdentity) bool {
	for k := 1; k < len(spans); k++ {
		if spans[k].id == spans[k-1].id {
			return true
		}
	}
	return false
}

// spanIdentity is equal for copies of a span, apart from the row.
type spanIdentity struct {
	id      uint64
	kind    int64
	content trace.Content // may be 0 if no other span of the trace has this id and kind
	row     uint32
}

// key returns what the copies of a span of a shared trace have in common.
func (a spanIdentity) key(index int) spanKey { return spanKey{index, a.id, int32(a.kind), a.content} }

func (a spanIdentity) compare(b spanIdentity) int {
	return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.kind, b.kind), cmp.Compare(a.content, b.content), cmp.Compare(a.row, b.row))
}

// spanIdentities holds the spans of shared traces: per segment, in the order of its shared traces.
type spanIdentities [][][]spanIdentity

// identify reads the identities of all shared traces.
func identify(ctx context.Context, segments []*segment, run Runner) (spanIdentities, error) {
	parts := sharedParts(segments)
	ctx, end := planParts(ctx, readplan.All, identities(), parts)
	defer end()
	all := make(spanIdentities, len(segments))
	err := run(len(segments), func(i int) error {
		p := segments[i]
		if len(p.shared) == 0 {
			return nil
		}
		p.ensureLive()
		m, err := p.spanReader(ctx, numbers(p.shared))
		if err != nil {
			return err
		}
		defer m.scan.End()
		all[i] = make([][]spanIdentity, len(p.shared))
		for k, t := range p.shared {
			spans, err := m.of(t.Number)
			if err != nil {
				return err
			}
			if err := budget.FromContext(ctx).Take(sizeShared * int64(len(spans))); err != nil {
				return err
			}
			all[i][k] = slices.Clone(spans)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, completeContents(ctx, parts, all, run)
}

// pairsShareIDs reports whether a client and a server span of a trace have the same id, as in Zipkin. Only then can a span
// be a root in its part of a trace, and not in the whole.
func (all spanIdentities) pairsShareIDs(segments []*segment) bool {
	parts := sharedParts(segments)
	kinds, repeated := map[spanKey]trace.SpanKind{}, findRepeatedIDs(parts, all)
	for i, part := range parts {
		for index, x := range part.spans(all[i]) {
			key, kind := spanKey{trace: index, span: x.id}, trace.SpanKind(x.kind)
			if (kind != trace.SpanKindClient && kind != trace.SpanKindServer) || !repeated.mayRepeat(index, x) {
				continue
			}
			if other, ok := kinds[key]; ok && other != kind {
				return true
			}
			kinds[key] = kind
		}
	}
	return false
}

// rootsApart reports whether a trace has different root spans in several segments. Only then can a root span be the
// first in its part of a trace, and not in the whole.
func (all spanIdentities) rootsApart(ctx context.Context, segments []*segment) (bool, error) {
	type root struct {
		segment int
		key     spanKey
	}
	first := map[int]root{}
	var scan eval.Scan
	defer scan.End()
	for i, part := range sharedParts(segments) {
		if len(part.traces) == 0 {
			continue
		}
		scan.Begin(ctx, part.seg.seg, nil)
		rows := scan.Bitmap()
		for _, x := range part.spans(all[i]) {
			rows.Set(x.row)
		}
		isRoot, err := part.seg.rootTest(&scan, rows)
		if err != nil {
			return false, err
		}
		for index, x := range part.spans(all[i]) {
			if !isRoot(x.row) {
				continue
			}
			if r, ok := first[index]; !ok {
				first[index] = root{i, x.key(index)}
			} else if r.segment != i && r.key != x.key(index) {
				return true, nil
			}
		}
	}
	return false, nil
}

// rootTest returns a function that reports whether a row has no parent id. It applies to the given rows, which are
// whole traces in which no client and server share an id.
//
// A block computes parent ids from three columns, including the large one of span ids, so its nested parents are
// cheaper. They are not used if rows are damaged or hidden: such a row may be a client that shares its id with a
// server, which then has a nested parent even without a parent id.
func (p *segment) rootTest(scan *eval.Scan, rows columnar.Bitmap) (func(row uint32) bool, error) {
	if p.lost == nil {
		nested, err := scan.Optional(columnar.KeyNestedParent, rows)
		if nested != nil || err != nil {
			return func(row uint32) bool { return int32(nested.Codes[row]) < 0 }, err
		}
	}
	parent, err := scan.Intrinsic(columnar.KeyParentID, rows)
	return func(row uint32) bool { return parent.Int(row) == 0 }, err
}

// retain keeps the shared traces of segment i for which keep returns true.
func (all spanIdentities) retain(p *segment, i int, keep func(t sharedTrace, spans []spanIdentity) bool) {
	n := 0
	for k, t := range p.shared {
		if keep(t, all[i][k]) {
			p.shared[n], all[i][n] = t, all[i][k]
			n++
		}
	}
	p.shared, all[i] = p.shared[:n], all[i][:n]
}

// dropEqual masks the parts of shared traces that equal another part, which is what replication leaves behind.
// Afterwards only traces whose parts differ are shared.
func dropEqual(ctx context.Context, segments []*segment, all spanIdentities, sharedTraces int) error {
	kept := make([][]fingerprint, sharedTraces)
	for i, p := range segments {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		all.retain(p, i, func(t sharedTrace, spans []spanIdentity) bool {
			var f fingerprint
			for _, x := range spans {
				f.add(x)
			}
			if f.spans == 0 {
				return false
			}
			if slices.Contains(kept[t.Index], f) {
				for _, x := range spans {
					p.live.Unset(x.row)
				}
				return false
			}
			kept[t.Index] = append(kept[t.Index], f)
			return true
		})
	}
	for i, p := range segments {
		all.retain(p, i, func(t sharedTrace, _ []spanIdentity) bool { return len(kept[t.Index]) > 1 })
	}
	return nil
}

type spanKey struct {
	trace   int
	span    uint64
	kind    int32
	content trace.Content
}

// dropCopies masks the spans of shared traces that an earlier segment has too.
func dropCopies(ctx context.Context, segments []*segment, all spanIdentities) error {
	seen, repeated := make(map[spanKey]struct{}), findRepeatedIDs(sharedParts(segments), all)
	for i, p := range segments {
		for k, t := range p.shared {
			if k&255 == 0 && ctx.Err() != nil {
				return ctx.Err()
			}
			for _, x := range all[i][k] {
				if !repeated.mayRepeat(t.Index, &x) {
					continue
				}
				key := x.key(t.Index)
				if _, dup := seen[key]; dup {
					p.live.Unset(x.row)
				}
				seen[key] = struct{}{}
			}
		}
	}
	return nil
}
