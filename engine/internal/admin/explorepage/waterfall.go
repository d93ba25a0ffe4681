package explorepage

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html/template"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// waterfall is the JSON from which web/waterfall.js draws the rows that are in sight. Times are nanoseconds from the
// start of the trace.
type waterfall struct {
	Duration time.Duration  `json:"duration"`
	Spans    []waterfallRow `json:"spans"`
	// Resources are shared by their spans.
	Resources [][]field `json:"resources"`
	// Runs are by the index of their first span.
	Runs map[int]tracetree.Run `json:"runs"`
	// ID and Start, in Unix milliseconds, fill the template LogsURL.
	ID      string `json:"id"`
	Start   int64  `json:"start"`
	LogsURL string `json:"logsUrl,omitempty"`
}

type waterfallRow struct {
	ID          string              `json:"id"`
	Service     string              `json:"service"`
	Color       string              `json:"color"`
	Name        string              `json:"name"`
	Label       string              `json:"label,omitempty"`
	Skew        time.Duration       `json:"skew,omitempty"`
	Kind        string              `json:"kind"`
	Status      string              `json:"status"`
	Failed      bool                `json:"failed,omitempty"`
	Message     string              `json:"message,omitempty"`
	Scope       string              `json:"scope,omitempty"`
	Depth       int                 `json:"depth"`
	Parent      int                 `json:"parent"`
	End         int                 `json:"end"`
	ErrorsBelow int                 `json:"errorsBelow,omitempty"`
	Offset      time.Duration       `json:"offset"`
	Duration    time.Duration       `json:"duration"`
	Critical    time.Duration       `json:"critical"`
	OnPath      bool                `json:"onPath,omitempty"`
	Segments    []tracetree.Segment `json:"segments,omitempty"`
	Resource    int                 `json:"resource"`
	Attributes  []field             `json:"attributes,omitempty"`
	Events      []event             `json:"events,omitempty"`
	Links       []link              `json:"links,omitempty"`
}

// field is the key and the value of an attribute. Values are text, because JavaScript rounds large integers.
type field [2]string

type event struct {
	Name       string        `json:"name"`
	Offset     time.Duration `json:"offset"`
	Attributes []field       `json:"attributes"`
}

type link struct {
	Trace      string  `json:"trace"`
	Span       string  `json:"span"`
	Attributes []field `json:"attributes"`
}

// encodeWaterfall returns JSON that is safe in a script element, because the encoder escapes <, > and &.
func encodeWaterfall(t *traceView, logsURL string) (template.JS, error) {
	w := &waterfall{Duration: t.Duration, Spans: make([]waterfallRow, len(t.Spans)),
		Runs: t.Runs(), ID: t.ID, Start: t.Start.UnixMilli(), LogsURL: logsURL}
	resources := map[uintptr]int{} // the spans of a resource share its map
	for i := range t.Spans {
		s := &t.Spans[i]
		identity := reflect.ValueOf(s.Resource).Pointer()
		if _, known := resources[identity]; !known {
			resources[identity], w.Resources = len(w.Resources), append(w.Resources, fields(s.Resource))
		}
		row := waterfallRow{ID: s.ID, Service: s.Service, Color: t.Color(s.Service), Name: s.Name, Kind: s.Kind,
			Status: s.Status, Message: s.StatusMessage, Scope: s.Scope, Depth: s.Depth, Parent: s.Parent, End: s.End,
			ErrorsBelow: s.ErrorsBelow, Offset: s.Offset, Duration: s.Duration, Critical: s.Critical, OnPath: s.OnPath,
			Segments: s.Segments, Resource: resources[identity], Attributes: fields(s.Attributes),
			Label: s.Label(), Skew: s.Skew}
		if failure := s.UnmarkedFailure(); failure != "" {
			row.Message = failure + ", although the sender has not set the status of the span."
		}
		row.Failed = s.Failed()
		for _, e := range s.Events {
			row.Events = append(row.Events, event{e.Name, e.Offset, fields(e.Attributes)})
		}
		for _, l := range s.Links {
			row.Links = append(row.Links, link{l.TraceID, l.SpanID, fields(l.Attributes)})
		}
		w.Spans[i] = row
	}
	encoded, err := json.Marshal(w)
	return template.JS(encoded), err
}

// fields returns attributes sorted by key.
func fields(attributes map[string]any) []field {
	all := make([]field, 0, len(attributes))
	for key, value := range attributes {
		all = append(all, field{key, valueText(value)})
	}
	slices.SortFunc(all, func(a, b field) int { return cmp.Compare(a[0], b[0]) })
	return all
}

// valueText formats the value of an attribute. Arrays and maps become JSON.
func valueText(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case float64:
		return tracetree.FormatFloat(v)
	case []any, map[string]any, nil:
		var text strings.Builder
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(v) // the values of attributes are valid JSON
		return strings.TrimSpace(text.String())
	}
	return fmt.Sprint(value)
}
