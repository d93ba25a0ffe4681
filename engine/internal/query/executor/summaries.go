package executor

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// A job must have the same response with and without summaries, so that neither the query-frontend nor other jobs
// need to know which were used. Each hour is therefore answered either by its summary or by a scan, and the summary is
// used only if this job proves that a scan would count the same spans:
//
//  1. The job reads the blocks of the summary, with all their rows: none has a deleted trace.
//  2. No other source of the job touches the hour: no recent data, no newer block, no block of another job.
//  3. All that the request needs of the summary was read and has passed its checksums.
//
// Any doubt or error leaves the hour to the scan, which opens every block that touches such an hour.

// concurrentSummaries is the number of summaries whose tables a request fetches at once.
const concurrentSummaries = 32

// summarized is the part of a response that summaries have answered.
type summarized struct {
	hours    summary.Hours
	response *query.Response // nil without hours
	err      error           // fails the request
}

// OpenSummarized is [Query.Open] with [dedup.UseAll], but answers what it can from the summaries of
// [query.Job.Summaries], and opens only the blocks that are still needed. Call it once, after all other calls but Run.
func (q *Query) OpenSummarized(ctx context.Context, ids, summaries []string, threads int) {
	needs := q.req.SummaryNeeds(ctx)
	if needs == nil || q.wanted != nil || q.completes {
		q.Open(ctx, ids, dedup.UseAll)
		return
	}
	names, _ := needs.Choose(summaries)
	list := make([]*summary.Summary, len(names))
	_ = parallel(concurrentOpens)(len(names), func(i int) (err error) { // an error does not stop the others
		if list[i], err = q.blocks.OpenSummary(ctx, q.req.Tenant, names[i]); err != nil && ctx.Err() == nil {
			q.blocks.SummaryFailed(q.req.Tenant, names[i], err)
		}
		return nil
	})
	list = slices.DeleteFunc(list, func(s *summary.Summary) bool { return s == nil })
	known := q.knownBlocks(ctx, ids, list)
	isKnown := func(id string) bool { _, ok := known[id]; return ok }
	q.Open(ctx, slices.DeleteFunc(slices.Clone(ids), isKnown), dedup.UseAll)
	list = slices.DeleteFunc(list, func(s *summary.Summary) bool { return !needs.Holds(s, isKnown) })
	q.runSummaries(ctx, untouched(ctx, list, known, q.sources), threads)

	scanned := func(h summary.Hour) bool { // a list of values also has spans that start before its range
		from, to := needs.Clip(h)
		return (from < to || q.req.Metrics == nil || h.IsLimit()) && !q.summarized.hours.Has(h)
	}
	spared := func(id string) bool { return !slices.ContainsFunc(known[id].Hours, scanned) }
	q.Open(ctx, slices.DeleteFunc(slices.Clone(ids), spared), dedup.UseAll)
}

// knownBlocks returns the extents of those blocks that a summary describes, and that have no deleted trace.
func (q *Query) knownBlocks(ctx context.Context, ids []string, list []*summary.Summary) map[string]summary.Extent {
	described, known := map[string]summary.Extent{}, map[string]summary.Extent{}
	for _, s := range list {
		maps.Copy(described, s.Blocks)
	}
	deleted, err := q.deleted(ctx)
	if err != nil {
		return nil // Run reports it
	}
	whole := make([]bool, len(ids))
	_ = parallel(concurrentOpens)(len(ids), func(i int) error { // an error does not stop the others
		_, ok := described[ids[i]]
		whole[i] = ok && q.lacksTraces(ctx, ids[i], deleted(ids[i]))
		return nil
	})
	for i, id := range ids {
		if whole[i] {
			known[id] = described[id]
		}
	}
	return known
}

// untouched returns the summaries whose hours are touched by none of the open sources, and only by those known blocks
// that they were built from. They are sorted by hour.
func untouched(
	ctx context.Context, list []*summary.Summary, known map[string]summary.Extent, open []columnar.Source,
) []*summary.Summary {
	var hours summary.Hours
	for _, s := range list {
		hours = append(hours, s.Name.Hour)
	}
	var near []columnar.Segment
	for _, source := range open {
		for _, seg := range source.Segments() {
			if info := seg.Info(); info.Rows > 0 && len(hours.Between(summary.Touched(info.Start, info.End))) > 0 {
				near = append(near, seg)
			}
		}
	}
	var others summary.Extent
	err := parallel(1)(1, func(int) (err error) { // a runner turns panics into errors
		others, err = summary.Survey(ctx, near)
		return err
	})
	if err != nil {
		return nil
	}
	touching := map[summary.Hour][]string{}
	for id, x := range known {
		for _, h := range x.Hours {
			touching[h] = append(touching[h], id)
		}
	}
	return slices.DeleteFunc(list, func(s *summary.Summary) bool {
		isNew := func(id string) bool { _, ok := s.Blocks[id]; return !ok }
		return others.Hours.Has(s.Name.Hour) || slices.ContainsFunc(touching[s.Name.Hour], isNew)
	})
}

// runSummaries sets q.summarized.
func (q *Query) runSummaries(ctx context.Context, list []*summary.Summary, threads int) {
	var mu sync.Mutex
	sum, merged, turns := &q.summarized, budget.FromContext(ctx).Part(), make(chan struct{}, max(threads, 1))
	sum.err = parallel(concurrentSummaries)(len(list), func(i int) error {
		step, end := budget.Step(ctx)
		endTurn := func() {}
		defer func() { end(); endTurn() }()
		part, err := q.runSummary(step, list[i], func() {
			turns <- struct{}{}
			endTurn = func() { <-turns }
		})
		if err != nil && ctx.Err() == nil && !budget.IsExceeded(err) {
			q.blocks.SummaryFailed(q.req.Tenant, list[i].Name, err)
		}
		if err != nil || len(part.Gaps()) > 0 {
			return ctx.Err()
		}
		mu.Lock()
		defer mu.Unlock()
		sum.hours = append(sum.hours, list[i].Name.Hour)
		if sum.response == nil {
			sum.response = part
		} else {
			err = q.req.Merge(ctx, sum.response, part)
		}
		return cmp.Or(err, merged.Set(sum.response.Size()))
	})
	slices.Sort(sum.hours)
}

func (q *Query) runSummary(ctx context.Context, s *summary.Summary, await func()) (r *query.Response, err error) {
	defer panics.Recover(&err)
	r = new(query.Response)
	if q.req.TagValues != nil {
		await()
		r.TagValues, err = tags.Values(ctx, []columnar.Source{s.Series()}, *q.req.TagValues)
		return r, err
	}
	plan, err := metrics.Prepare(*q.req.Metrics)
	if err == nil {
		r.Metrics, err = plan.RunSummary(ctx, s, await)
	}
	return r, err
}

// addSummarized adds the answer of the summaries to that of the scan.
func (q *Query) addSummarized(ctx context.Context, scanned *query.Response) error {
	part := q.summarized.response
	if q.blocks != nil && scanned.Metrics != nil {
		q.blocks.CountSpans(cmp.Or(part, q.req.EmptyResponse()).Metrics.Stats.Spans, scanned.Metrics.Stats.Spans)
	}
	if part == nil {
		return nil
	}
	return q.req.Merge(ctx, scanned, part)
}
