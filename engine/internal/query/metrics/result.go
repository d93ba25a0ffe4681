package metrics

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// sizeSeries is the estimated memory of a series without labels and values.
const sizeSeries = 160

// Size estimates the memory of the result in bytes.
func (r *Result) Size() int64 {
	n := int64(0)
	for i := range r.Functions {
		l := &r.Functions[i]
		n += l.size() + int64(sizeTally*len(l.Tallies)+sizeTallied*talliedValues(l.Tallies))
	}
	return n
}

func (p *PartialSeries) size() int64 {
	return sizeSeries + eval.AttributesSize(p.Labels) + int64(8*(len(p.Counts)+len(p.Values))+sizeBucket*len(p.Buckets))
}

// Request asks for time series.
type Request struct {
	Query             string
	Start, End        int64 // Unix ns, Start < End
	Step              int64 // ns; 0: DefaultStep
	Instant           bool  // one value per series for the whole range
	Exemplars         int   // most exemplars in the result, unless the query has the hint; at most MaxExemplars
	MaxSeries         int   // most series in the result; 0: only the built-in limit
	Tenant            string
	Tokens            []ring.TokenRange // only traces with these tokens; nil: all
	IDs               []dedup.IDRange   // only traces with these ids; nil: all
	RecentBlockTokens []ring.TokenRange // see [dedup.Options]
	// Tally lets compare() return tallies for attributes with many values; the caller then calls [Plan.Recount].
	// Without it, each unit leaves out its rarest values, so that counts may be too low.
	Tally bool
	// Recount restricts compare() to these values. [Plan.Recount] sets it.
	Recount []*Tally
	// StopAtLimit says that the caller refuses a result with more series than the built-in limit. A grouping by an ID
	// then need not read the remaining spans, and hold its memory meanwhile; see [Sum.Done].
	StopAtLimit bool
}

// Limits of metrics queries.
const (
	MaxExemplars = 100
	MaxIntervals = 10_000
	// maxSeries limits the groups of one metrics function, MaxValues their values of 8 to 16 bytes.
	maxSeries = 100_000
	MaxValues = 8 << 20
	maxStep   = 1 << 61 // ns; prevents overflows
)

// Result is a partial result: [Plan.Series] computes the series after all parts were merged.
type Result struct {
	Start, Step int64 // ns; interval i is (Start+i·Step, Start+(i+1)·Step]
	Steps       int
	Exemplars   int // most exemplars of a function
	Functions   []FunctionResult
	Stats       eval.Stats
	Partial     []gap.Gap // what is missing and why; empty: complete
}

// FunctionResult is the result of one metrics function. Arithmetic has several, from left to right.
type FunctionResult struct {
	Func      traceql.MetricFunc
	Series    []PartialSeries
	Exemplars []Exemplar
	// Tallies replace the series of attributes with more than TallyAbove values; see [Request.Tally].
	Tallies    []*Tally
	TallyAbove int

	index *seriesIndex // used while merging
}

// PartialSeries is a group. Its values are parallel to the steps. The function determines the fields in use:
//
//	rate, count, compare   Counts
//	min, max               Values, where Counts is not 0
//	sum, avg               Values, Counts
//	quantile, histogram    Buckets
type PartialSeries struct {
	Labels  []eval.Attribute // in the order of by(…)
	Counts  []float64
	Values  []float64
	Buckets []Bucket // sorted by step, then bucket
}

// Exemplar is one of the spans that a series counts.
type Exemplar struct {
	Labels []eval.Attribute // of the series
	Trace  trace.ID
	Time   int64   // Unix ns
	Value  float64 // NaN: that of the series at this time
}

// empty reports whether the spans of the group have no value.
func (p *PartialSeries) empty() bool {
	for _, n := range p.Counts {
		if n != 0 {
			return false
		}
	}
	return len(p.Buckets) == 0
}

