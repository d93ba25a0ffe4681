// Package processor turns spans into metrics: [SpanMetrics], [ServiceGraphs] and [HostInfo].
//
// Names, labels and settings are those of Tempo's metrics-generator. A processor is given the spans of one tenant,
// resource by resource, and updates series in a [registry.Registry]. It is not safe for concurrent use.
package processor

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/internal/spans/trace"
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

// KindName returns the label value of the span's kind, such as SPAN_KIND_SERVER.
func (s *Span) KindName() string { return string(enumName(kindNames, s.Kind)) }

// StatusName returns the label value of the span's status, such as STATUS_CODE_OK.
func (s *Span) StatusName() string { return string(enumName(statusNames, s.StatusCode)) }

// LabelValue returns an attribute value as label text.
func LabelValue(v *trace.Value) string { return string(text(v)) }

// text returns an attribute value as label text, without copying a string.
func text(v *trace.Value) []byte {
	if v.Kind == trace.KindString {
		return v.Bytes
	}
	return appendText(nil, v)
}

// appendText appends an attribute value as label text. The format is Tempo's, so that series keep their labels: bytes
// are empty, and nothing separates the members of arrays and maps.
func appendText(dst []byte, v *trace.Value) []byte {
	switch v.Kind {
	case trace.KindString:
		return append(dst, v.Bytes...)
	case trace.KindBool:
		return strconv.AppendBool(dst, v.Bool())
	case trace.KindInt:
		return strconv.AppendInt(dst, v.Int, 10)
	case trace.KindDouble:
		return strconv.AppendFloat(dst, v.Float(), 'f', -1, 64)
	case trace.KindArray:
		dst = append(dst, '[')
		for e, err := range v.Elements() {
			if err != nil {
				break
			}
			dst = appendText(dst, &e)
		}
		return append(dst, ']')
	case trace.KindMap:
		dst = append(dst, '{')
		for e, err := range v.Entries() {
			if err != nil {
				break
			}
			dst = appendText(append(append(dst, e.Key...), ':'), &e.Value)
		}
		return append(dst, '}')
	}
	return dst
}

// as returns v if it is of a kind, and otherwise a zero value.
func as(kind trace.ValueKind, v *trace.Value) *trace.Value {
	if v.Kind != kind {
		return &trace.Value{}
	}
	return v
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
	name := strings.Map(func(c rune) rune {
		if 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' {
			return c
		}
		return '_'
	}, attribute)
	if startsWithDigit(name) {
		return "_" + name
	}
	return name
}

func startsWithDigit(s string) bool { return s != "" && '0' <= s[0] && s[0] <= '9' }

// dimensionName returns the label of an attribute in span metrics. The names of intrinsic labels are reserved even
// where those are off, and so are job and instance with target info.
func dimensionName(r *registry.Registry, attribute string, targetInfo bool) string {
	name := r.CutName(LabelName(attribute))
	switch name {
	case "service", "span_name", "span_kind", "status_code", "status_message":
		return "__" + name
	case "job", "instance":
		if targetInfo {
			return "__" + name
		}
	}
	return name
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

// unsampled matches a trace state with the threshold 0, which says that every span was kept.
var unsampled = regexp.MustCompile(`(^|,)\s*ot=([^,]*;)?th:0+\s*($|[;,])`)

// of takes the first that exists: the threshold in the trace state, the span's ratio, the resource's ratio.
func (m *multiplier) of(r *Resource, s *Span) float64 {
	if m.traceState && len(s.TraceState) > 0 {
		if w := trace.SamplingWeight(s.TraceState); w != 1 || m.key == nil || unsampled.Match(s.TraceState) {
			return w
		}
	}
	if m.key == nil {
		return 1
	}
	if w := m.inverse(trace.FindSpanAttrs, s.Raw); w > 0 {
		return w
	}
	return cmp.Or(m.inverse(trace.FindResourceAttrs, r.Raw), 1)
}

// inverse returns the inverse of the ratio in a message, or 0 unless that is a positive double.
func (m *multiplier) inverse(find func([]byte, []string, []trace.Value) int, message []byte) float64 {
	m.found[0] = trace.Value{}
	find(message, m.key, m.found[:])
	if w := 1 / as(trace.KindDouble, &m.found[0]).Float(); w > 0 && !math.IsInf(w, 1) {
		return w
	}
	return 0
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
