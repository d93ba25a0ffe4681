package dedup

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// spanKey is equal for the copies of a span, and differs from that of all other spans of its trace.
type spanKey struct {
	id      uint64
	kind    int32
	content trace.Content // may be 0 if no other span of the trace has this id and kind
}

// placedSpan is a live span in one of the parts of its trace.
type placedSpan struct {
	spanKey
	row, part uint32
}

// Traces are compared in batches, so that the memory does not depend on their number. Each batch waits once for the
// bucket, so it is as large as the memory of the query allows.
const (
	maxBatchSpans = 1 << 21
	minBatchSpans = 1 << 10
)

// spanBatch holds the live spans of some traces: by trace, then by part, then by row.
type spanBatch struct {
	parts   []segmentTraces
	starts  [][]int // in spans; by part, for each of its traces
	indexes []int   // of the traces
	bounds  []int   // the spans of trace i are bounds[i] to bounds[i+1]-1
	spans   []placedSpan

	changedIDs []int // ascending indexes of the traces whose spans have a [namesakes.Key] instead of their id
}

func (b *spanBatch) trace(i int) []placedSpan { return b.spans[b.bounds[i]:b.bounds[i+1]] }

// comparer finds the copies among the spans of traces.
type comparer struct {
	run    Runner
	needs  *readplan.Needs // to announce for each batch; nil if the caller has announced the reads
	memory *budget.Budget  // for the batches
	// expectsCopies reads the stored contents together with the ids. Otherwise they are read only for repeated ids, which
	// a trace that is merely split does not have. They lie far from the ids, so they take a request of their own.
	expectsCopies bool
}

