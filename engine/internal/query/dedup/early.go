package dedup

import (
	"context"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// A head that holds copies of old spans shares its time with all blocks, and each query would compare it with all of
// them. But a span can be a copy only if it starts before the last block ends. These early rows seldom change while the
// head grows, so the blocks keep the result for them.

// appendOnly is a segment that grows. Two such segments with the same lineage have the same span in each common row.
type appendOnly interface{ Lineage() uint64 }

// earlyCopies has the rows to mask for one set of early rows: in each finished segment, and last in the growing one.
type earlyCopies struct {
	early uint64 // hash of the rows
	rows  []columnar.Bitmap
}

const earlyResults columnar.ResultKind[*earlyCopies] = "early copies"

// canRecallEarly reports whether dropEarlyCopies can compare some growing segments with the finished ones of a group.
func (c *divider) canRecallEarly(d *division, group, growing []*segment) bool {
	return d.unnumbered && !c.JoinTraces &&
		!slices.ContainsFunc(group, func(p *segment) bool { return hasWrongTimes(p.info) }) &&
		!slices.ContainsFunc(growing, func(p *segment) bool {
			_, ok := p.seg.(appendOnly)
			return !ok
		})
}

// dropEarlyCopies masks the copies that a growing segment and the finished ones of its time have in common.
func (c *divider) dropEarlyCopies(ctx context.Context, d *division, g *segment) error {
	early := &segment{source: g.source, seg: g.seg, info: g.info, traces: g.traces}
	var group, finished []*segment // in the order of the division, which decides which copy stays
	end := int64(0)
	for _, p := range d.segments {
		if p == g {
			group = append(group, early)
		} else if isFinished(p) && mayShareTime(p.info, g.info) {
			group, finished, end = append(group, p), append(finished, p), max(end, p.info.End)
		}
	}
	if len(finished) == 0 {
		return nil
	}
	rows, err := g.startingUntil(ctx, end)
	if err != nil || rows.Empty() {
		return err
	}
	early.live = rows.Clone()
	hash, lineage := hashOfRows(rows), g.seg.(appendOnly).Lineage() //nolint:forcetypeassert // see canRecallEarly
	slot := groupSlot(ctx, earlyResults, finished, func() string {
		inputs := []uint64{lineage, uint64(slices.Index(group, early))}
		for _, p := range finished {
			inputs = append(inputs, hashOfRows(p.maskedRows()))
		}
		return strconv.FormatUint(xxhash.Sum64(appendWords(nil, inputs)), 16)
	})
	known, ok := slot.Get()
	if !ok || known.early != hash {
		if err := c.dropCopiesIn(ctx, d, group, []*segment{early}); err != nil {
			return err
		}
		rows.AndNot(early.live)
		known = &earlyCopies{early: hash}
		size := 8 * len(rows)
		for _, p := range finished {
			known.rows = append(known.rows, p.maskedRows())
			size += sizeList + p.info.Rows/8
		}
		known.rows = append(known.rows, rows)
		slot.Put(ctx, known, size)
	}
	for i, p := range finished {
		p.drop(known.rows[i])
	}
	g.ensureLive()
	copies := known.rows[len(finished)]
	for row, ok := copies.Next(0); ok; row, ok = copies.Next(row + 1) { // the segment may have grown since
		g.live.Unset(row)
	}
	return nil
}

// startingUntil returns the live rows whose spans start no later than a time.
func (p *segment) startingUntil(ctx context.Context, end int64) (columnar.Bitmap, error) {
	p.ensureLive()
	rows := p.live.Clone()
	for _, column := range p.seg.Columns(nil, columnar.ScopeIntrinsic, columnar.KeyStart) {
		var starts columnar.Vector
		if err := column.Read(ctx, nil, &starts); err != nil {
			return nil, err
		}
		for row, ok := rows.Next(0); ok; row, ok = rows.Next(row + 1) {
			if starts.Int(row) > end {
				rows.Unset(row)
			}
		}
	}
	return rows, nil
}

// hashOfRows identifies a set of rows, whatever the length of its bitmap.
func hashOfRows(rows columnar.Bitmap) uint64 {
	for len(rows) > 0 && rows[len(rows)-1] == 0 {
		rows = rows[:len(rows)-1]
	}
	return xxhash.Sum64(appendWords(nil, rows))
}
