package planner

import (
	"context"
	"maps"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// maxRare bounds the traces that [Filter.Rare] returns.
const maxRare = 2048

// Rare returns all traces that pass the filter, or nil if there are many: an estimated share of the rows above
// maxShare, or more than maxRare. Looking a few traces up in every segment is cheaper than comparing the ids of all
// traces. No trace of the result is left out, because the filter is a necessary condition.
//
// ruledOut is nil or [Sample.RuledOut]. mayMatch marks the segments whose dictionaries and bloom filters allow one of
// the conditions, by index.
func (c *Filter) Rare(
	ctx context.Context, segments []Segment, ruledOut []bool, maxShare float64, run Runner,
) (ids IDs, mayMatch []bool, err error) {
	mayMatch = make([]bool, len(segments))
	share, err := c.Share(ctx, segments, ruledOut, mayMatch, run)
	switch {
	case err != nil || share > maxShare:
		return nil, mayMatch, err
	case share == 0:
		return IDs{}, mayMatch, nil
	}
	ids, err = c.ids(ctx, segments, mayMatch, run)
	if len(ids) > maxRare {
		ids = nil
	}
	return ids, mayMatch, err
}

// Share estimates from dictionaries alone which share of the spans is relevant, and sets mayMatch as [Filter.Rare]
// describes. 0 means that no trace can be in the result.
func (c *Filter) Share(
	ctx context.Context, segments []Segment, ruledOut, mayMatch []bool, run Runner,
) (float64, error) {
	switch {
	case c.list != nil:
		least, sum := 1.0, 0.0
		for _, x := range c.list {
			f, err := x.Share(ctx, segments, ruledOut, mayMatch, run)
			if err != nil {
				return 0, err
			}
			least, sum = min(least, f), sum+f
		}
		if c.and {
			return least, nil
		}
		return min(1, sum), nil
	case c.condition == nil:
		for i := range mayMatch {
			mayMatch[i] = true
		}
		return 1, nil
	}
	wanted := func(i int) bool { return ruledOut == nil || !ruledOut[i] }
	ctx, end := announce(ctx, c.needs(), segments, wanted)
	defer end()
	shares := make([]float64, len(segments))
	err := scanEach(ctx, segments, run, wanted, func(i int, s *eval.Scan) (err error) {
		shares[i], err = c.condition.Share(s)
		return err
	})
	rows, hits := 0.0, 0.0
	for i := range segments {
		mayMatch[i] = mayMatch[i] || shares[i] > 0
		n := float64(segments[i].Data.Info().Rows)
		rows, hits = rows+n, hits+shares[i]*n
	}
	return hits / max(1, rows), err
}

// ids returns the traces that can be in the result, or nil if there are too many.
func (c *Filter) ids(ctx context.Context, segments []Segment, mayMatch []bool, run Runner) (IDs, error) {
	if c.list != nil {
		return c.listIDs(ctx, segments, mayMatch, run)
	}
	if c.condition == nil {
		return nil, nil
	}
	// Trace ids have a read plan of their own, which starts at the first match.
	planned := func(i int) bool { return mayMatch[i] }
	ctx, endIDs := announce(ctx, readplan.Needs{Traces: true}, segments, planned)
	defer endIDs()
	ctx, endFilter := announce(ctx, c.needs(), segments, planned)
	defer endFilter()
	found := make([][]trace.ID, len(segments))
	var count atomic.Int64
	wanted := func(i int) bool { return mayMatch[i] && count.Load() <= maxRare }
	err := scanEach(ctx, segments, run, wanted, func(i int, s *eval.Scan) (err error) {
		found[i], err = c.segmentIDs(s)
		count.Add(int64(len(found[i])))
		return err
	})
	if err != nil || count.Load() > maxRare {
		return nil, err
	}
	ids := IDs{}
	for _, list := range found {
		for _, id := range list {
			ids[id] = struct{}{}
		}
	}
	return ids, nil
}

// segmentIDs is ids for one segment.
func (c *Filter) segmentIDs(s *eval.Scan) ([]trace.ID, error) {
	hit := s.Bitmap()
	if err := eval.Select(s, c.condition, s.Rows(), hit); err != nil || hit.Empty() {
		return nil, err
	}
	traces, err := s.TracesOf(hit)
	if err != nil {
		return nil, err
	}
	var ids []trace.ID
	for t, ok := traces.Next(0); ok && len(ids) <= maxRare; t, ok = traces.Next(t + 1) {
		ids = append(ids, s.TraceID(t))
	}
	return ids, nil
}

func (c *Filter) listIDs(ctx context.Context, segments []Segment, mayMatch []bool, run Runner) (ids IDs, err error) {
	for _, x := range c.list {
		more, err := x.ids(ctx, segments, mayMatch, run)
		switch {
		case err != nil:
			return nil, err
		case more == nil && c.and: // the other conditions decide
		case more == nil:
			return nil, nil
		case ids == nil:
			ids = more
		case c.and:
			maps.DeleteFunc(ids, func(id trace.ID, _ struct{}) bool { _, both := more[id]; return !both })
		default:
			maps.Copy(ids, more)
		}
	}
	return ids, nil
}
