package frontend

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// completeBatch bounds the trace ids in one request.
const completeBatch = 10_000

// completeTraces adds the spans that the traces of a search result lack: those in skipped blocks, and
// those of jobs and replicas that found no match in the trace or had enough other traces.
func (s *session) completeTraces(req query.Request, w timeRange, found *result) error {
	defer s.pauseStreaming()()
	if w.mayCut(found.Search.Traces) {
		w = w.withMargin()
	}
	for batch := range slices.Chunk(found.Search.Traces, completeBatch) {
		traces := make(map[trace.ID]*search.Trace, len(batch))
		for i := range batch {
			traces[batch[i].ID] = &batch[i]
		}
		if err := s.completeBatch(req, w, found, traces); err != nil {
			return err
		}
		if err := s.joinUnsure(req, w, found, traces); err != nil {
			return err
		}
	}
	defer found.sortNewestFirst()
	return s.completeFromFar(req, w, found)
}

func (r *result) sortNewestFirst() {
	slices.SortFunc(r.Search.Traces, func(a, b search.Trace) int {
		return cmp.Or(cmp.Compare(b.Start, a.Start), bytes.Compare(a.ID[:], b.ID[:]))
	})
}

// mayCut reports whether one of the traces seems to extend beyond the range: its spans do, or its root is missing and
// could lie just before the range.
func (w timeRange) mayCut(traces []search.Trace) bool {
	return slices.ContainsFunc(traces, func(t search.Trace) bool {
		if !t.HasRoot {
			t.Start -= int64(search.Margin)
		}
		beginsEarlier := w.start != 0 && t.Start < w.start
		endsLater := w.end != 0 && t.End > w.end
		return beginsEarlier || endsLater
	})
}

// streamCompleteTraces makes the next runs complete each trace before they send it in a partial result. Grafana keeps
// the first version of a trace that it gets, so a later one could not correct its root or its counts.
func (s *session) streamCompleteTraces(req query.Request, w timeRange) (end func()) {
	send := s.onPartial
	seen := map[trace.ID]bool{}
	if send == nil {
		return func() {}
	}
	s.onPartial = func(sum *result) error {
		part := *sum
		part.Response = &query.Response{Search: &search.Result{Stats: sum.Search.Stats}}
		for _, t := range sum.Search.Traces {
			if !seen[t.ID] {
				seen[t.ID] = true
				part.Search.Traces = append(part.Search.Traces, t)
			}
		}
		if err := s.completeTraces(req, w, &part); err != nil {
			return err
		}
		if len(part.Gaps()) > 0 { // the last message has them, or the query fails
			part.Search.Traces = nil
		}
		return send(&part)
	}
	return func() { s.onPartial = send }
}

// completeBatch gets the summaries of the traces, and then the matching spans of those that have grown.
func (s *session) completeBatch(req query.Request, w timeRange, found *result, traces map[trace.ID]*search.Trace) error {
	summaries, err := s.searchTraces(search.Request{Query: "{}", SpansPerSet: 1, Tenant: req.Tenant}, w, traces, found)
	if err != nil {
		return err
	}
	grown := map[trace.ID]*search.Trace{}
	for _, whole := range summaries {
		switch t := traces[whole.ID]; {
		case t == nil:
		case t.Unsure || whole.Unsure:
			t.Unsure = true
		case spanCount(&whole) > spanCount(t):
			whole.Sets = t.Sets
			*t = whole
			grown[t.ID] = t
		}
	}
	if len(grown) == 0 {
		return nil
	}
	matches, err := s.searchTraces(*req.Search, w, grown, found)
	for _, match := range matches {
		if t := grown[match.ID]; t != nil {
			t.Sets = match.Sets
			t.Unsure = match.Unsure
		}
	}
	return err
}

// joinUnsure evaluates each trace whose parts could not be merged with certainty again, in one place.
func (s *session) joinUnsure(req query.Request, w timeRange, found *result, traces map[trace.ID]*search.Trace) error {
	maps.DeleteFunc(traces, func(_ trace.ID, t *search.Trace) bool { return !t.Unsure })
	if len(traces) == 0 || len(found.Gaps()) > 0 { // a partial result has its mark
		return nil
	}
	joined, err := s.searchSome(*req.Search, true, w, traces, found)
	for _, whole := range joined {
		if t := traces[whole.ID]; t != nil {
			*t = whole
		}
	}
	return err
}

// searchTraces runs a search on some traces, and adds its gaps and reads to sum.
func (s *session) searchTraces(req search.Request, w timeRange, traces map[trace.ID]*search.Trace, sum *result) ([]search.Trace, error) {
	return s.searchSome(req, false, w, traces, sum)
}

// searchSome is searchTraces with the choice to evaluate each trace in one place.
func (s *session) searchSome(
	req search.Request, whole bool, w timeRange, traces map[trace.ID]*search.Trace, sum *result,
) ([]search.Trace, error) {
	req.Start = 0
	req.End = 0
	req.Limit = len(traces) // a part of a trace may lie outside of the range
	for id := range traces {
		req.IDs = append(req.IDs, dedup.IDRange{First: id, Last: id})
	}
	slices.SortFunc(req.IDs, func(a, b dedup.IDRange) int { return bytes.Compare(a.First[:], b.First[:]) })
	found, err := s.runTenant(query.Request{Tenant: req.Tenant, Search: &req, WholeTraces: whole}, w)
	switch {
	case endsRequest(err):
		return nil, err
	case err != nil:
		sum.AddGaps(jobGap("further spans of the traces", err))
		return nil, nil
	}
	sum.AddGaps(found.Gaps()...)
	sum.Search.Stats.Bytes += found.Search.Stats.Bytes
	return found.Search.Traces, nil
}

func spanCount(t *search.Trace) (n int) {
	for i := range t.Services {
		n += t.Services[i].Spans
	}
	return n
}

// indexedTraces returns the traces of a request if looking them up in the trace index is cheaper than opening the blocks.
func indexedTraces(req *query.Request, blocks int) (ids []trace.ID) {
	switch {
	case req.TraceID != nil && len(req.MoreTraces) <= blocks:
		return req.TraceIDs()
	case req.Search == nil || blocks < manyBlocks || len(req.Search.IDs) > blocks:
		return nil
	}
	for _, r := range req.Search.IDs {
		if r.First != r.Last {
			return nil
		}
		ids = append(ids, r.First)
	}
	return ids
}

// concurrentLookups is the number of traces that are looked up in the trace index at once.
const concurrentLookups = 32

// blocksWithTraces returns the blocks that may contain one of the traces.
func (s *session) blocksWithTraces(tenantID string, ids []trace.ID, blocks []Block) []Block {
	wanted := make(map[string]bool, len(blocks))
	for _, b := range blocks {
		wanted[b.ID] = true
	}
	var mu sync.Mutex
	lacks := make(map[string]int, len(blocks)) // number of the traces, by block
	for batch := range slices.Chunk(ids, concurrentLookups) {
		var wg sync.WaitGroup
		for _, id := range batch {
			wg.Go(func() {
				without := s.f.cfg.WithoutTrace(s.ctx, tenantID, id, wanted)
				mu.Lock()
				defer mu.Unlock()
				for block, absent := range without {
					if absent {
						lacks[block]++
					}
				}
			})
		}
		wg.Wait()
	}
	return slices.DeleteFunc(blocks, func(b Block) bool { return lacks[b.ID] == len(ids) })
}
