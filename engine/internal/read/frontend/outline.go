package frontend

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// typeOutline is requested by AI assistants. Its format is compact and may change.
const typeOutline = "application/vnd.grafana.llm"

func wantsOutline(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), typeOutline) }

// maxOutlineDepth bounds the nesting of spans. Deeper spans are listed at the top.
const maxOutlineDepth = 500

// outline is a trace in which each span contains its children.
type outline struct {
	Start time.Time `json:"start,omitzero"`
	// Services has the resource attributes of each service.
	Services map[string]map[string]any `json:"services"`
	Spans    []*outlineSpan            `json:"spans"`
	// Missing describes what the response lacks.
	Missing string `json:"missing,omitempty"`
}

type outlineSpan struct {
	ID         string         `json:"id"`
	Name       string         `json:"name"`
	Service    string         `json:"service,omitempty"`
	Kind       string         `json:"kind,omitempty"`
	Offset     float64        `json:"offsetMs"` // since the start of the trace
	Duration   float64        `json:"durationMs"`
	Status     string         `json:"status,omitempty"`
	Message    string         `json:"message,omitempty"`
	Attributes map[string]any `json:"attributes,omitempty"`
	Events     []outlineEvent `json:"events,omitempty"`
	Children   []*outlineSpan `json:"children,omitempty"`

	id, parent trace.SpanID
	start      uint64
	placed     bool
}

type outlineEvent struct {
	Name       string         `json:"name"`
	Offset     float64        `json:"offsetMs"`
	Attributes map[string]any `json:"attributes,omitempty"`
}

// appendOutline appends the outline of an encoded trace.
func (s *session) appendOutline(dst, otlp []byte, missing []string) ([]byte, error) {
	if err := s.responseMemory().reserve(jsonPerByte * len(otlp)); err != nil {
		return nil, err
	}
	o := outliner{outline: outline{Services: map[string]map[string]any{}, Missing: strings.Join(missing, "; ")}}
	if err := trace.Walk(otlp, &o); err != nil {
		return nil, err
	}
	o.nest()
	b, err := json.Marshal(&o.outline)
	return append(dst, b...), err
}

// outliner collects the spans of a trace.
type outliner struct {
	outline
	service string
	all     []*outlineSpan
	span    trace.Span // reused
}

// Resource implements trace.Visitor.
func (o *outliner) Resource(g *trace.Group) error {
	var r trace.Resource
	if err := trace.DecodeResource(g.Raw, &r); err != nil {
		return err
	}
	attrs := trace.PlainAttrs(r.Attrs)
	o.service, _ = attrs["service.name"].(string)
	delete(attrs, "service.name")
	o.Services[o.service] = attrs
	return nil
}

// Scope implements trace.Visitor.
func (o *outliner) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (o *outliner) Span(raw []byte) error {
	s := &o.span
	if err := trace.DecodeSpan(raw, s); err != nil {
		return err
	}
	out := &outlineSpan{ID: s.SpanID.String(), Name: string(s.Name), Service: o.service, Message: string(s.StatusMessage),
		Duration: milliseconds(s.Start, s.End), Attributes: trace.PlainAttrs(s.Attrs), id: s.SpanID, parent: s.ParentID, start: s.Start}
	if s.Kind != trace.SpanKindUnspecified {
		out.Kind = traceql.KindName(int64(s.Kind))
	}
	if s.StatusCode != trace.StatusUnset {
		out.Status = traceql.StatusName(int64(s.StatusCode))
	}
	for e, err := range trace.EachEvent(s.Events) {
		if err != nil {
			return err
		}
		out.Events = append(out.Events, outlineEvent{string(e.Name), milliseconds(s.Start, e.Time), trace.PlainAttrs(e.Attrs)})
	}
	o.all = append(o.all, out)
	return nil
}

// nest puts each span into its parent, in the order of their start.
func (o *outliner) nest() {
	slices.SortStableFunc(o.all, func(a, b *outlineSpan) int { return cmp.Compare(a.start, b.start) })
	children := map[trace.SpanID][]*outlineSpan{}
	known := map[trace.SpanID]bool{}
	for _, s := range o.all {
		s.Offset = milliseconds(o.all[0].start, s.start)
		children[s.parent] = append(children[s.parent], s)
		known[s.id] = true
	}
	if len(o.all) > 0 {
		o.Start = time.Unix(0, int64(o.all[0].start)).UTC()
	}
	var place func(s *outlineSpan, depth int)
	place = func(s *outlineSpan, depth int) {
		s.placed = true
		for _, c := range children[s.id] {
			if !c.placed && depth < maxOutlineDepth {
				s.Children = append(s.Children, c)
				place(c, depth+1)
			}
		}
	}
	for _, roots := range []bool{true, false} { // without roots: spans that are too deep, or their own ancestors
		for _, s := range o.all {
			if !s.placed && (!roots || !known[s.parent]) {
				o.Spans = append(o.Spans, s)
				place(s, 0)
			}
		}
	}
}

func milliseconds(from, to uint64) float64 { return float64(int64(to-from)/1000) / 1000 }
