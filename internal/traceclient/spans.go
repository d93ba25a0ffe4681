package traceclient

import (
	"encoding/json"
	"time"

	"github.com/ringctl/ringctl/internal/explore"
	"github.com/ringctl/ringctl/internal/tracetree"
)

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
	Attributes                       []explore.KeyValue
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
