package explore

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore/origin"
	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// WhyRequest limits the search for the origin of a change. Its fields are those of [origin.Request].
type WhyRequest struct {
	Range
	At, Now time.Time
	Service string
}

// Origins names where added time and errors arise, and includes the map of services.
type Origins struct {
	Coverage
	origin.Result
}

// Why finds what has changed in a range, and where.
func Why(ctx context.Context, api API, r WhyRequest) (*Origins, error) {
	s, at := &traceSource{session: newSession(api, r.Range)}, r.At.Truncate(time.Second).UTC()
	if err := s.checkMoment(at); err != nil {
		return nil, err
	}
	s.hasUnmarked = sync.OnceValue(func() bool { return FailedIn(ctx, api, r.Range) == anyFailure })
	var found *origin.Result
	var worse map[string]*Worsening
	err := together(ctx, func(ctx context.Context) (err error) {
		found, err = origin.Find(ctx, s, origin.Request{Window: origin.Window{Start: s.start, End: s.end}, At: at,
			Service: r.Service, Now: r.Now})
		return err
	}, func(ctx context.Context) error {
		worse, _ = newSession(api, r.Range).worseServices(ctx) // without metrics there is no list to contradict
		return nil
	})
	if err != nil {
		return nil, err
	}
	found.Reconcile(worse, r.Service)
	for i := range found.Items {
		found.Items[i].Spans = s.withFailures(found.Items[i].Spans)
	}
	s.mixed.Store(topology.MixOf(found.Deployments))
	if n := s.unread.Load(); n > 0 {
		s.miss(fmt.Sprintf("%d of the sampled traces (%s)", n, *s.reason.Load()))
	}
	if doubt := s.doubt.Load(); doubt != nil {
		s.miss(*doubt)
	}
	if found.Skipped > 0 {
		s.miss(fmt.Sprintf("%d of the sampled traces, because the server is slow", found.Skipped))
	}
	return &Origins{s.coverage(), *found}, nil
}

// Inside returns the comparison that shows what sets the affected spans of an origin apart, such as a pod. If they
// neither fail nor are slow, it compares the spans after the change with those before.
func Inside(f *origin.Finding, r Range) CompareRequest {
	c := CompareRequest{Service: f.Spans.Service, Operation: f.Spans.Operation, Range: r}
	if condition := symptom(f.Spans); condition != "" || f.Since == nil {
		c.Query = filter(condition)
	} else {
		c.At = *f.Since
	}
	return c
}

// symptom returns the condition of a scope beyond its service and operation.
func symptom(s origin.Scope) string {
	switch {
	case s.Failed && s.ByStatusCode:
		return anyFailure
	case s.Failed:
		return markedFailure
	case s.SlowerThan > 0:
		return DurationIs(">", s.SlowerThan)
	}
	return ""
}

// traceSource implements [origin.Source] with Tempo's API.
type traceSource struct {
	*session
	// unread counts the traces that could not be read whole, and reason is that of one of them.
	unread atomic.Int64
	reason atomic.Pointer[string]
	// doubt describes the missing data of a partial trace that was used.
	doubt atomic.Pointer[string]
	// hasUnmarked reports whether the range may have servers that have left a 5xx unmarked.
	hasUnmarked func() bool
}

// withFailures makes a scope of failed spans cover all failures of the range.
func (s *traceSource) withFailures(in origin.Scope) origin.Scope {
	in.ByStatusCode = in.Failed && s.hasUnmarked()
	return in
}

const (
	// With more operations than maxLoads, as when their names contain IDs, the loads are those of services.
	maxLoads = 500
	// listedTraces is the number of matches from which the traces of one slice are chosen.
	listedTraces = 100
	// maxFailedLookups is the number of traces after which a failing server is not troubled further.
	maxFailedLookups = 50
)

// Loads implements [origin.Source]. Without metrics the general sample still works, so their failure only makes the
// result partial.
func (s *traceSource) Loads(ctx context.Context) ([]origin.Load, error) {
	by, step := serviceAttribute+", name", chartStep(s.end.Sub(s.start))
	trial := newSession(s.api, Range{s.start, s.end}.coarse())
	query := fmt.Sprintf("%s | count_over_time() by (%s) | topk(%d)", filter(isRequest), by, maxLoads)
	if found, err := trial.instant(ctx, query); err != nil || len(found) >= maxLoads || trial.coverage().Partial {
		by = serviceAttribute
	}
	var counts, durations, unmarked []Series
	err := together(ctx, s.into(&counts, filter(isRequest)+" | count_over_time() by ("+by+", status)", step),
		s.into(&durations, filter(isRequest)+" | avg_over_time(duration) by ("+by+")", step),
		func(ctx context.Context) error {
			if s.hasUnmarked() {
				unmarked = s.countUnmarked(ctx, filter(unmarkedFailure)+" | count_over_time() by ("+by+")", step)
			}
			return ctx.Err()
		})
	if err != nil {
		s.miss("the metrics that show rare errors and silent services (" + err.Error() + ")")
		return nil, ctx.Err()
	}
	scopeOf := func(series Series) origin.Scope {
		return origin.Scope{Service: series.Labels[serviceAttribute], Operation: series.Labels["name"]}
	}
	all, failed := map[origin.Scope][]Point{}, map[origin.Scope][]Point{}
	for _, series := range counts {
		all[scopeOf(series)] = added(step, all[scopeOf(series)], series.Points)
		if series.Labels["status"] == "error" {
			failed[scopeOf(series)] = series.Points
		}
	}
	for _, series := range unmarked {
		failed[scopeOf(series)] = added(step, failed[scopeOf(series)], series.Points)
	}
	loads := make([]origin.Load, len(durations))
	for i, series := range durations {
		l := &loads[i]
		l.Scope, l.Partial = scopeOf(series), s.coverage().Partial
		for at := alignDown(s.start, step); at.Before(s.end); at = at.Add(step) {
			end := at.Add(step)
			l.Steps = append(l.Steps, origin.Step{Window: origin.Window{Start: at, End: end},
				Requests: int(valueAt(all[l.Scope], end)), Failed: int(valueAt(failed[l.Scope], end)),
				Seconds: valueAt(series.Points, end)})
		}
	}
	return origin.FoldLoads(loads), nil
}