// Merge adds another part of the result. Series over the limit are left out and reported in Partial. The error is that
// of ctx; after it only some series are merged.
func (r *Result) Merge(ctx context.Context, o *Result) error {
	r.Stats.Add(o.Stats)
	r.AddGaps(o.Partial...)
	if len(o.Functions) == 0 {
		return ctx.Err()
	}
	if len(r.Functions) == 0 {
		r.Start, r.Step, r.Steps, r.Exemplars, r.Functions = o.Start, o.Step, o.Steps, o.Exemplars, o.Functions
		return ctx.Err()
	}
	if r.Start != o.Start || r.Step != o.Step || r.Steps != o.Steps || len(r.Functions) != len(o.Functions) {
		r.AddGaps(gap.New(gap.Inconsistent, "a partial result has other steps"))
		return ctx.Err()
	}
	for i := range r.Functions {
		complete, err := r.Functions[i].merge(ctx, &o.Functions[i], r.Steps)
		if err != nil {
			return err
		}
		r.Functions[i].Exemplars = r.spread(append(r.Functions[i].Exemplars, o.Functions[i].Exemplars...))
		r.Functions[i].mergeTallies(&o.Functions[i], r.Steps)
		if !complete {
			r.AddGaps(gap.New(gap.Limit, "more than %d series: some are left out", len(r.Functions[i].Series)))
		}
	}
	return nil
}

// seriesIndex finds series by their labels. It is kept while parts are merged, so that each costs only its own series.
type seriesIndex struct {
	at   map[string]int
	size int64 // memory of the series
}

// indexed returns the index and rebuilds it if the series have changed.
func (l *FunctionResult) indexed(ctx context.Context) (*seriesIndex, error) {
	if x := l.index; x != nil && len(x.at) == len(l.Series) {
		return x, nil
	}
	x := &seriesIndex{at: make(map[string]int, len(l.Series))}
	var key []byte
	for i := range l.Series {
		if i&(eval.CheckEvery-1) == 0 && ctx.Err() != nil {
			return nil, ctx.Err()
		}
		key = labelsKey(key[:0], l.Series[i].Labels)
		x.at[string(key)] = i
		x.size += l.Series[i].size()
	}
	l.index = x
	return x, nil
}

// size estimates the memory of the series.
func (l *FunctionResult) size() int64 {
	if x := l.index; x != nil && len(x.at) == len(l.Series) {
		return x.size
	}
	n := int64(0)
	for i := range l.Series {
		n += l.Series[i].size()
	}
	return n
}

// merge returns complete=false if it left out series.
func (l *FunctionResult) merge(ctx context.Context, o *FunctionResult, steps int) (complete bool, err error) {
	x, err := l.indexed(ctx)
	if err != nil {
		return false, err
	}
	complete = true
	var key []byte
	for i := range o.Series {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		key = labelsKey(key[:0], o.Series[i].Labels)
		if k, ok := x.at[string(key)]; ok {
			p := &l.Series[k]
			x.size -= int64(sizeBucket * len(p.Buckets))
			err := p.merge(ctx, &o.Series[i], l.Func)
			x.size += int64(sizeBucket * len(p.Buckets))
			if err != nil {
				return false, err
			}
			continue
		}
		if len(l.Series) >= maxSeries || (len(l.Series)+1)*steps > 2*MaxValues {
			complete = false
			continue
		}
		x.at[string(key)] = len(l.Series)
		x.size += o.Series[i].size()
		l.Series = append(l.Series, o.Series[i])
	}
	return complete, nil
}

func (p *PartialSeries) merge(ctx context.Context, o *PartialSeries, fn traceql.MetricFunc) (err error) {
	if len(p.Counts) == 0 {
		p.Counts, p.Values = o.Counts, o.Values
		p.Buckets, err = mergeBuckets(ctx, p.Buckets, o.Buckets)
		return err
	}
	for i := range p.Values {
		if i >= len(o.Values) || o.Counts[i] == 0 {
			continue
		}
		switch {
		case fn == traceql.SumOverTime || fn == traceql.AvgOverTime:
			p.Values[i] += o.Values[i]
		case p.Counts[i] == 0 || fn == traceql.MinOverTime && o.Values[i] < p.Values[i] || fn == traceql.MaxOverTime && o.Values[i] > p.Values[i]:
			p.Values[i] = o.Values[i]
		}
	}
	for i := range p.Counts {
		if i < len(o.Counts) {
			p.Counts[i] += o.Counts[i]
		}
	}
	p.Buckets, err = mergeBuckets(ctx, p.Buckets, o.Buckets)
	return err
}

// AddGaps records what the result lacks.
func (r *Result) AddGaps(gaps ...gap.Gap) {
	r.Partial = append(r.Partial, gaps...)
}
