package explore

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const (
	// Lateness limits the delay of a trace: a [Follower] finds those that arrive within this time after their end.
	Lateness = 5 * time.Minute
	// FollowInterval is the usual pause between two searches of a follower.
	FollowInterval = 2 * time.Second
	// clockSkew allows for senders whose clocks are ahead.
	clockSkew = time.Minute
	// followedTraces limits one search of a follower.
	followedTraces = 5000
	// rememberedTraces is the least number of IDs that a follower remembers.
	rememberedTraces = 200_000
)

// FollowRequest selects the traces to follow.
type FollowRequest struct {
	Query, Service string
	// Start is the beginning of the first search. Traces that ended before it are never returned.
	Start time.Time
	// Spans limits the matching spans of each spanset in a result. The default is 1.
	Spans int
}

// Arrivals are the traces that a follower has not returned before, the oldest first, and their matching spans.
type Arrivals struct {
	Coverage
	Traces []Summary
	// Corrected are traces that it has returned before, and whose further spans have changed the picture.
	Corrected []Summary
	Spans     []MatchedSpan
}

// sighting holds the figures with which a follower has last returned a trace.
type sighting struct {
	duration            Millis
	rootless, hasErrors bool
}

func sightingOf(t *Summary) sighting { return sighting{t.Duration, t.Rootless, t.Errors > 0} }

// corrects reports whether an earlier row of the trace misleads. SDKs export a span when it ends, so a slow request
// first shows as its fast children. A trace that keeps growing is told again only when its duration has doubled.
func (s sighting) corrects(earlier sighting) bool {
	hasGrown := s.duration > 2*earlier.duration
	return hasGrown || s.rootless != earlier.rootless || s.hasErrors != earlier.hasErrors
}

// Follower finds the new traces of a search. It is not safe for concurrent use.
//
// The API knows when a span happened, but not when it arrived. So each search starts [Lateness] before the previous
// successful one, and the follower removes the traces that it has returned already.
type Follower struct {
	request FollowRequest
	from    time.Time
	// The IDs are in two generations, so that the oldest can be dropped at once. An ID that is found again is renewed.
	seen, seenEarlier map[string]sighting
}

// NewFollower returns a follower that has not searched yet.
func NewFollower(r FollowRequest) (*Follower, error) {
	query, err := WithService(r.Query, r.Service)
	if err != nil {
		return nil, err
	}
	q, err := parse(query)
	if err != nil {
		return nil, err
	}
	if q.Metric != nil {
		return nil, invalid("only a search can be followed, not a metrics query")
	}
	for _, h := range q.Hints {
		if h.Name == "order" || h.Name == "most_recent" {
			return nil, invalid("a search with the hint %s cannot be followed; remove the hint", h.Name)
		}
	}
	newestFirst := traceql.Hint{Name: "most_recent", Value: traceql.Static{Type: traceql.TypeBool, Int: 1}}
	q.Hints = append(q.Hints, newestFirst)
	r.Query = q.String()
	return &Follower{request: r, from: r.Start, seen: map[string]sighting{}}, nil
}

// Next searches once. After an error, the next call also finds the traces that this one would have found.
func (f *Follower) Next(ctx context.Context, api API, now time.Time) (*Arrivals, error) {
	s := newSession(api, Range{f.from, now.Add(clockSkew)})
	traces, spans, err := s.search(ctx, f.request.Query, followedTraces, max(f.request.Spans, 1))
	if limit := LongestRange(err); limit > 0 && now.Sub(f.from) <= limit+clockSkew {
		// Only the allowance for clocks is too much. The next search is short, and covers it.
		s = newSession(api, Range{s.start, s.start.Add(limit)})
		traces, spans, err = s.search(ctx, f.request.Query, followedTraces, max(f.request.Spans, 1))
	}
	if err != nil {
		return nil, err
	}
	slices.SortFunc(traces, func(a, b Summary) int { return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.ID, b.ID)) })
	horizon := now.Add(-Lateness)
	// The first search also reads the past, of which a caller only wants the end.
	if s.isFull(len(traces), followedTraces) && (len(f.seen) > 0 || traces[0].Start.After(horizon)) {
		s.miss(fmt.Sprintf("traces that arrive after %d newer ones; narrow the query", len(traces)))
	}
	if horizon.After(f.from) {
		f.from = horizon
	}
	if len(f.seen) >= rememberedTraces {
		f.seenEarlier = f.seen
		f.seen = map[string]sighting{}
	}
	arrivals, byTrace := &Arrivals{Coverage: s.coverage(), Traces: []Summary{}}, map[string][]MatchedSpan{}
	for _, span := range spans {
		byTrace[span.TraceID] = append(byTrace[span.TraceID], span)
	}
	for _, t := range traces {
		told, isKnown := f.seen[t.ID]
		if !isKnown {
			told, isKnown = f.seenEarlier[t.ID]
		}
		switch current := sightingOf(&t); {
		case !isKnown:
			arrivals.Traces = append(arrivals.Traces, t)
		case current.corrects(told):
			arrivals.Corrected = append(arrivals.Corrected, t)
		default:
			f.seen[t.ID] = told
			continue
		}
		f.seen[t.ID] = sightingOf(&t)
		arrivals.Spans = append(arrivals.Spans, byTrace[t.ID]...)
	}
	NameRootless(ctx, api, Range{s.start, s.end}, arrivals.Traces[max(len(arrivals.Traces)-mostNamed, 0):])
	NameRootless(ctx, api, Range{s.start, s.end}, arrivals.Corrected)
	return arrivals, nil
}

// KeepLast removes all but the newest n traces.
func (a *Arrivals) KeepLast(n int) {
	for len(a.Traces) > n {
		for len(a.Spans) > 0 && a.Spans[0].TraceID == a.Traces[0].ID {
			a.Spans = a.Spans[1:]
		}
		a.Traces = a.Traces[1:]
	}
}

// search returns up to limit traces, and up to spans matching spans of each of their spansets.
func (s *session) search(ctx context.Context, query string, limit, spans int) ([]Summary, []MatchedSpan, error) {
	var found SearchResponse
	params := url.Values{"q": {query}, "limit": {strconv.Itoa(limit)}, "spss": {strconv.Itoa(spans)}}
	params.Set("quick", "true") // spares tempod a lookup in its old blocks for each trace that has its root
	if err := s.get(ctx, "/api/search", params, &found); err != nil {
		return nil, nil, err
	}
	traces, matched, err := found.Matches()
	if err != nil {
		return nil, nil, fmt.Errorf("the response to a search is invalid: %s", tracetree.Line(err.Error()))
	}
	return traces, matched, nil
}
