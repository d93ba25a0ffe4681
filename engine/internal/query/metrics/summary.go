package metrics

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

var summaryKinds = map[traceql.MetricFunc]summary.Kind{
	traceql.Rate: summary.Counts, traceql.CountOverTime: summary.Counts,
	traceql.QuantileOverTime: summary.Buckets, traceql.HistogramOverTime: summary.Buckets,
	traceql.SumOverTime: summary.Totals, traceql.AvgOverTime: summary.Totals,
	traceql.MinOverTime: summary.Totals, traceql.MaxOverTime: summary.Totals,
}

// minSummaryStep bounds the buckets that an hour takes in memory. It is the step of Drilldown's chart of whole days.
const minSummaryStep = int64(30 * time.Second)

// SummaryNeeds returns what the query asks of summaries, or nil if they cannot answer it. It has a measure for each
// function, and then one for the exemplars.
func (p *Plan) SummaryNeeds() *summary.Needs {
	n := &summary.Needs{Step: p.v.step}
	n.Start, n.End = p.Range()
	var use planner.SeriesUse
	for _, f := range p.functions {
		kind, ok := summaryKinds[f.expr.Func]
		if a := f.expr.Attr; !ok || (a != nil && (a.Intrinsic != traceql.Duration || a.Parent)) {
			return nil
		}
		for _, a := range f.expr.By {
			use.AddField(a)
		}
		n.Measures = append(n.Measures, summary.Measure{Kind: kind, OnlyRoots: use.AddStages(f.expr.Pipeline.Stages...)})
		n.WholeWeights = n.WholeWeights || (p.weighted && kind == summary.Buckets)
	}
	if p.exemplars > 0 {
		n.Measures = append(n.Measures, summary.Measure{Kind: summary.Exemplars})
	}
	tooFewExemplars := p.exemplars > 0 && n.End-n.Start < int64(time.Hour)
	if use.Other || tooFewExemplars || n.Step < minSummaryStep || p.req.Tokens != nil || p.req.IDs != nil {
		return nil
	}
	n.Names, n.RootTest = use.Names, use.RootTest
	return n
}

// RunSummary returns the result for the hour of a summary that [summary.Needs.Choose] has chosen. Once it has fetched
// the tables, it calls await, by which the caller limits how many are evaluated at once.
func (p *Plan) RunSummary(ctx context.Context, s *summary.Summary, await func()) (*Result, error) {
	if s.Spans == 0 {
		return p.Empty(), nil
	}
	needs := p.SummaryNeeds()
	from, to := needs.Clip(s.Name.Hour)
	slot := results.In(s.Object, fmt.Sprint(p.stepsKey(), p.exemplars, from, to), p.req.Query)
	if known, ok := slot.Get(); ok {
		return p.recall(ctx, known)
	}
	meter := new(columnar.Meter)
	tables, err := fetchTables(columnar.WithMeter(ctx, meter), s, needs, await)
	if err != nil {
		return nil, err
	}
	res := p.Empty()
	res.Stats = eval.Stats{Segments: 1, Spans: s.Spans}
	res.Stats.Bytes, res.Stats.Reads = meter.Total()
	columnar.MeterFrom(ctx).Add(res.Stats.Bytes)
	var scan eval.Scan
	scan.Begin(ctx, s.Series().Segments()[0], nil)
	defer scan.End()
	at := indexer{v: p.v}
	for i, f := range p.functions {
		c := summaryCollector{
			collector: collector{s: &scan, p: p, fn: f, out: &res.Functions[i]},
			of:        s, firstStep: at.of(from + 1), lastStep: at.of(to),
		}
		err := c.count(tables[i])
		if err == nil && p.exemplars > 0 {
			err = c.pick(tables[len(p.functions)], res)
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
	}
	p.remember(ctx, slot, &columnar.Info{Start: from + 1, End: to, Rows: int(s.Spans)}, res)
	return res, nil
}

// fetchTables returns the table of each measure.
func fetchTables(
	ctx context.Context, s *summary.Summary, needs *summary.Needs, await func(),
) (tables []*summary.Table, err error) {
	fetched := make([]func() (*summary.Table, error), len(needs.Measures))
	for i, m := range needs.Measures {
		if fetched[i], err = s.Fetch(ctx, needs, m); err != nil {
			return nil, err
		}
	}
	await()
	tables = make([]*summary.Table, len(fetched))
	for i, decompress := range fetched {
		if tables[i], err = decompress(); err != nil {
			return nil, err
		}
	}
	return tables, nil
}

// LeaveOut makes units ignore the spans that start in some hours, because summaries have counted them. Those spans
// still take part in dividing the request, where they may show that another one is no root. Call it before
// [Plan.Units].
func (p *Plan) LeaveOut(hours summary.Hours) { p.summarized = hours }

// summarizedOf returns the hours to leave out of a unit.
func (p *Plan) summarizedOf(u *dedup.Unit) summary.Hours {
	if u.IsJoined() {
		return p.summarized
	}
	return p.summarized.Between(summary.HourOf(u.Info().Start), summary.HourOf(u.Info().End))
}

// withoutSummarized removes the units that have nothing left to count.
func (p *Plan) withoutSummarized(units []*dedup.Unit) []*dedup.Unit {
	start, end := p.Range()
	return slices.DeleteFunc(units, func(u *dedup.Unit) bool {
		return p.summarized != nil && !u.IsJoined() &&
			p.summarized.Cover(max(u.Info().Start, start+1), min(u.Info().End, end))
	})
}

// outsideHours returns those of some rows that start in none of the hours.
func outsideHours(s *eval.Scan, rows columnar.Bitmap, hours summary.Hours) (columnar.Bitmap, error) {
	if len(hours) == 0 || rows.Empty() {
		return rows, nil
	}
	starts, err := s.Intrinsic(columnar.KeyStart, rows)
	if err != nil {
		return nil, err
	}
	left := s.Bitmap()
	for row := range rows.All {
		if !hours.Has(summary.HourOf(starts.Int(row))) {
			left.Set(row)
		}
	}
	return left, nil
}