// Count implements [origin.Source]. A server may refuse this scan of a long range, which only makes the result partial.
func (s *traceSource) Count(ctx context.Context, in origin.Scope) (counts []int, _ error) {
	in = s.withFailures(in)
	step, query := chartStep(s.end.Sub(s.start)), Scope{in.Service, in.Operation}.Filter(symptom(in))
	if in.Operation == "" {
		query = Scope{Service: in.Service}.Filter(isRequest, symptom(in))
	}
	found, err := s.series(ctx, query+" | count_over_time()", step)
	for at := alignDown(s.start, step); at.Before(s.end); at = at.Add(step) {
		counts = append(counts, int(valueAt(pointsOf(found, "p", ""), at.Add(step))))
	}
	if err != nil {
		s.miss("the metrics that show rare or recurring slow requests (" + err.Error() + ")")
	}
	return counts, ctx.Err()
}

// Search implements [origin.Source].
func (s *traceSource) Search(ctx context.Context, in origin.Scope, w origin.Window) ([]origin.Match, bool, error) {
	in = s.withFailures(in)
	slice := newSession(s.api, Range(w))
	traces, _, err := slice.search(ctx, Scope{in.Service, in.Operation}.Filter(symptom(in)), listedTraces, 1)
	s.miss(slice.missing...)
	matches := make([]origin.Match, len(traces))
	for i, t := range traces {
		matches[i] = origin.Match{ID: t.ID, Spans: t.Spans, IsProbe: topology.IsProbe(t.Name)}
	}
	return matches, slice.isFull(len(traces), listedTraces), err
}

// Linked implements [origin.Source].
func (s *traceSource) Linked(ctx context.Context, id string) *origin.Trace {
	tree, err := s.trace(ctx, id)
	if err != nil {
		s.miss("the producers of some messages, whose traces could not be read")
		return nil
	}
	return origin.Reduce(tree, Place{})
}

// Trace implements [origin.Source]. A part of a trace would give the time of the missing spans to their parents. But
// one damaged block makes every lookup partial, although it has spans of few traces. So a partial trace is used if
// it has its root and all parents, and the result stays partial.
func (s *traceSource) Trace(ctx context.Context, id string) (*origin.Trace, error) {
	tree, err := s.trace(ctx, id)
	if err == nil && (!tree.Partial || (len(tree.Spans) > 0 && tree.Orphans == 0)) {
		if tree.Partial {
			s.doubt.Store(&tree.Missing)
		}
		return origin.Reduce(tree, s.place), nil
	}
	unread := s.unread.Add(1)
	if err == nil {
		s.reason.Store(&tree.Missing)
		return nil, nil
	}
	if reason := err.Error(); unread < maxFailedLookups {
		s.reason.Store(&reason)
		return nil, ctx.Err()
	}
	return nil, err
}

// The parts of [Origins].
type (
	// Finding is an origin with its evidence.
	Finding = origin.Finding
	// ServiceMap lists the calls between services.
	ServiceMap = origin.Map
	// Node is a service of a map.
	Node = origin.Node
	// Branch is a line of a map as a tree.
	Branch = origin.Branch
)

// OriginRole is the role of a [Node] that is an origin.
const OriginRole = origin.Origin

// Neighbourhood is a part of the map that is small enough to read.
type Neighbourhood struct {
	Coverage
	origin.Map
	// Traces is the size of the sample, and Omitted the number of its nodes that are left out.
	Traces  int `json:"traces"`
	Omitted int `json:"omitted"`
}

// Neighbourhood returns up to limit nodes around a service, or else around the first origin.
func (o *Origins) Neighbourhood(service string, limit int) *Neighbourhood {
	if service == "" && len(o.Items) > 0 {
		service = o.Items[0].Service
	}
	near := o.Map.Around(service, limit)
	return &Neighbourhood{o.Coverage, near, o.Traces, len(o.Map.Nodes) - len(near.Nodes)}
}
