package explore

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"time"
)

// steps runs a range query so that its result covers the whole range, or the session says what it lacks.
//
// Tempo 3 ends a range query at the last whole step before its query_end_cutoff, and does not say so. The steps that
// it drops are the newest, which matter most to a gate. It does serve them as instant queries. The cutoff only
// moves forward, so they are determined first: the query itself then lacks no others.
func (s *session) steps(ctx context.Context, query string, step time.Duration) ([]wireSeries, error) {
	if s.api.KeepsLastSteps() {
		return s.between(ctx, query, Range{s.start, s.end}, step)
	}
	dropped, err := s.sharedDroppedSteps(ctx, step)
	if err != nil {
		return nil, err
	}
	found, err := s.between(ctx, query, Range{s.start, s.end}, step)
	// Tempo 3.0 checks its limit after it has widened the range by up to three steps.
	if cut := alignDown(s.start, step).Add(3 * step); cut.Before(s.end) && LongestRange(err) > 0 {
		found, err = s.between(ctx, query, Range{cut, s.end}, step)
		if err == nil {
			var first []wireSeries
			first, err = s.between(ctx, query, Range{s.start, cut}, step)
			found = append(found, first...)
		}
	}
	last := lastSample(found, s.start)
	for _, end := range dropped {
		if err == nil && end.After(last) {
			var one []wireSeries
			one, err = s.between(ctx, query, Range{end.Add(-step), end}, 0)
			found = append(found, one...)
		}
	}
	return found, err
}

// droppedResult holds the result of [session.droppedSteps] once done is closed.
type droppedResult struct {
	done chan struct{}
	ends []time.Time
	err  error
}

// sharedDroppedSteps calls droppedSteps once for each length of steps. Other callers wait until their context ends.
func (s *session) sharedDroppedSteps(ctx context.Context, step time.Duration) ([]time.Time, error) {
	stored, running := s.dropped.LoadOrStore(step, &droppedResult{done: make(chan struct{})})
	r := stored.(*droppedResult)
	if !running {
		defer close(r.done)
		r.ends, r.err = s.droppedSteps(ctx, step)
		return r.ends, r.err
	}
	select {
	case <-r.done:
		return r.ends, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// droppedSteps returns the ends of the last steps that a range query leaves out although they have spans. Steps
// without a value look the same, so it compares a range query and an instant one that both count all spans.
func (s *session) droppedSteps(ctx context.Context, step time.Duration) (ends []time.Time, _ error) {
	const count, longestCutoff, mostSteps = "{ true } | count_over_time()", 10 * time.Minute, 64
	from := alignDown(slices.MaxFunc([]time.Time{s.start, s.end.Add(-longestCutoff - step)}, time.Time.Compare), step)
	counts, err := s.between(ctx, count, Range{from, s.end}, step)
	last := lastSample(counts, from)
	if err != nil || !last.Before(s.end) {
		return nil, err
	}
	for end := alignUp(s.end, step); end.After(last); end = end.Add(-step) {
		rest, err := s.between(ctx, count, Range{last, end}, 0)
		if err != nil || !slices.ContainsFunc(rest, func(w wireSeries) bool { return w.Value > 0 }) {
			return ends, err
		}
		if len(ends) == mostSteps || (end.Sub(from) == step && from.After(s.start) && len(counts) == 0) {
			s.miss("steps before " + end.Format(time.RFC3339) + ", which the server leaves out; use a longer step")
			break
		}
		ends = append(ends, end)
	}
	return ends, nil
}

// between runs a range query and keeps the samples of the range. With a step of 0 it runs an instant query, whose
// value becomes a sample at the end.
func (s *session) between(ctx context.Context, query string, r Range, step time.Duration) ([]wireSeries, error) {
	var found wireResponse
	path, params := "/api/metrics/query", r.addTo(url.Values{"q": {query}})
	if step > 0 {
		path += "_range"
		params.Set("step", stepText(step))
		if !s.isVerbatim {
			params.Set("q", withoutExemplars(query))
		}
	}
	err := s.get(ctx, path, params, &found)
	for i := range found.Series {
		w := &found.Series[i]
		w.Samples = slices.DeleteFunc(w.Samples, func(p wireSample) bool { // servers add steps at the ends
			return !p.time().After(r.Start) || !p.time().Add(-step).Before(r.End)
		})
		if step == 0 {
			w.Samples = []wireSample{{number(r.End.UnixMilli()), w.Value}}
		}
	}
	return found.Series, err
}

// withoutExemplars spares the server reading trace IDs for a query of this package.
func withoutExemplars(query string) string {
	if strings.HasSuffix(query, weighted) {
		return strings.TrimSuffix(query, ")") + ", exemplars=false)"
	}
	return query + " with (exemplars=false)"
}

// lastSample returns the time of the last sample, or a later one.
func lastSample(all []wireSeries, last time.Time) time.Time {
	for _, w := range all {
		for _, p := range w.Samples {
			if p.time().After(last) {
				last = p.time()
			}
		}
	}
	return last
}
