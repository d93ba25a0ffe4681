package metrics

import (
	"cmp"
	"encoding/binary"
	"math"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// summaryCollector is a collector whose rows are the series of a summary.
type summaryCollector struct {
	collector
	of                  *summary.Summary
	firstStep, lastStep int        // that overlap its hour
	members             [][]uint32 // the matching series, by group
	acc                 *accumulator

	// The series of a group share most buckets, so they are added up before the accumulator has to sort them.
	buckets []float64 // by step and code
	filled  []int
}

func (c *summaryCollector) count(t *summary.Table) error {
	if err := c.match(); err != nil || len(c.members) == 0 {
		return err
	}
	acc, err := newAccumulator(c.s, c.fn.expr, c.p.v.n, 0, false)
	if err != nil {
		return err
	}
	c.acc = acc
	if acc.histogram() {
		c.buckets = make([]float64, (c.lastStep-c.firstStep+1)*summary.Codes)
	}
	err = acc.grow(uint32(len(c.members) - 1))
	for group := 0; err == nil && group < len(c.members); group++ {
		err = cmp.Or(c.addGroup(t, group), c.moveBuckets(group), c.s.Context.Err())
	}
	if err != nil {
		return err
	}
	return acc.finish(c.s, c.out, &c.labels)
}

// match filters and groups the series.
func (c *summaryCollector) match() error {
	c.fn.pipe.Bind(c.s)
	if share, err := c.fn.pipe.Share(c.s); err != nil || share == 0 {
		return err
	}
	found, err := c.fn.pipe.Run(c.s, eval.Spansets{Rows: c.s.Rows().Clone()})
	if err != nil || found.Rows.Empty() {
		return err
	}
	if err := c.labels.Prepare(c.s, c.fn.expr.By, found.Rows); err != nil {
		return err
	}
	for series := range found.Rows.All {
		group := c.labels.Of(series)
		if int(group) == len(c.members) {
			c.members = append(c.members, nil)
		}
		c.members[group] = append(c.members[group], series)
	}
	return nil
}

func (c *summaryCollector) addGroup(t *summary.Table, group int) error {
	at, weight := indexer{v: c.p.v}, 1.0
	add := func(r *summary.Row) {
		switch step, spans := at.of(r.End), weight*float64(r.Values[0]); {
		case step < 0:
		case c.buckets != nil:
			i := (step-c.firstStep)*summary.Codes + r.Code
			if c.buckets[i] == 0 {
				c.filled = append(c.filled, i)
			}
			c.buckets[i] += spans
		default:
			if c.acc.values != nil {
				c.addValue(&c.acc.values[group][step], c.acc.counts[group][step] == 0, r, weight)
			}
			c.acc.counts[group][step] += spans
		}
	}
	for _, series := range c.members[group] {
		if c.p.weighted {
			weight = c.of.Weights[series]
		}
		if err := t.Each(series, add); err != nil {
			return err
		}
	}
	return nil
}

func (c *summaryCollector) addValue(to *float64, first bool, r *summary.Row, weight float64) {
	switch total, least, most := float64(r.Values[1]), float64(r.Values[2]), float64(r.Values[3]); {
	case c.acc.fn == traceql.MaxOverTime:
		*to = max(*to, most)
	case c.acc.fn != traceql.MinOverTime:
		*to += weight * total
	case first || least < *to:
		*to = least
	}
}

// moveBuckets gives the buckets of a group to the accumulator.
func (c *summaryCollector) moveBuckets(group int) error {
	if err := c.s.Memory.Take(3 * sizeBucket * int64(len(c.filled))); err != nil {
		return err
	}
	for _, i := range c.filled {
		err := c.acc.add(uint32(group), c.firstStep+i/summary.Codes, summary.DurationOf(i%summary.Codes), c.buckets[i])
		if err != nil {
			return err
		}
		c.buckets[i] = 0
	}
	c.filled = c.filled[:0]
	return nil
}

// pick chooses among the exemplars of the matching series.
func (c *summaryCollector) pick(t *summary.Table, res *Result) error {
	var all []Exemplar
	var labels []eval.Attribute
	at := indexer{v: c.p.v}
	add := func(r *summary.Row) {
		e := Exemplar{Labels: labels, Time: c.of.Name.Hour.Start() + int64(r.Values[0]), Value: math.NaN()}
		if c.fn.expr.Attr != nil {
			e.Value = float64(r.Values[1])
		}
		binary.BigEndian.PutUint64(e.Trace[:8], r.Values[2])
		binary.BigEndian.PutUint64(e.Trace[8:], r.Values[3])
		if at.of(e.Time) >= 0 {
			all = append(all, e)
		}
	}
	for group, members := range c.members {
		labels = c.labels.Labels(uint32(group))
		for _, series := range members {
			if err := t.Each(series, add); err != nil {
				return err
			}
		}
	}
	c.out.Exemplars = append(c.out.Exemplars, res.spread(all)...)
	return nil
}
