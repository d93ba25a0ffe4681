package dedup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
)

// Comparing all trace ids of the segments finds the shared traces. When few traces can be in the result, it is cheaper
// to find these first and to look each of them up in the other segments.

const (
	// RareShare is the estimated share of rows below which candidates are found first; with more than maxRare traces
	// this is given up.
	RareShare = 0.002
	maxRare   = 2048
)

// Runner calls f with 0 to n-1, possibly concurrently, and returns an error of one of the calls.
type Runner func(n int, f func(i int) error) error

// Sequential is a [Runner] without goroutines.
func Sequential(n int, f func(i int) error) error {
	for i := range n {
		if err := f(i); err != nil {
			return err
		}
	}
	return nil
}

// Share estimates from dictionaries alone which share of the spans is relevant. 0 means that no trace can be in the
// result.
func (c *Candidates) Share(ctx context.Context, segments []*segment, run Runner) (float64, error) {
	switch {
	case c.list != nil:
		least, sum := 1.0, 0.0
		for _, x := range c.list {
			f, err := x.Share(ctx, segments, run)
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
		for _, p := range segments {
			p.mayMatch = true
		}
		return 1, nil
	}
	ctx, end := planSegments(ctx, c.needs(), segments, func(p *segment) bool { return !p.ruledOut })
	defer end()
	shares := make([]float64, len(segments))
	scans := sync.Pool{New: func() any { return new(eval.Scan) }}
	err := run(len(segments), func(i int) (err error) {
		if segments[i].ruledOut {
			return nil
		}
		s := scans.Get().(*eval.Scan)
		defer scans.Put(s)
		defer s.End()
		s.Begin(ctx, segments[i].seg, nil)
		shares[i], err = c.condition.Share(s)
		return err
	})
	rows, hits := 0.0, 0.0
	for i, p := range segments {
		p.mayMatch = p.mayMatch || shares[i] > 0
		rows += float64(p.info.Rows)
		hits += shares[i] * float64(p.info.Rows)
	}
	return hits / max(1, rows), err
}

// ids returns the traces that can be in the result; ok is false when there are too many.
func (c *Candidates) ids(ctx context.Context, segments []*segment, run Runner) (ids map[trace.ID]struct{}, ok bool, err error) {
	if c.list != nil {
		return c.listIDs(ctx, segments, run)
	}
	if c.condition == nil {
		return nil, false, nil
	}
	ctx, end := c.planRare(ctx, segments)
	defer end()
	found := make([][]trace.ID, len(segments))
	scans := sync.Pool{New: func() any { return new(eval.Scan) }}
	var count atomic.Int64
	err = run(len(segments), func(i int) (err error) {
		if count.Load() > maxRare || !segments[i].mayMatch {
			return nil
		}
		s := scans.Get().(*eval.Scan)
		defer scans.Put(s)
		defer s.End()
		s.Begin(ctx, segments[i].seg, segments[i].live)
		found[i], err = c.segmentIDs(s)
		count.Add(int64(len(found[i])))
		return err
	})
	if err != nil || count.Load() > maxRare {
		return nil, false, err
	}
	ids = make(map[trace.ID]struct{})
	for _, list := range found {
		for _, id := range list {
			ids[id] = struct{}{}
		}
	}
	return ids, true, nil
}

// segmentIDs is ids for one segment.
func (c *Candidates) segmentIDs(s *eval.Scan) ([]trace.ID, error) {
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

func (c *Candidates) listIDs(ctx context.Context, segments []*segment, run Runner) (ids map[trace.ID]struct{}, ok bool, err error) {
	for _, x := range c.list {
		more, known, err := x.ids(ctx, segments, run)
		switch {
		case err != nil:
			return nil, false, err
		case !known && c.and:
			continue // the other conditions decide
		case !known:
			return nil, false, nil
		case ids == nil:
			ids = more
		case c.and:
			for id := range ids {
				if _, both := more[id]; !both {
					delete(ids, id)
				}
			}
		default:
			for id := range more {
				ids[id] = struct{}{}
			}
		}
	}
	return ids, ids != nil, nil
}

// findRare numbers the shared traces among those that can be in the result, and returns all of the latter. found is nil
// when there are too many.
func (c *Candidates) findRare(ctx context.Context, segments []*segment, rare float64, run Runner) (sharedTraces int, found map[trace.ID]struct{}, err error) {
	share, err := c.Share(ctx, segments, run)
	if err != nil || share > rare {
		return 0, nil, err
	}
	if share == 0 {
		return 0, map[trace.ID]struct{}{}, nil
	}
	found, ok, err := c.ids(ctx, segments, run)
	if err != nil || !ok || len(found) > maxRare {
		return 0, nil, err
	}
	occurrences, err := findTraces(ctx, segments, found)
	if err != nil {
		return 0, nil, err
	}
	for _, x := range occurrences {
		x.seg.found = true
	}
	sharedTraces, err = numberShared(ctx, occurrences, 0)
	return sharedTraces, found, err
}

// findTraces returns the occurrences of traces by segment. It reads the ids only of segments whose bloom filter has one.
func findTraces(ctx context.Context, segments []*segment, ids map[trace.ID]struct{}) (found []occurrence, err error) {
	sorted := slices.SortedFunc(maps.Keys(ids), compareIDs)
	ctx, end := planSegments(ctx, readplan.Needs{Traces: true, IDs: sorted}, segments, nil)
	defer end()
	var rows []uint32
	for order, p := range segments {
		first, _ := slices.BinarySearchFunc(sorted, p.info.MinID, compareIDs)
		for _, id := range sorted[first:] {
			if compareIDs(id, p.info.MaxID) > 0 {
				break
			}
			if p.traces == nil {
				if rows, err = p.seg.Find(ctx, id, rows[:0]); err != nil {
					return nil, fmt.Errorf("%s: %w", p.source, err)
				} else if len(rows) == 0 {
					continue
				}
			}
			t, err := p.load(ctx)
			if err != nil {
				return nil, err
			}
			if i, ok := slices.BinarySearchFunc(t.IDs, id, compareIDs); ok {
				found = append(found, occurrence{id, p, order, uint32(i)})
			}
		}
	}
	return found, nil
}
