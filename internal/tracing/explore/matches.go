package explore

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Summary describes a trace that a search has found.
type Summary struct {
	ID string `json:"id"`
	// Service and Name are those of the root span. If it has not arrived, Rootless is true, and [NameRootless] can
	// supply those of the topmost span.
	Service  string    `json:"service"`
	Name     string    `json:"name"`
	Rootless bool      `json:"rootless,omitempty"`
	Start    time.Time `json:"start"`
	Duration Millis    `json:"durationMs"`
	// Spans and Errors count the spans of the trace, Matched those that the query selects.
	Spans    int `json:"spans"`
	Errors   int `json:"errors"`
	Matched  int `json:"matched"`
	Services int `json:"services"`
}

// noRoot is the service of a trace without a root span in Tempo's API.
const noRoot = "<root span not yet received>"

// Title returns the name for a list. It says so if the name is not that of the root.
func (s Summary) Title() string {
	if s.Rootless && s.Service != noRoot {
		return s.Name + " (no root)"
	}
	return s.Name
}

// Millis is a duration in whole milliseconds, the precision of search results.
type Millis int64

// String formats the duration.
func (m Millis) String() string {
	switch {
	case m == 0:
		return "<1ms"
	case m < 1000:
		return fmt.Sprintf("%dms", int64(m))
	}
	return tracetree.FormatDuration(time.Duration(m) * time.Millisecond)
}

// SearchResponse is the JSON form of tempopb.SearchResponse.
type SearchResponse struct {
	Traces []struct {
		TraceID, RootServiceName, RootTraceName string
		StartTimeUnixNano                       json.Number
		DurationMs                              uint32
		SpanSets                                []struct {
			Matched int
			Spans   []wireSpan
		}
		ServiceStats map[string]struct{ SpanCount, ErrorCount int }
	}
	Metrics                     *struct{}
	NextCursor, Status, Message string
}

// Matches returns the traces of the response, and their matching spans.
func (r *SearchResponse) Matches() (traces []Summary, spans []MatchedSpan, _ error) {
	traces = make([]Summary, len(r.Traces))
	for i, t := range r.Traces {
		id, err := trace.ParseID(t.TraceID)
		if err != nil {
			return nil, nil, err
		}
		start, _ := t.StartTimeUnixNano.Int64() // a trace can lack it
		s := Summary{ID: id.String(), Service: tracetree.Line(t.RootServiceName), Name: tracetree.Line(t.RootTraceName),
			Start: time.Unix(0, start).UTC(), Duration: Millis(t.DurationMs), Services: len(t.ServiceStats)}
		s.Rootless = t.RootServiceName == noRoot
		for _, set := range t.SpanSets {
			s.Matched += set.Matched
			for _, span := range set.Spans {
				spans = append(spans, span.matched(s.ID))
			}
		}
		for _, service := range t.ServiceStats {
			s.Spans += service.SpanCount
			s.Errors += service.ErrorCount
		}
		traces[i] = s
	}
	return traces, spans, nil
}

// MatchedSpan is a span that a search has selected.
type MatchedSpan struct {
	TraceID string `json:"traceId"`
	ID      string `json:"id"`
	// Name is "" if the server does not return it.
	Name     string        `json:"name,omitempty"`
	Start    time.Time     `json:"start"`
	Duration time.Duration `json:"durationNanos"`
	// Fields are those that the query mentions or selects, as text. Their names have no scope. If attributes of two
	// scopes share a name, the values are separated by commas.
	Fields map[string]string `json:"fields,omitempty"`
}

// wireSpan is the JSON form of tempopb.Span.
type wireSpan struct {
	SpanID, Name                     string
	StartTimeUnixNano, DurationNanos json.Number
	Attributes                       []KeyValue
}

func (w wireSpan) matched(traceID string) MatchedSpan {
	start, _ := w.StartTimeUnixNano.Int64() // both are left out if they are 0
	duration, _ := w.DurationNanos.Int64()
	s := MatchedSpan{TraceID: traceID, ID: tracetree.Line(w.SpanID), Name: tracetree.Line(w.Name),
		Start: time.Unix(0, start).UTC(), Duration: time.Duration(duration), Fields: map[string]string{}}
	for _, a := range w.Attributes {
		key, value := tracetree.Line(a.Key), tracetree.Line(a.Value.String())
		if other, ok := s.Fields[key]; ok && other != value {
			value = other + ", " + value
		}
		s.Fields[key] = value
	}
	return s
}
