package metrics

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// Dashboards repeat their queries while the time range moves. The result of an immutable segment within the range stays the same,
// apart from the position of its steps, so segments recall it.

// recalled is the result of a segment for a query. It is immutable.
type recalled struct {
	first     int64 // number of its first step, see firstStep
	functions []FunctionResult
	stats     eval.Stats
}

const results columnar.ResultKind[*recalled] = "metrics"

// resultSlot returns the place of a unit's result. It has one if all its spans are within the range.
func (p *Plan) resultSlot(u *dedup.Unit) columnar.ResultSlot[*recalled] {
	info := u.Info()
	if info.Start <= p.v.start || info.End > p.v.stamp(p.v.n-1) || p.comparison() != nil {
		return columnar.ResultSlot[*recalled]{}
	}
	seg, rows := u.Recaller()
	return results.In(seg, fmt.Sprint(p.stepsKey(), p.exemplarsOf(u), p.summarizedOf(u)), p.req.Query, rows)
}

// stepsKey is equal for queries that divide the times within both their ranges alike. An instant query divides none.
func (p *Plan) stepsKey() int64 {
	if p.req.Instant {
		return 0
	}
	return p.v.step
}

// firstStep returns the number of the first step among all with the same stepsKey.
func (p *Plan) firstStep() int64 {
	if p.req.Instant {
		return 0
	}
	return p.v.start / p.v.step
}

// recall returns a result that remember kept.
func (p *Plan) recall(ctx context.Context, known *recalled) (*Result, error) {
	r := p.Empty()
	r.Stats, r.Functions = known.stats, moved(known.functions, int(known.first-p.firstStep()), p.v.n)
	return r, budget.FromContext(ctx).Take(r.Size())
}

// A result with a series for every few spans, as by a user ID, takes more memory than the columns from which it is
// computed, and about as long to copy.
const (
	minSpansPerSeries = 16
	fewSeries         = 256
)

// remember keeps a result unless it is too large.
func (p *Plan) remember(ctx context.Context, slot columnar.ResultSlot[*recalled], info *columnar.Info, r *Result) {
	large := func(f FunctionResult) bool { return len(f.Series) > max(fewSeries, info.Rows/minSpansPerSeries) }
	if !slot.Accepts(ctx) || slices.ContainsFunc(r.Functions, large) {
		return
	}
	at := indexer{v: p.v}
	from, to := at.of(info.Start), at.of(info.End)
	known := &recalled{first: p.firstStep() + int64(from), functions: moved(r.Functions, -from, to-from+1)}
	known.stats = r.Stats
	known.stats.Bytes, known.stats.Reads = 0, 0
	size := int64(0)
	for i := range known.functions {
		size += known.functions[i].size() + sizeOfExemplars(known.functions[i].Exemplars)
	}
	slot.Put(ctx, known, int(size))
}

// moved copies results to other steps: those of step i go to step i+by.
func moved(in []FunctionResult, by, steps int) []FunctionResult {
	values := func(in []float64) []float64 {
		if in == nil {
			return nil
		}
		out := make([]float64, steps)
		copy(out[max(by, 0):], in[max(-by, 0):])
		return out
	}
	out := make([]FunctionResult, len(in))
	for i := range in {
		out[i] = FunctionResult{Func: in[i].Func, Exemplars: slices.Clone(in[i].Exemplars), Series: make([]PartialSeries, len(in[i].Series))}
		for k := range in[i].Series {
			s := &in[i].Series[k]
			buckets := slices.Clone(s.Buckets)
			for b := range buckets {
				buckets[b].Step += uint32(by)
			}
			out[i].Series[k] = PartialSeries{Labels: slices.Clip(s.Labels), Counts: values(s.Counts), Values: values(s.Values), Buckets: buckets}
		}
	}
	return out
}
