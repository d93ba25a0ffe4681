package tempoblock

import (
	"bytes"
	"fmt"

	"github.com/parquet-go/parquet-go"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// traceRow is a decoded row.
type traceRow struct {
	id        trace.ID
	resources []resourceSpans
}

type resourceSpans struct {
	attributeSet
	scopes []scopeSpans
}

type scopeSpans struct {
	attributeSet
	name, version []byte
	spans         []span
}

type span struct {
	trace.Span
	attributeSet
	duration uint64
	events   []event
	links    []link
	linkList []byte // the links as protobuf
}

type event struct {
	attributeSet
	sinceStart uint64
	time       uint64 // replaces sinceStart if absolute
	absolute   bool
	name       []byte
}

type link struct {
	trace.Link
	attributeSet
}

// attributeSet holds the attributes of a resource, scope, span, event or link.
type attributeSet struct {
	attrs     []attribute
	dedicated []attribute
	dropped   uint32
}

type attribute struct {
	key     []byte
	isArray bool
	values  []trace.Value
	json    []byte // AnyValue of a type without a column
	proto   []byte // AnyValue as protobuf
}

func (a *attribute) add(v trace.Value) { a.values = append(a.values, v) }

func (a *attribute) setJSON(v parquet.Value) {
	if len(v.ByteArray()) > 0 {
		a.json = clone(v)
	}
}

// addDedicated adds a value of a dedicated column. Several values are an array.
func (s *attributeSet) addDedicated(key string, v trace.Value) {
	if n := len(s.dedicated); n > 0 && string(s.dedicated[n-1].key) == key {
		s.dedicated[n-1].add(v)
		s.dedicated[n-1].isArray = true
		return
	}
	s.dedicated = append(s.dedicated, attribute{key: []byte(key), values: []trace.Value{v}})
}

// element returns element i of a list, which grows if necessary.
func element[T any](list *[]T, i int) *T {
	for len(*list) <= i {
		*list = append(*list, *new(T))
	}
	return &(*list)[i]
}

func clone(v parquet.Value) []byte { return bytes.Clone(v.ByteArray()) }

func stringValue(v parquet.Value) trace.Value     { return trace.StringValue(clone(v)) }
func intValue(v parquet.Value) trace.Value        { return trace.IntValue(v.Int64()) }
func doubleValue(v parquet.Value) trace.Value     { return trace.DoubleValue(v.Double()) }
func boolValue(v parquet.Value) trace.Value       { return trace.BoolValue(v.Boolean()) }
func spanKind(v parquet.Value) trace.SpanKind     { return trace.SpanKind(v.Int64()) }
func statusCode(v parquet.Value) trace.StatusCode { return trace.StatusCode(v.Int64()) }

// decode decodes a row. The levels of each value determine its place in the nested lists.
func decode(row parquet.Row, cols []column) *traceRow {
	t := new(traceRow)
	var at [8]int
	row.Range(func(n int, values []parquet.Value) bool {
		c := &cols[n]
		if c.set == nil {
			return true
		}
		for i := range values {
			v := &values[i]
			if r := v.RepetitionLevel(); i > 0 && r > 0 {
				at[r-1]++
				clear(at[r:])
			} else {
				clear(at[:])
			}
			if v.DefinitionLevel() == c.max {
				c.set(t, at[:], *v)
			}
		}
		return true
	})
	return t
}

// otlp adds the trace to a builder.
func (t *traceRow) otlp(b *trace.Builder) error {
	for i := range t.resources {
		r := &t.resources[i]
		g, err := r.group()
		if err != nil {
			return err
		}
		b.SetResource(&g)
		for j := range r.scopes {
			s := &r.scopes[j]
			if g, err = s.group(); err != nil {
				return err
			}
			b.SetScope(&g)
			for k := range s.spans {
				if err := s.spans[k].complete(t.id); err != nil {
					return err
				}
				b.AddSpan(&s.spans[k].Span)
			}
		}
	}
	return nil
}

func (r *resourceSpans) group() (trace.Group, error) {
	attrs, err := r.list()
	return trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs, DroppedAttributes: r.dropped})}, err
}

func (s *scopeSpans) group() (trace.Group, error) {
	attrs, err := s.list()
	scope := trace.Scope{Name: s.name, Version: s.version, Attrs: attrs, DroppedAttributes: s.dropped}
	return trace.Group{Raw: trace.AppendScope(nil, &scope)}, err
}

// complete sets the remaining fields of s.Span from the decoded columns.
func (s *span) complete(id trace.ID) (err error) {
	s.TraceID, s.End, s.DroppedAttributes = id, s.Start+s.duration, s.dropped
	if s.Attrs, err = s.list(); err != nil {
		return err
	}
	for i := range s.events {
		e := &s.events[i]
		attrs, err := e.list()
		if err != nil {
			return err
		}
		if !e.absolute {
			e.time = s.Start + e.sinceStart
		}
		s.Events = trace.AppendEvent(s.Events, &trace.Event{Time: e.time, Name: e.name, Attrs: attrs, DroppedAttributes: e.dropped})
	}
	for i := range s.links {
		l := &s.links[i]
		if l.Attrs, err = l.list(); err != nil {
			return err
		}
		l.DroppedAttributes = l.dropped
		s.Links = trace.AppendLink(s.Links, &l.Link)
	}
	s.Links, err = appendLinks(s.Links, s.linkList)
	return err
}

// list returns the attributes in OTLP form.
func (s *attributeSet) list() ([]trace.Attr, error) {
	out := make([]trace.Attr, 0, len(s.attrs)+len(s.dedicated))
	for _, list := range [][]attribute{s.dedicated, s.attrs} {
		for i := range list {
			v, err := list[i].value()
			if err != nil {
				return nil, fmt.Errorf("attribute %q: %w", list[i].key, err)
			}
			out = append(out, trace.Attr{Key: list[i].key, Value: v})
		}
	}
	return out, nil
}

func (a *attribute) value() (trace.Value, error) {
	switch {
	case a.json != nil:
		return parseJSON(a.json)
	case len(a.proto) > 0:
		return parseProto(a.proto)
	case a.isArray:
		v := trace.Value{Kind: trace.KindArray}
		for i := range a.values {
			v.Bytes = trace.AppendElement(v.Bytes, &a.values[i])
		}
		return v, nil
	case len(a.values) == 0:
		return trace.Value{}, nil
	}
	return a.values[0], nil
}

// parseJSON decodes an AnyValue in OTLP/JSON.
func parseJSON(raw []byte) (trace.Value, error) {
	const before, after = `{"resourceSpans":[{"resource":{"attributes":[{"key":"k","value":`, `}]},"scopeSpans":[{}]}]}`
	otlp, err := trace.FromJSON(nil, append(append([]byte(before), raw...), after...))
	if err != nil {
		return trace.Value{}, err
	}
	var v jsonVisitor
	if err := trace.Walk(otlp, &v); err != nil {
		return trace.Value{}, err
	}
	return v.value, nil
}

// jsonVisitor takes the first attribute of a resource.
type jsonVisitor struct{ value trace.Value }

// Resource implements trace.Visitor.
func (v *jsonVisitor) Resource(g *trace.Group) error {
	var r trace.Resource
	if err := trace.DecodeResource(g.Raw, &r); err != nil || len(r.Attrs) == 0 {
		return err
	}
	v.value = r.Attrs[0].Value
	return nil
}

// Scope implements trace.Visitor.
func (v *jsonVisitor) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (v *jsonVisitor) Span([]byte) error { return nil }
