package metrics

import (
	"math"
	"math/bits"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// collector adds the rows of one unit to the series of a function.
type collector struct {
	s      *eval.Scan
	p      *Plan
	fn     *function
	out    *FunctionResult
	rows   columnar.Bitmap
	labels eval.Groups
	start  *columnar.Vector
	number func(row uint32) (float64, bool)
	weight func(row uint32) float64 // nil: 1
}

func (c *collector) run() error {
	var err error
	if c.start, err = c.s.Intrinsic(columnar.KeyStart, c.rows); err != nil {
		return err
	}
	if err = c.labels.Prepare(c.s, c.fn.expr.By, c.rows); err != nil {
		return err
	}
	if c.fn.expr.Attr != nil {
		if c.number, err = numbersOf(c.s, c.fn.expr.Attr, c.rows); err != nil {
			return err
		}
	}
	if c.p.weighted {
		if c.weight, err = weights(c.s, c.rows); err != nil {
			return err
		}
	}
	acc, err := newAccumulator(c.s, c.fn.expr, c.p.v.n, c.rows.Count(), len(c.fn.expr.By) == 0 && c.weight == nil)
	if err != nil {
		return err
	}
	switch {
	case c.weight != nil:
		err = c.add(acc)
	case c.number == nil && len(c.fn.expr.By) == 1 && c.plainStart():
		err = c.countByCode(acc)
	case acc.dense != nil && c.plainStart() && c.durations() != nil:
		err = c.bucketDurations(acc, c.durations())
	default:
		err = c.add(acc)
	}
	if err != nil {
		return err
	}
	return acc.finish(c.s, c.out, &c.labels)
}

func (c *collector) plainStart() bool {
	return c.start.Ints != nil && c.start.Rows == nil && c.start.Present == nil
}

// countByCode is add for counts by one attribute, the most common query: the code of the attribute selects the series.
func (c *collector) countByCode(acc *accumulator) error {
	col := &c.labels.Columns[0]
	size := len(col.Number)
	if size*c.p.v.n > maxCounted {
		return c.add(acc)
	}
	counts, first := make([]uint32, size*c.p.v.n), make([]uint32, size) // by step and code; row+1 by code
	at := indexer{v: c.p.v, lo: math.MaxInt64}
	codes, starts := col.Codes, c.start.Ints
	var current []uint32 // counts of the last step
	for w, word := range c.rows {
		if word != 0 && w&127 == 0 && c.s.Context.Err() != nil {
			return c.s.Context.Err()
		}
		for base := uint32(w) << 6; word != 0; word &= word - 1 {
			row := base + uint32(bits.TrailingZeros64(word))
			if t := starts[row]; t <= at.lo || t > at.hi {
				step := at.of(t)
				if step < 0 {
					continue
				}
				current = counts[step*size : (step+1)*size]
			}
			code := codes[row]
			current[code]++
			first[code] = row + 1
		}
	}
	for code, row := range first {
		if row == 0 {
			continue
		}
		series := c.labels.Of(row - 1)
		for step := range c.p.v.n {
			if n := counts[step*size+code]; n > 0 {
				if err := acc.count(series, step, float64(n)); err != nil {
					return err
				}
			}
		}
	}
	return c.s.Context.Err()
}

// maxCounted bounds the counters of countByCode, which should fit into the cache.
const maxCounted = 1 << 18

// durations returns the durations of all rows if these are measured and stored as plain numbers.
func (c *collector) durations() []int64 {
	if a := c.fn.expr.Attr; a == nil || a.Intrinsic != traceql.Duration || a.Parent {
		return nil
	}
	v, err := c.s.Intrinsic(columnar.KeyDuration, c.rows)
	if err != nil || v.Rows != nil || v.Present != nil {
		return nil
	}
	return v.Ints
}

// bucketDurations is add for histograms of all durations.
func (c *collector) bucketDurations(acc *accumulator, durations []int64) error {
	at := indexer{v: c.p.v, lo: math.MaxInt64}
	starts := c.start.Ints
	var current []uint32 // buckets of the last step
	less := uint64(0)
	if acc.fn == traceql.HistogramOverTime {
		less = 1 // see accumulator.add
	}
	for w, word := range c.rows {
		if word != 0 && w&127 == 0 && c.s.Context.Err() != nil {
			return c.s.Context.Err()
		}
		for base := uint32(w) << 6; word != 0; word &= word - 1 {
			row := base + uint32(bits.TrailingZeros64(word))
			step := at.last
			if t := starts[row]; t <= at.lo || t > at.hi {
				if step = at.of(t); step < 0 {
					continue
				}
				current = acc.dense[step*denseBuckets : (step+1)*denseBuckets]
			}
			f := math.Float64bits(float64(durations[row])) - less
			if k := int(f>>48) - 1023*subBuckets; uint(k) < denseBuckets {
				current[k]++
			} else if err := acc.add(0, step, float64(durations[row]), 1); err != nil {
				return err
			}
		}
	}
	return nil
}

// add adds all rows.
func (c *collector) add(acc *accumulator) error {
	at := indexer{v: c.p.v, lo: math.MaxInt64}
	single := len(c.fn.expr.By) == 0
	plain, starts := c.plainStart(), c.start.Cursor()
	var series uint32
	weight := 1.0
	for w, word := range c.rows {
		if word != 0 && w&127 == 0 && c.s.Context.Err() != nil {
			return c.s.Context.Err()
		}
		for base := uint32(w) << 6; word != 0; word &= word - 1 {
			row := base + uint32(bits.TrailingZeros64(word))
			var t int64
			if plain {
				t = c.start.Ints[row]
			} else {
				t = starts.Int(row)
			}
			step := at.of(t)
			if step < 0 {
				continue
			}
			if !single {
				series = c.labels.Of(row)
			}
			if c.weight != nil {
				weight = c.weight(row)
			}
			var err error
			if c.number == nil {
				err = acc.count(series, step, weight)
			} else if v, ok := c.number(row); ok {
				err = acc.add(series, step, v, weight)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// numbersOf returns a getter for a numeric attribute. Durations are in ns.
func numbersOf(s *eval.Scan, a *traceql.Attr, within columnar.Bitmap) (func(row uint32) (float64, bool), error) {
	if a.Intrinsic == traceql.Duration && !a.Parent {
		v, err := s.Intrinsic(columnar.KeyDuration, within)
		if err != nil {
			return nil, err
		}
		if v.Ints != nil && v.Rows == nil && v.Present == nil {
			ints := v.Ints
			return func(row uint32) (float64, bool) { return float64(ints[row]), true }, nil
		}
		durations := v.Cursor()
		return func(row uint32) (float64, bool) { return float64(durations.Int(row)), true }, nil
	}
	get, err := s.NumberGetter(a, within)
	if err != nil {
		return nil, err
	}
	return func(row uint32) (float64, bool) {
		f, ok := get(row).Number()
		return f, ok && !math.IsNaN(f) && !math.IsInf(f, 0)
	}, nil
}
