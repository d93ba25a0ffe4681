// Package explore leads from a symptom to its cause over Tempo's HTTP API: [Why], [Services], [Metrics] and [Compare].
//
// The functions return plain values for others to draw, and all text in them is printable. They work on tempod and on
// Tempo. A result is exact, or its [Coverage] lists the missing parts.
package explore

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// API is the query API of one tenant. It must be safe for concurrent use.
type API interface {
	// Query gets the body at an escaped path, which is usually JSON. missing is the text of a Warning header.
	Query(ctx context.Context, path string, params url.Values) (body []byte, missing string, err error)
	// ReadOTLP reads a trace as protobuf, which costs both sides less than JSON.
	ReadOTLP(ctx context.Context, id trace.ID, params url.Values) (otlp []byte, missing string, err error)
	// KeepsLastSteps reports whether the server is known to return the newest steps of a range query, which Tempo 3
	// drops. That spares the queries that look for dropped steps.
	KeepsLastSteps() bool
}

// Coverage describes the data behind a result.
type Coverage struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
	// Partial is true if the server has left out data. Missing then describes it.
	Partial bool   `json:"partial"`
	Missing string `json:"missing,omitempty"`
	// Place is the limit that was given to [In].
	Place
	// Mixed is set if services, origins or a map add up the spans of several environments or namespaces.
	Mixed *Mix `json:"mixed,omitempty"`
}

// InputError is a mistake in a request that was found without the server.
type InputError struct{ error }

func invalid(format string, args ...any) error { return InputError{fmt.Errorf(format, args...)} }

// session runs the queries of one result, and collects what they lack.
type session struct {
	api        API
	place      Place
	start, end time.Time
	isVerbatim bool          // the queries are those of a user
	running    chan struct{} // limits the queries, however their callers are nested

	mu        sync.Mutex
	missing   []string
	inspected float64 // the spans that the server has scanned

	many      ManyReader
	preloaded sync.Map // the OTLP of some traces, by their ID

	mixed        atomic.Pointer[Mix]
	largestLimit atomic.Int64 // of searches; 0 until the server has refused one
	dropped      sync.Map     // a *droppedResult for each length of steps
}

func newSession(api API, r Range) *session {
	return &session{api: api, place: placeOf(api), start: r.Start.Truncate(time.Second).UTC(),
		end: r.End.Add(time.Second - 1).Truncate(time.Second).UTC(), running: make(chan struct{}, parallelQueries)}
}

// wireResponse holds the fields of all responses, and the series of a metrics query.
type wireResponse struct {
	Status, Message string
	Metrics         *struct{ InspectedSpans number }
	Series          []wireSeries
}

// get decodes a response into result. It adds the range of the session unless params has one.
func (s *session) get(ctx context.Context, path string, params url.Values, result any) error {
	s.running <- struct{}{}
	defer func() { <-s.running }()
	params.Set("start", cmp.Or(params.Get("start"), seconds(s.start)))
	params.Set("end", cmp.Or(params.Get("end"), seconds(s.end)))
	params.Set("partial", "true")
	if s.place != (Place{}) {
		query, err := WithPlace(cmp.Or(params.Get("q"), "{}"), s.place)
		if err != nil {
			return err
		}
		params.Set("q", query)
	}
	body, missing, err := s.api.Query(ctx, path, params)
	if limit := LargestLimit(err); limit > 0 && path == "/api/search" { // the limits of these searches are our own
		s.largestLimit.Store(int64(limit))
		params.Set("limit", strconv.Itoa(limit))
		body, missing, err = s.api.Query(ctx, path, params)
	}
	if err != nil {
		return err
	}
	envelope, isWhole := result.(*wireResponse) // series are too large to decode twice
	if !isWhole {
		envelope, err = &wireResponse{}, json.Unmarshal(body, result)
	}
	if err := cmp.Or(json.Unmarshal(body, envelope), err); err != nil {
		return fmt.Errorf("the response to %s does not come from tempod or Tempo: %s", path, tracetree.Line(err.Error()))
	}
	if envelope.Metrics == nil { // any other JSON would pass for a result without spans
		return fmt.Errorf("the response to %s does not come from tempod or Tempo: it lacks the field metrics", path)
	}
	if envelope.Status == "PARTIAL" {
		missing = cmp.Or(envelope.Message, missing, "data that the server does not name")
	}
	s.miss(missing)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inspected += float64(envelope.Metrics.InspectedSpans)
	return nil
}

// miss notes what the result lacks. It skips empty texts.
func (s *session) miss(texts ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, text := range texts {
		if text != "" {
			s.missing = append(s.missing, tracetree.Line(text))
		}
	}
}

// checkMoment refuses a moment outside the range, unless it is zero.
func (s *session) checkMoment(at time.Time) error {
	if at.IsZero() || (at.After(s.start) && at.Before(s.end)) {
		return nil
	}
	return invalid("the moment %s is not inside the range from %s to %s",
		at.UTC().Format(time.RFC3339), s.start.Format(time.RFC3339), s.end.Format(time.RFC3339))
}

func (s *session) coverage() Coverage {
	s.mu.Lock()
	defer s.mu.Unlock()
	missing := slices.Compact(slices.Sorted(slices.Values(s.missing)))
	return Coverage{Start: s.start, End: s.end, Partial: len(missing) > 0, Missing: strings.Join(missing, "; "),
		Place: s.place, Mixed: s.mixed.Load()}
}

func seconds(t time.Time) string { return strconv.FormatInt(t.Unix(), 10) }
