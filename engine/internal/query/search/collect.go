package search

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Collector merges partial results. Usually no trace is in two parts; then it sorts the traces of all parts at once,
// which costs less than merging one after another. Not safe for concurrent use.
type Collector struct {
	p      *Plan
	sum    Result // everything except traces
	parts  []*Result
	traces int // number in all parts
	size   int64
}

// Collect returns a collector for the results of the units.
func (p *Plan) Collect() *Collector { return &Collector{p: p} }

// Add adds a partial result and takes over its memory.
func (c *Collector) Add(part *Result) {
	c.sum.Stats.Add(part.Stats)
	c.sum.AddGaps(part.Partial...)
	if n := len(part.Traces); n > 0 {
		c.parts = append(c.parts, part)
		c.traces += n
		c.size += part.Size()
	}
}

// AddGaps reports missing data.
func (c *Collector) AddGaps(gaps ...gap.Gap) { c.sum.AddGaps(gaps...) }

// Size estimates the memory of the parts in bytes.
func (c *Collector) Size() int64 { return c.size }

// Done reports whether units whose newest span is at end, or older ones, can no longer change the result.
func (c *Collector) Done(end int64) bool {
	if c.traces < c.p.req.Limit {
		return false
	}
	c.fold()
	return len(c.parts) > 0 && c.p.Done(c.parts[0], end)
}

// Result returns the same result as merging the parts one after another.
func (c *Collector) Result() *Result {
	c.fold()
	if len(c.parts) > 0 {
		c.sum.Traces = c.parts[0].Traces
	}
	return &c.sum
}

// fold merges all parts into one.
func (c *Collector) fold() {
	if len(c.parts) == 0 || len(c.parts) == 1 && c.traces <= c.p.req.Limit {
		return
	}
	into := &Result{}
	if c.disjoint() {
		into.Traces = c.inOrder()
	} else {
		for _, part := range c.parts {
			part.Stats, part.Partial = eval.Stats{}, nil
			c.p.Merge(into, part)
		}
	}
	c.parts, c.traces, c.size = []*Result{into}, len(into.Traces), into.Size()
}

// disjoint reports whether no trace is in two parts and every part is sorted.
func (c *Collector) disjoint() bool {
	seen := make(map[trace.ID]struct{}, c.traces)
	for _, part := range c.parts {
		for i := range part.Traces {
			seen[part.Traces[i].ID] = struct{}{}
			if i > 0 && part.Traces[i].compare(&part.Traces[i-1]) < 0 {
				return false
			}
		}
	}
	return len(seen) == c.traces
}

// inOrder merges the sorted parts and keeps the newest traces. It moves pointers until the order is known.
func (c *Collector) inOrder() []Trace {
	runs := make([][]*Trace, len(c.parts))
	for i, part := range c.parts {
		for k := range part.Traces {
			runs[i] = append(runs[i], &part.Traces[k])
		}
	}
	for len(runs) > 1 {
		half := (len(runs) + 1) / 2
		for i := range len(runs) / 2 {
			runs[i] = mergeRuns(runs[2*i], runs[2*i+1])
		}
		if len(runs)%2 == 1 {
			runs[half-1] = runs[len(runs)-1]
		}
		runs = runs[:half]
	}
	out := make([]Trace, min(len(runs[0]), c.p.req.Limit))
	for i := range out {
		out[i] = *runs[0][i]
	}
	return out
}

func mergeRuns(a, b []*Trace) []*Trace {
	out := slices.Grow([]*Trace(nil), len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		if a[0].compare(b[0]) <= 0 {
			out, a = append(out, a[0]), a[1:]
		} else {
			out, b = append(out, b[0]), b[1:]
		}
	}
	return append(append(out, a...), b...)
}