// each calls visit with every trace of the parts, by ascending index. The trace is valid until visit returns, which
// may mask its rows. A large trace takes several calls in a row; see [comparedTrace.continues].
func (c comparer) each(ctx context.Context, parts []segmentTraces, visit func(*comparedTrace)) error {
	memory := c.memory.Part()
	defer memory.Release()
	most := maxBatchSpans
	for most > minBatchSpans && !memory.HasRoom(4*sizeShared*int64(most)) {
		most /= 2
	}
	run := comparerRun{comparer: c, batch: memory, visit: visit}
	for queue := newPartQueue(parts); len(queue.order) > 0; {
		var err error
		if large, spans := queue.takeLarge(max(most, LargeTrace)); large != nil {
			err = run.compareInShares(ctx, large, spans/most+1)
		} else {
			err = run.compare(ctx, queue.next(most))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// comparerRun holds the memory that the batches of [comparer.each] reuse.
type comparerRun struct {
	comparer
	batch *budget.Budget
	visit func(*comparedTrace)
	trace comparedTrace
	spans []placedSpan
}

func (r *comparerRun) compare(ctx context.Context, b *spanBatch) error {
	n := b.bounds[len(b.indexes)]
	if err := r.batch.Set(sizeShared * int64(n)); err != nil {
		return err
	}
	r.spans = slices.Grow(r.spans[:0], n)
	b.spans = r.spans[:n]
	if err := r.read(ctx, b); err != nil {
		return err
	}
	for i, index := range b.indexes {
		if i&255 == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		_, r.trace.changedIDs = slices.BinarySearch(b.changedIDs, index)
		r.trace.compare(index, b.trace(i))
		r.visit(&r.trace)
	}
	return nil
}

// compareInShares compares the spans of one trace in about n batches.
func (r *comparerRun) compareInShares(ctx context.Context, parts []segmentTraces, n int) error {
	memory := r.memory.Part()
	defer memory.Release()
	shares, err := newSpanShares(budget.NewContext(ctx, memory), parts, n)
	for k := 0; err == nil && k < shares.n; k++ {
		r.trace.continues = k+1 < shares.n
		err = r.compare(ctx, newPartQueue(shares.share(k)).next(math.MaxInt))
	}
	return err
}

// partQueue holds the parts of the traces that are yet to be compared.
type partQueue struct {
	left  []segmentTraces
	order []uint64 // ascending; the index of a trace in the upper half, and a part that has it in the lower one
}

func newPartQueue(parts []segmentTraces) *partQueue {
	q := &partQueue{left: slices.Clone(parts)}
	for part, x := range parts {
		q.order = slices.Grow(q.order, len(x.traces))
		for _, t := range x.traces {
			q.order = append(q.order, uint64(t.Index)<<32|uint64(part))
		}
	}
	slices.Sort(q.order)
	return q
}

// next removes whole traces until they have a number of spans, and returns their places in a batch. It stops before a
// trace that [partQueue.takeLarge] would take.
func (q *partQueue) next(spans int) *spanBatch {
	b := &spanBatch{parts: slices.Clone(q.left), starts: make([][]int, len(q.left))}
	var rows []uint32
	n := 0
	for last := -1; len(q.order) > 0; q.order = q.order[1:] {
		index, part := int(q.order[0]>>32), uint32(q.order[0])
		if index != last {
			if _, size := q.peek(); n >= spans || size > max(spans, LargeTrace) {
				break
			}
			b.indexes, b.bounds, last = append(b.indexes, index), append(b.bounds, n), index
		}
		x := &q.left[part]
		rows = x.seg.appendRows(x.traces[0].Number, rows[:0])
		b.starts[part], x.traces = append(b.starts[part], n), x.traces[1:]
		n += len(rows)
	}
	b.bounds = append(b.bounds, n)
	for i := range b.parts {
		b.parts[i].traces = b.parts[i].traces[:len(b.starts[i])]
	}
	return b
}

// read fills in the spans of a batch.
func (c comparer) read(ctx context.Context, b *spanBatch) error {
	if c.needs != nil {
		var end func()
		ctx, end = planParts(ctx, readplan.All, *c.needs, b.parts)
		defer end()
	}
	err := c.run(len(b.parts), func(i int) error {
		if err := b.readPart(ctx, i, c.expectsCopies); err != nil {
			return fmt.Errorf("%s: %w", b.parts[i].seg.source, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := b.separateCrowded(ctx, c.run); err != nil {
		return err
	}
	lacking := b.repeatsWithoutContent()
	if !c.expectsCopies {
		if err := b.takeStoredContents(ctx, c.run, lacking); err != nil {
			return err
		}
	}
	return b.setContents(ctx, c.run, lacking, columnar.Contents)
}

func (b *spanBatch) readPart(ctx context.Context, part int, readsContents bool) error {
	x := b.parts[part]
	if len(x.traces) == 0 {
		return nil
	}
	var scan eval.Scan
	within := x.begin(ctx, &scan)
	defer scan.End()
	id, err := scan.Intrinsic(columnar.KeySpanID, within)
	if err != nil {
		return err
	}
	var content *columnar.Vector
	kind, err := scan.Intrinsic(columnar.KeyKind, within)
	if err == nil && readsContents {
		content, err = scan.Optional(columnar.KeyContent, within)
	}
	if err != nil {
		return err
	}
	var rows []uint32
	for k, t := range x.traces {
		rows = x.seg.appendRows(t.Number, rows[:0])
		if x.seg.traces.Perm != nil {
			slices.Sort(rows) // the copy that was received first stays
		}
		spans := b.spans[b.starts[part][k]:][:len(rows)]
		for i, row := range rows {
			spans[i] = placedSpan{spanKey{id: uint64(id.Int(row)), kind: int32(kind.Int(row))}, row, uint32(part)}
			if content != nil {
				spans[i].content = trace.Content(content.Int(row))
			}
		}
	}
	return nil
}

// begin starts a scan of the segment, and returns the live rows of the traces. The caller ends the scan.
func (x segmentTraces) begin(ctx context.Context, scan *eval.Scan) columnar.Bitmap {
	scan.Begin(ctx, x.seg.seg, x.seg.live)
	scan.SetTraces(x.seg.traces)
	rows := scan.Bitmap()
	for _, t := range x.traces {
		x.seg.traces.SetRows(rows, int(t.Number))
	}
	rows.And(scan.Rows())
	return rows
}
