package origin

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// The general sample takes tracesPerSlice from each of generalSlices.
	generalSlices, tracesPerSlice = 20, 24
	// People ask soon after a fault has begun. So the last recentPart of a long range, 90 s of an hour, gets
	// recentSlices of them.
	recentSlices, recentPart = 5, 40
	// The sample of a suspect has suspectSlices on each side of its change.
	suspectSlices, tracesPerSuspectSlice = 2, 16
	// linkedTraces bounds the traces of producers that are read for one round of samples.
	linkedTraces = 96
	// spansPerTrace bounds the average size of the traces of a slice: of larger ones, fewer are read.
	spansPerTrace = 500
	// exportDelay is twice the time for which OpenTelemetry's SDKs collect spans before they send them.
	exportDelay = 10 * time.Second
	// A lookup costs a server little, so the hundreds of a sample mostly wait for their round trips.
	parallelSearches, parallelLookups = 12, 32
	// patience is the time after which a sample stays smaller than planned.
	patience = 2 * time.Minute
)

// sampler reads samples of traces, and each trace once.
//
// A search returns the first matches that it finds, which may all be of one second. So a sample takes one search for
// each slice of time. Of the matches it reads those with the lowest IDs: these say nothing about duration or status,
// and they lie together in blocks, which are sorted by ID.
type sampler struct {
	source Source
	Request
	traces  map[string]*Trace // nil for one that is of no use
	linked  map[string]linkedTrace
	skipped atomic.Int64
}

// draw is one search, and the sample that gets its traces.
type draw struct {
	scope  Scope
	window Window
	traces int
	into   *[]*Trace
}

// divided returns up to n draws of whole seconds that share the window, and take about n times the traces.
func (d draw) divided(n int) (parts []draw) {
	seconds := int((d.window.length() + time.Second - 1) / time.Second)
	count := min(n, seconds)
	bound := func(i int) time.Time { return d.window.Start.Add(time.Duration(seconds*i/count) * time.Second) }
	for i := range count {
		parts = append(parts, draw{d.scope, Window{bound(i), bound(i + 1)}, d.traces * n / count, d.into})
	}
	return parts
}

// general returns a sample of the whole range, and whether that has all of its traces.
func (s *sampler) general(ctx context.Context) (sample []*Trace, complete bool, err error) {
	cut, late := s.End, 0
	if recent := (s.length() / recentPart).Truncate(time.Second); s.has(s.At) {
		cut, late = s.At, generalSlices/2
	} else if recent >= leastPastLength {
		cut, late = s.End.Add(-recent), recentSlices
	}
	part := func(w Window) draw { return draw{Scope{Service: s.Service}, w, tracesPerSlice, &sample} }
	draws := append(part(Window{s.Start, cut}).divided(generalSlices-late), part(Window{cut, s.End}).divided(late)...)
	complete, err = s.read(ctx, draws)
	return sample, complete, err
}

// investigate gives each suspect a sample of its own, unless the general one is complete.
func (s *sampler) investigate(ctx context.Context, suspects []*suspect, complete bool) error {
	if complete {
		return nil
	}
	var draws []draw
	for _, x := range suspects {
		during := draw{x.scope, Window{x.window.Start, earlier(x.window.End, s.End)}, tracesPerSuspectSlice, &x.sample}
		other := draw{x.scope, Window{s.Start, x.window.Start}, tracesPerSuspectSlice, &x.sample}
		if x.scope != x.scope.whole() { // counts have shown the change, so the earlier failures add nothing
			other = draw{x.scope.whole(), during.window, tracesPerSuspectSlice, &x.control}
		}
		if x.isHint { // the general sample already has its past, and its traces with the lowest IDs
			during.traces *= 4
			other.window = Window{}
		}
		draws = slices.Concat(draws, other.divided(suspectSlices), during.divided(suspectSlices))
	}
	_, err := s.read(ctx, draws)
	return err
}

func (s *sampler) read(ctx context.Context, draws []draw) (complete bool, _ error) {
	matches, more := make([][]Match, len(draws)), make([]bool, len(draws))
	err := inParallel(ctx, parallelSearches, len(draws), func(ctx context.Context, i int) (err error) {
		matches[i], more[i], err = s.source.Search(ctx, draws[i].scope, draws[i].window)
		return err
	})
	if err != nil {
		return false, err
	}
	unread, turn := []string{}, map[string]int{}
	factor := quotaFactor(draws, matches)
	for i, d := range draws {
		chosen := choose(matches[i], int(factor*float64(d.traces)))
		matches[i], more[i] = chosen, more[i] || len(chosen) < len(matches[i])
		for n, m := range chosen {
			if _, known := s.traces[m.ID]; !known {
				s.traces[m.ID], unread, turn[m.ID] = nil, append(unread, m.ID), n
			}
		}
	}
	// The slices take turns, so that the sample is fair whenever it ends.
	slices.SortStableFunc(unread, func(a, b string) int { return cmp.Compare(turn[a], turn[b]) })
	inTime, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s.source.Preload(inTime, unread)
	traces := make([]*Trace, len(unread))
	err = inParallel(ctx, parallelLookups, len(unread), func(ctx context.Context, i int) (err error) {
		if inTime.Err() != nil {
			s.skipped.Add(1)
			return nil
		}
		traces[i], err = s.source.Trace(ctx, unread[i])
		return err
	})
	for i, t := range traces {
		inRange := t != nil && slices.ContainsFunc(t.spans, func(x span) bool { return s.has(x.start) })
		if inRange && s.Now.Sub(t.end).Abs() >= exportDelay {
			s.traces[unread[i]] = t
		}
	}
	for i, d := range draws {
		for _, m := range matches[i] {
			*d.into = append(*d.into, s.traces[m.ID])
		}
		*d.into = distinct(*d.into)
	}
	if err != nil {
		return false, err
	}
	return !slices.Contains(more, true), s.followLinks(ctx)
}

// quotaFactor returns how many times its share a draw may take, because other draws leave theirs. That matters if
// the traffic is a short burst in a long range.
func quotaFactor(draws []draw, matches [][]Match) float64 {
	var spare, full int
	for i, d := range draws {
		if len(matches[i]) < d.traces {
			spare += d.traces - len(matches[i])
		} else {
			full += d.traces
		}
	}
	return 1 + float64(spare)/float64(max(full, 1))
}

func choose(matches []Match, n int) []Match {
	slices.SortFunc(matches, func(a, b Match) int {
		return cmp.Or(cmp.Compare(oneIf(a.IsProbe), oneIf(b.IsProbe)), cmp.Compare(a.ID, b.ID))
	})
	spans := 0
	for i, m := range matches {
		if i == n || spans > n*spansPerTrace {
			return matches[:i]
		}
		spans += m.Spans
	}
	return matches
}

func (s *sampler) all() []*Trace { return distinct(slices.Collect(maps.Values(s.traces))) }

// distinct removes repeated traces. It sorts the others by time, so that their observations are nearly in order.
func distinct(traces []*Trace) []*Trace {
	traces = slices.DeleteFunc(traces, func(t *Trace) bool { return t == nil })
	slices.SortFunc(traces, func(a, b *Trace) int { return cmp.Or(a.end.Compare(b.end), cmp.Compare(a.id, b.id)) })
	return slices.Compact(traces)
}

func inParallel(ctx context.Context, limit, n int, run func(context.Context, int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(limit)
	for i := range n {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			return run(ctx, i)
		})
	}
	return group.Wait()
}
