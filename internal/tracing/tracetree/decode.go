package tracetree

import (
	"math"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

var (
	kinds    = []string{"unspecified", "internal", "server", "client", "producer", "consumer"}
	statuses = []string{"unset", "ok", "error"}
)

// nameOf returns the name of a number in an enumeration; the first one for unknown numbers.
func nameOf(names []string, n int) string {
	if n < 0 || n >= len(names) {
		n = 0
	}
	return names[n]
}

// decoder collects spans in the order of the message.
type decoder struct {
	spans    []Span
	resource map[string]any // shared by its spans
	service  string
	scope    string
	span     trace.Span
}

func attributes(attrs []trace.Attr) map[string]any { return printableMap(trace.PlainAttrs(attrs)) }

func nanoseconds(t uint64) int64 { return int64(min(t, math.MaxInt64)) }

// Resource implements trace.Visitor.
func (d *decoder) Resource(g *trace.Group) error {
	var r trace.Resource
	err := trace.DecodeResource(g.Raw, &r)
	plain := trace.PlainAttrs(r.Attrs)
	service, _ := plain["service.name"].(string)
	d.service = Line(service) // as in the labels of metrics, which keep the line ends of Windows
	d.resource = printableMap(plain)
	return err
}

// Scope implements trace.Visitor.
func (d *decoder) Scope(g *trace.Group) error {
	var s trace.Scope
	err := trace.DecodeScope(g.Raw, &s)
	d.scope = Line(strings.TrimSpace(string(s.Name) + " " + string(s.Version)))
	return err
}

// Span implements trace.Visitor.
func (d *decoder) Span(raw []byte) error {
	in := &d.span
	if err := trace.DecodeSpan(raw, in); err != nil {
		return err
	}
	s := Span{
		ID: in.SpanID.String(), Service: d.service, Name: Line(string(in.Name)), Kind: nameOf(kinds, int(in.Kind)),
		Status: nameOf(statuses, int(in.StatusCode)), StatusMessage: Text(string(in.StatusMessage)),
		Attributes: attributes(in.Attrs), Resource: d.resource, Scope: d.scope,
		start: nanoseconds(in.Start), end: nanoseconds(in.End), Weight: trace.SamplingWeight(in.TraceState),
	}
	if !in.ParentID.IsZero() {
		s.ParentID = in.ParentID.String()
	}
	for e, err := range trace.EachEvent(in.Events) {
		if err != nil {
			return err
		}
		s.Events = append(s.Events, Event{Line(string(e.Name)), time.Duration(nanoseconds(e.Time)), attributes(e.Attrs)})
	}
	for l, err := range trace.EachLink(in.Links) {
		if err != nil {
			return err
		}
		s.Links = append(s.Links, Link{l.TraceID.String(), l.SpanID.String(), attributes(l.Attrs)})
	}
	d.spans = append(d.spans, s)
	return nil
}
