package block

import (
	"context"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// traceTimes returns the start (ColTraceStart) or the end (ColTraceDuration) of each trace, from
// the cache if possible. lost reports that some are missing because of damage.
func (s *segment) traceTimes(ctx context.Context, n int, traces *columnar.Traces) (times []int64, lost bool, err error) {
	kept := cachedTimes.of(s, ColTraceStart)
	if n == ColTraceDuration {
		kept = cachedTimes.of(s, ColTraceDuration)
	}
	if times, ok := kept.get(); ok {
		return times, false, nil
	}
	first := columnar.NewBitmap(s.info.Rows)
	for _, r := range traces.Offsets[:len(traces.IDs)] {
		first.Set(r)
	}
	times = make([]int64, len(traces.IDs))
	if lost, err = s.readFirstRows(ctx, n, first, traces, times); err != nil {
		return nil, false, err
	}
	if n == ColTraceDuration {
		starts, lostStarts, err := s.traceTimes(ctx, ColTraceStart, traces)
		if err != nil {
			return nil, false, err
		}
		for i, start := range starts {
			times[i] += start
		}
		lost = lost || lostStarts
	}
	if !lost {
		kept.put(times, int64(8*len(times)))
	}
	return times, lost, nil
}

// readStart reads span start times: the start of the trace plus the span's offset.
// whole reports whether all pages were read.
func (s *segment) readStart(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) (whole bool, err error) {
	traces, err := s.Traces(ctx)
	if err != nil {
		return false, err
	}
	starts, _, err := s.traceTimes(ctx, ColTraceStart, traces)
	if err != nil {
		return false, err
	}
	err = s.read(ctx, ColStartOffset, within, func(r *rawColumn) error {
		whole = !r.partial
		r.ints(dst)
		t := 0
		for i := range dst.Ints {
			row := uint32(i)
			if dst.Rows != nil {
				row = dst.Rows[i]
			}
			for traces.Offsets[t+1] <= row {
				t++
			}
			dst.Ints[i] += starts[t]
		}
		return nil
	})
	return whole, err
}

// readParents reads the parent ids of the traces with a row in within, nil for all.
func (s *segment) readParents(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	traces, err := s.Traces(ctx)
	if err != nil {
		return err
	}
	family := columnar.NewBitmap(s.info.Rows)
	for t := range traces.IDs {
		if from, to := traces.Offsets[t], traces.Offsets[t+1]; within == nil || within.AnyIn(from, to) {
			family.SetRange(from, to)
		}
	}
	var ids, left, parent columnar.Vector
	for _, c := range []struct {
		n int
		v *columnar.Vector
	}{{ColSpanID, &ids}, {ColNestedLeft, &left}, {ColNestedParent, &parent}} {
		r := columnReader{s: s, n: c.n, t: columnar.Int, form: directForm}
		if c.n == ColSpanID {
			r.form = asIs
		}
		if err := r.Read(ctx, family, c.v); err != nil {
			return err
		}
	}
	out := dst.UseInts(s.info.Rows)
	var at []uint32
	for t := range traces.IDs {
		from, to := traces.Offsets[t], traces.Offsets[t+1]
		if !family.Has(from) {
			continue
		}
		at = sized(at, int(2*(to-from)+1))
		clear(at)
		for r := from; r < to; r++ {
			if l := int(left.Codes[r]); l < len(at) {
				at[l] = r + 1
			}
		}
		for r := from; r < to; r++ {
			out[r] = 0
			if p := int32(parent.Codes[r]); p > 0 && int(p) < len(at) && at[p] > 0 {
				out[r] = ids.Int(at[p] - 1)
			}
		}
	}
	return s.read(ctx, ColParentID, nil, func(r *rawColumn) error {
		if len(r.v.Ints) != len(r.v.Rows) && r.sparse {
			return s.b.wrapError(s.location(ColParentID), fmt.Errorf("%w: rows without ids", parquet.ErrDamaged))
		}
		for i, v := range r.v.Ints {
			row := i
			if r.sparse {
				row = int(r.v.Rows[i])
			}
			out[row] = v
		}
		return nil
	})
}

// readPerTrace reads a per-trace column, which has its values on the first row of
// each trace, into one entry per trace.
func (s *segment) readPerTrace(ctx context.Context, n int, t columnar.Type, dst *columnar.Vector) error {
	traces, err := s.Traces(ctx)
	if err != nil {
		return err
	}
	if t == columnar.Int {
		dst.Ints, _, err = s.traceTimes(ctx, n, traces)
		return err
	}
	return s.read(ctx, n, nil, func(r *rawColumn) error {
		if r.dict == nil { // mostly unique names, or none
			return s.plainPerTrace(r, traces, dst)
		}
		dst.Dict = r.dict
		out := dst.UseCodes(len(traces.IDs))
		clear(out)
		r.eachFirst(traces, func(i, t int) { out[t] = r.v.Codes[i] })
		return nil
	})
}

// readFirstRows reads the integers on the first row of each trace into out. lost
// reports that some are missing because of damage.
func (s *segment) readFirstRows(ctx context.Context, n int, first columnar.Bitmap, traces *columnar.Traces, out []int64) (lost bool, err error) {
	err = s.read(ctx, n, first, func(r *rawColumn) error {
		lost = r.lost
		r.eachFirst(traces, func(i, t int) {
			if r.dict != nil {
				out[t] = r.dict.Ints[r.v.Codes[i]-1]
			} else {
				out[t] = r.v.Ints[i]
			}
		})
		return nil
	})
	return lost, err
}

// eachFirst calls f for each value i on the first row of a trace t.
func (r *rawColumn) eachFirst(traces *columnar.Traces, f func(i, t int)) {
	n, t := max(len(r.v.Codes), len(r.v.Ints), r.v.Plain.Len()), 0
	for i := range n {
		row := uint32(i)
		if r.sparse {
			row = r.v.Rows[i]
		}
		for t < len(traces.IDs) && traces.Offsets[t] < row {
			t++
		}
		if t < len(traces.IDs) && traces.Offsets[t] == row {
			f(i, t)
		}
	}
}

// plainPerTrace is readPerTrace for strings without a dictionary.
func (s *segment) plainPerTrace(r *rawColumn, traces *columnar.Traces, dst *columnar.Vector) error {
	var rows []uint32
	var d parquet.Dict
	d.Offsets = append(d.Offsets, 0)
	r.eachFirst(traces, func(i, t int) {
		rows = append(rows, uint32(t))
		d.Append(r.v.Plain.Entry(i))
	})
	copy(dst.UseRows(len(rows)), rows)
	dst.Arena, dst.Offsets = d.Arena, d.Offsets
	return nil
}
