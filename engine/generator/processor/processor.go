// Package processor turns spans into metrics: [SpanMetrics], [ServiceGraphs] and [HostInfo].
//
// Names, labels and settings are those of Tempo's metrics-generator. A processor is given the spans of one tenant,
// resource by resource, and updates series in a [registry.Registry]. It is not safe for concurrent use.
package processor

import (
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/engine/trace"
)

// Processor derives metrics from the spans of one tenant.
type Processor interface {
	// Resource announces the resource of the spans that follow.
	Resource(r *Resource)
	// Span adds a span.
	Span(s *Span)
	// Tick expires state that waits for further spans.
	Tick(now time.Time)
}

// Resource is the origin of spans.
type Resource struct {
	Raw      []byte // the encoded Resource message
	Service  []byte // service.name
	Job      []byte // service.namespace/service.name
	Instance []byte // service.instance.id
}

var identity = []string{"service.name", "service.namespace", "service.instance.id"}

// Read reads an encoded Resource message, which r refers to afterwards.
func (r *Resource) Read(raw []byte) {
	var found [3]trace.Value
	trace.FindResourceAttrs(raw, identity, found[:])
	*r = Resource{Raw: raw, Service: text(&found[0]), Instance: text(&found[2])}
	r.Job = r.Service
	if namespace := text(&found[1]); len(namespace) > 0 && len(r.Service) > 0 {
		r.Job = slices.Concat(namespace, []byte("/"), r.Service)
	}
}

// Span is a span with its encoded form.
type Span struct {
	trace.Summary
	Raw []byte
}

// text returns an attribute value as label text, without copying a string.
func text(v *trace.Value) []byte {
	if v.Kind == trace.KindString {
		return v.Bytes
	}
	return appendText(nil, v)
}

// appendText appends an attribute value as label text.
func appendText(dst []byte, v *trace.Value) []byte {
	switch v.Kind {
	case trace.KindString, trace.KindBytes:
		return append(dst, v.Bytes...)
	case trace.KindBool:
		return strconv.AppendBool(dst, v.Bool())
	case trace.KindInt:
		return strconv.AppendInt(dst, v.Int, 10)
	case trace.KindDouble:
		return strconv.AppendFloat(dst, v.Float(), 'g', -1, 64)
	case trace.KindArray:
		dst = append(dst, '[')
		first := true
		for e, err := range v.Elements() {
			if err != nil {
				break
			}
			if !first {
				dst = append(dst, ',')
			}
			first = false
			dst = appendText(dst, &e)
		}
		return append(dst, ']')
	}
	return dst
}

// attributes reads the values of some attributes, of the resource or else of the span.
type attributes struct {
	keys     []string
	resource []trace.Value
	values   []trace.Value
	missing  bool // whether spans have to be searched
	text     []byte
}

func newAttributes(keys []string) attributes {
	return attributes{keys: keys, resource: make([]trace.Value, len(keys)), values: make([]trace.Value, len(keys))}
}

func (a *attributes) readResource(r *Resource) {
	if len(a.keys) == 0 {
		return
	}
	clear(a.resource)
	a.missing = trace.FindResourceAttrs(r.Raw, a.keys, a.resource) < len(a.keys)
}

func (a *attributes) readSpan(s *Span) {
	if len(a.keys) == 0 {
		return
	}
	copy(a.values, a.resource)
	a.text = a.text[:0]
	if a.missing {
		trace.FindSpanAttrs(s.Raw, a.keys, a.values)
	}
}

// get returns the text of attribute i, valid until the next span.
func (a *attributes) get(i int) []byte {
	v := &a.values[i]
	if v.Kind == trace.KindString {
		return v.Bytes
	}
	from := len(a.text)
	a.text = appendText(a.text, v)
	return a.text[from:len(a.text):len(a.text)]
}

// LabelName returns the label of an attribute: characters that a label cannot have become underscores.
func LabelName(attribute string) string {
	name := []byte(attribute)
	for i, c := range name {
		if !('a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || c == '_' || '0' <= c && c <= '9') {
			name[i] = '_'
		}
	}
	if len(name) > 0 && '0' <= name[0] && name[0] <= '9' {
		return "_" + string(name)
	}
	return string(name)
}

// multiplier returns how many spans a sampled span stands for.
type multiplier struct {
	traceState bool
	key        []string
	found      [1]trace.Value
}

func newMultiplier(traceState bool, key string) multiplier {
	m := multiplier{traceState: traceState}
	if key != "" {
		m.key = []string{key}
	}
	return m
}

func (m *multiplier) of(r *Resource, s *Span) float64 {
	if m.traceState {
		if w := trace.SamplingWeight(s.TraceState); w != 1 {
			return w
		}
	}
	if m.key == nil {
		return 1
	}
	m.found[0] = trace.Value{}
	if trace.FindSpanAttrs(s.Raw, m.key, m.found[:]) == 0 {
		trace.FindResourceAttrs(r.Raw, m.key, m.found[:])
	}
	ratio := 0.0
	switch v := &m.found[0]; v.Kind {
	case trace.KindDouble:
		ratio = v.Float()
	case trace.KindInt:
		ratio = float64(v.Int)
	}
	if ratio <= 0 || ratio > 1 {
		return 1
	}
	return 1 / ratio
}

var (
	kindNames   = enumNames("SPAN_KIND_", "UNSPECIFIED", "INTERNAL", "SERVER", "CLIENT", "PRODUCER", "CONSUMER")
	statusNames = enumNames("STATUS_CODE_", "UNSET", "OK", "ERROR")
)

func enumNames(prefix string, names ...string) [][]byte {
	out := make([][]byte, len(names))
	for i, n := range names {
		out[i] = []byte(prefix + n)
	}
	return out
}

// enumName returns the name of a number, that of 0 when it has none.
func enumName[T ~int32](names [][]byte, n T) []byte {
	if n < 0 || int(n) >= len(names) {
		n = 0
	}
	return names[n]
}
