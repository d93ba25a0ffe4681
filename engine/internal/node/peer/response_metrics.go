package peer

import (
	"errors"
	"fmt"
	"math"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

func encodeMetricsResult(r *metrics.Result) *peerpb.MetricsResult {
	out := &peerpb.MetricsResult{Start: r.Start, Step: r.Step, Steps: int64(r.Steps), Exemplars: int64(r.Exemplars),
		Stats: encodeStats(&r.Stats)}
	out.Partial, out.Gaps = encodeGaps(r.Partial)
	for i := range r.Functions {
		l := &r.Functions[i]
		f := &peerpb.MetricsResult_Function{Function: uint32(l.Func), Series: make([]*peerpb.Series, len(l.Series)), Exemplars: make([]*peerpb.Exemplar, len(l.Exemplars))}
		f.Tallies, f.TallyAbove = encodeTallies(l.Tallies), uint32(l.TallyAbove)
		for k := range l.Series {
			f.Series[k] = encodeSeries(&l.Series[k])
		}
		for k := range l.Exemplars {
			e := &l.Exemplars[k]
			f.Exemplars[k] = &peerpb.Exemplar{Labels: encodeAttributes(e.Labels), Trace: e.Trace[:], Time: e.Time, Value: e.Value}
		}
		out.Functions = append(out.Functions, f)
	}
	return out
}

// encodeSeries leaves out the steps without spans, which are most of them when there are many series.
func encodeSeries(s *metrics.PartialSeries) *peerpb.Series {
	out := &peerpb.Series{Labels: encodeAttributes(s.Labels)}
	steps, whole := 0, true
	for _, n := range s.Counts {
		if n != 0 {
			steps++
			whole = whole && n == math.Trunc(n) && n > 0 && n < 1<<53
		}
	}
	if steps > 0 {
		out.Steps = make([]uint32, 0, steps)
	}
	for i, n := range s.Counts {
		if n == 0 {
			continue
		}
		out.Steps = append(out.Steps, uint32(i))
		if whole {
			out.Counts = append(out.Counts, uint64(n))
		} else {
			out.Weights = append(out.Weights, n)
		}
		if i < len(s.Values) {
			out.Values = append(out.Values, s.Values[i])
		}
	}
	if n := len(s.Buckets); n > 0 {
		out.BucketSteps, out.Buckets, out.BucketCounts = make([]uint32, n), make([]uint32, n), make([]uint64, n)
	}
	for i, b := range s.Buckets {
		out.BucketSteps[i], out.Buckets[i], out.BucketCounts[i] = b.Step, uint32(b.Bucket), b.Count
	}
	return out
}

// errSeries reports lists that do not belong together.
var errSeries = errors.New("series with values for other steps")

// decodeMetricsResult bounds the memory of the series like an evaluation does: a series of a few bytes may have thousands
// of steps.
func decodeMetricsResult(m *peerpb.MetricsResult) (*metrics.Result, error) {
	out := &metrics.Result{Start: m.GetStart(), Step: m.GetStep(), Steps: int(m.GetSteps()),
		Exemplars: int(m.GetExemplars()), Stats: decodeStats(m.GetStats())}
	out.Partial = decodeGaps(m.GetPartial(), m.GetGaps())
	if out.Steps < 0 || out.Steps > metrics.MaxIntervals+2 || out.Exemplars < 0 || out.Exemplars > metrics.MaxExemplars {
		return nil, fmt.Errorf("%d steps, %d exemplars", out.Steps, out.Exemplars)
	}
	cells, keys := 0, names{}
	for _, f := range m.GetFunctions() {
		if f.GetFunction() > uint32(traceql.Compare) {
			return nil, fmt.Errorf("metrics function %d", f.GetFunction())
		}
		l := metrics.FunctionResult{Func: traceql.MetricFunc(f.GetFunction()), Series: list[metrics.PartialSeries](len(f.GetSeries()))}
		l.Tallies, l.TallyAbove = decodeTallies(f.GetTallies()), int(f.GetTallyAbove())
		if err := checkTallies(l.Tallies); err != nil {
			return nil, err
		}
		for i, s := range f.GetSeries() {
			if len(s.GetSteps()) > 0 {
				cells += out.Steps
			}
			if cells > 2*metrics.MaxValues {
				return nil, fmt.Errorf("more than %d values", 2*metrics.MaxValues)
			}
			if err := decodeSeries(s, &l.Series[i], out.Steps, keys); err != nil {
				return nil, err
			}
		}
		for _, e := range f.GetExemplars() {
			if len(e.GetTrace()) != len(trace.ID{}) {
				return nil, fmt.Errorf("exemplar with a trace id of %d bytes", len(e.GetTrace()))
			}
			l.Exemplars = append(l.Exemplars, metrics.Exemplar{Labels: decodeAttributes(e.GetLabels(), keys), Trace: trace.ID(e.GetTrace()), Time: e.GetTime(), Value: e.GetValue()})
		}
		out.Functions = append(out.Functions, l)
	}
	return out, nil
}

func decodeSeries(s *peerpb.Series, out *metrics.PartialSeries, steps int, keys names) error {
	out.Labels = decodeAttributes(s.GetLabels(), keys)
	n, counts, weights, values := len(s.GetSteps()), s.GetCounts(), s.GetWeights(), s.GetValues()
	if len(counts)+len(weights) != n || len(counts) > 0 && len(weights) > 0 || len(values) > 0 && len(values) != n {
		return errSeries
	}
	if n > 0 {
		out.Counts = make([]float64, steps)
	}
	if len(values) > 0 {
		out.Values = make([]float64, steps)
	}
	for i, step := range s.GetSteps() {
		if int64(step) >= int64(steps) {
			return errSeries
		}
		if len(weights) > 0 {
			out.Counts[step] = weights[i]
		} else {
			out.Counts[step] = float64(counts[i])
		}
		if len(values) > 0 {
			out.Values[step] = values[i]
		}
	}
	return decodeBuckets(s, out, steps)
}

func decodeBuckets(s *peerpb.Series, out *metrics.PartialSeries, steps int) error {
	n := len(s.GetBuckets())
	if len(s.GetBucketSteps()) != n || len(s.GetBucketCounts()) != n {
		return errSeries
	}
	if n > 0 {
		out.Buckets = make([]metrics.Bucket, n)
	}
	for i, bucket := range s.GetBuckets() {
		b := metrics.Bucket{Step: s.GetBucketSteps()[i], Bucket: uint16(min(bucket, math.MaxUint16)), Count: s.GetBucketCounts()[i]}
		if int64(b.Step) >= int64(steps) || !b.Valid() || i > 0 && out.Buckets[i-1].Compare(b) >= 0 {
			return errSeries
		}
		out.Buckets[i] = b
	}
	return nil
}
