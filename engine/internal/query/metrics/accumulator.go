package metrics

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// accumulator collects the values of one unit by series and step.
type accumulator struct {
	ctx       context.Context
	fn        traceql.MetricFunc
	steps     int
	n         int // number of series
	mem       *budget.Budget
	counts    [][]float64 // by series and step
	values    [][]float64 // by series and step
	spare     []float64   // memory for further series
	dense     []uint32    // counts of a single series by step and bucket
	samples   *samples    // of histograms, unless they are in dense
	remainder float64     // fraction of weights that is not yet in a bucket
}

// A single histogram of values from 1 to 2⁶⁴, such as durations in ns, uses an array if there are many of them.
// maxDense bounds its size; denseFrom is its first bucket.
const (
	denseFrom    = zeroBucket + 1 - minExp*subBuckets
	denseBuckets = maxExp * subBuckets
	maxDense     = 4 << 20
)

func newAccumulator(s *eval.Scan, m *traceql.MetricPipe, steps, rows int, single bool) (*accumulator, error) {
	a := &accumulator{ctx: s.Context, fn: m.Func, steps: steps, mem: s.Memory}
	if !a.histogram() {
		return a, nil
	}
	a.samples = samplesPool.Get().(*samples)
	if single && steps*denseBuckets <= min(maxDense, 16*rows) {
		if err := a.mem.Take(4 * denseBuckets * int64(steps)); err != nil {
			return nil, err
		}
		a.dense, a.n = make([]uint32, steps*denseBuckets), 1
		return a, nil
	}
	return a, a.mem.Take(3 * sizeBucket * int64(rows))
}

func (a *accumulator) histogram() bool {
	return a.fn == traceql.QuantileOverTime || a.fn == traceql.HistogramOverTime
}

// grow adds series.
func (a *accumulator) grow(series uint32) error {
	more := int64(int(series) + 1 - a.n)
	a.n = int(series) + 1
	if a.n > maxSeries || a.n*a.steps > MaxValues {
		return &budget.LimitError{What: fmt.Sprintf("by() returns more than %d series or %d values; "+
			"group by fewer attributes, filter more, or use a longer step", maxSeries, MaxValues)}
	}
	cell := int64(0)
	switch {
	case a.histogram():
	case a.fn == traceql.Rate || a.fn == traceql.CountOverTime:
		cell = 8
	default:
		cell = 16
	}
	if err := a.mem.Take(more * (sizeSeries + cell*int64(a.steps))); err != nil || a.histogram() {
		return err
	}
	for len(a.counts) < a.n {
		if err := a.ctx.Err(); err != nil { // a series may have thousands of values
			return err
		}
		a.counts = append(a.counts, a.newValues())
		if a.fn != traceql.Rate && a.fn != traceql.CountOverTime {
			a.values = append(a.values, a.newValues())
		}
	}
	return nil
}

// valuesAtOnce is the minimum number of values per allocation.
const valuesAtOnce = 1 << 13

// newValues returns zeros for a new series.
func (a *accumulator) newValues() []float64 {
	if len(a.spare) < a.steps {
		a.spare = make([]float64, max(1, min(valuesAtOnce/a.steps, a.n))*a.steps)
	}
	out := a.spare[:a.steps:a.steps]
	a.spare = a.spare[a.steps:]
	return out
}

func (a *accumulator) count(series uint32, step int, weight float64) error {
	if int(series) >= a.n {
		if err := a.grow(series); err != nil {
			return err
		}
	}
	a.counts[series][step] += weight
	return nil
}

// whole rounds the weight down and adds the fraction to the next one.
func (a *accumulator) whole(weight float64) uint64 {
	n := math.Floor(weight + a.remainder)
	a.remainder += weight - n
	return uint64(n)
}

func (a *accumulator) add(series uint32, step int, v, weight float64) error {
	if a.fn == traceql.HistogramOverTime && v != 0 {
		// The bounds in results are upper bounds, so a power of two belongs to the bucket below.
		v = math.Float64frombits(math.Float64bits(v) - 1)
	}
	if a.dense != nil {
		if k := int(bucketOf(v)) - denseFrom; uint(k) < denseBuckets {
			a.dense[step*denseBuckets+k]++
			return nil
		}
	}
	if int(series) >= a.n {
		if err := a.grow(series); err != nil {
			return err
		}
	}
	if a.samples != nil {
		a.samples.add(int(series)*a.steps+step, bucketOf(v), a.whole(weight))
		return nil
	}
	count, value := &a.counts[series][step], &a.values[series][step]
	first := *count == 0
	*count += weight
	switch {
	case a.fn == traceql.SumOverTime || a.fn == traceql.AvgOverTime:
		*value += v * weight
	case first || a.fn == traceql.MinOverTime && v < *value || a.fn == traceql.MaxOverTime && v > *value:
		*value = v
	}
	return nil
}

// finish adds the series to out.
func (a *accumulator) finish(s *eval.Scan, out *FunctionResult, labels *eval.Groups) error {
	out.Series = make([]PartialSeries, a.n)
	for i := range out.Series {
		if err := s.Step(); err != nil {
			return err
		}
		p := &out.Series[i]
		p.Labels = labels.Labels(uint32(i))
		if a.counts != nil {
			p.Counts = a.counts[i]
		}
		if a.values != nil {
			p.Values = a.values[i]
		}
	}
	filled := 0
	for _, n := range a.dense {
		if n > 0 {
			filled++
		}
	}
	if filled > 0 {
		out.Series[0].Buckets = make([]Bucket, 0, filled)
	}
	for i, n := range a.dense {
		if n > 0 {
			out.Series[0].Buckets = append(out.Series[0].Buckets, Bucket{uint32(i / denseBuckets), uint16(denseFrom + i%denseBuckets), uint64(n)})
		}
	}
	if a.samples != nil {
		if err := a.samples.moveTo(a.ctx, out.Series, a.steps); err != nil {
			return err
		}
		samplesPool.Put(a.samples)
	}
	out.Series = slices.DeleteFunc(out.Series, func(p PartialSeries) bool { return p.empty() })
	return s.Context.Err()
}
