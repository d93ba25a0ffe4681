package executor

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// Locate runs a job with [query.Request.Locate]. The response names the blocks that could not be read.
func Locate(ctx context.Context, job *query.Job, blocks Blocks) (*query.Response, error) {
	q := NewQuery(&job.Request, blocks, nil)
	found, errs := make([][]trace.ID, len(job.Blocks)), make([]error, len(job.Blocks))
	_ = parallel(concurrentOpens)(len(job.Blocks), func(i int) error { // an error does not stop the others
		defer panics.Recover(&errs[i])
		var block columnar.Source
		if block, errs[i] = q.openBlock(ctx, job.Blocks[i]); errs[i] == nil {
			found[i], errs[i] = locateInBlock(ctx, block, &job.Request)
		}
		return nil
	})
	response := job.EmptyResponse()
	response.Located = map[string][]trace.ID{}
	for i, id := range job.Blocks {
		if errs[i] != nil {
			response.AddGaps(gap.FromError(gap.Unreadable, "block "+id, errs[i]))
		} else if len(found[i]) > 0 {
			response.Located[id] = found[i]
		}
	}
	return response, ctx.Err()
}

// maxFiltered is the number of traces up to which the bloom filter of a row group is asked. With more, one of them
// probably passes by chance, and the IDs of the row group must be read anyway.
const maxFiltered = 64

// locateInBlock returns the wanted trace IDs that a block has in the row groups of the request's time range.
func locateInBlock(ctx context.Context, block columnar.Source, req *query.Request) ([]trace.ID, error) {
	ids := req.Locate
	from, to := req.TimeRange()
	wantedIn := func(s columnar.Segment) []trace.ID {
		return dedup.IDRange{First: s.Info().MinID, Last: s.Info().MaxID}.Select(ids)
	}
	needs := readplan.Needs{Traces: true, IDs: ids}
	var steps []readplan.Step
	for _, segment := range block.Segments() {
		n := len(wantedIn(segment))
		if n > 0 && !dedup.OutsideTime(segment.Info(), from, to) {
			steps = append(steps, readplan.Step{Segment: segment})
		}
		if n > maxFiltered {
			needs.IDs = nil
		}
	}
	ctx, end := readplan.Begin(ctx, readplan.All, needs, func() []readplan.Step { return steps })
	defer end()
	var lists [][]trace.ID
	for _, step := range steps {
		found, err := locateInSegment(ctx, step.Segment, wantedIn(step.Segment), needs.IDs != nil)
		if err != nil {
			return nil, err
		}
		lists = append(lists, found)
	}
	return query.MergeIDs(lists...), nil
}

func locateInSegment(ctx context.Context, s columnar.Segment, ids []trace.ID, filter bool) (found []trace.ID, _ error) {
	if filter {
		for _, id := range ids {
			if rows, err := s.Find(ctx, id, nil); err != nil {
				return nil, err
			} else if len(rows) > 0 {
				found = append(found, id)
			}
		}
		return found, nil
	}
	traces, err := s.Traces(ctx)
	if err != nil {
		return nil, err
	}
	stored := traces.IDs
	for _, id := range ids {
		near := 1 // both lists ascend, so the place of the next ID is usually near
		for near < len(stored) && stored[near-1].Compare(id) < 0 {
			near *= 4
		}
		at, has := slices.BinarySearchFunc(stored[:min(near, len(stored))], id, trace.ID.Compare)
		if stored = stored[at:]; has {
			found = append(found, id)
		}
	}
	return found, nil
}
