package tempotest

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The model of the test blocks: what a trace contains, independent of its encoding.
type (
	attr struct {
		key   string
		value any // string, int64, float64, bool, a slice of one of these, or a map
	}
	modelEvent struct {
		after uint64
		name  string
		attrs []attr
	}
	modelSpan struct {
		id, parent    byte
		name, message string
		kind, status  int64
		start, length uint64
		attrs         []attr
		events        []modelEvent
		links         []byte // ids of traces
	}
	modelScope struct {
		name  string
		attrs []attr
		spans []modelSpan
	}
	modelResource struct {
		attrs  []attr
		scopes []modelScope
	}
	// Trace is a trace of a test block.
	Trace struct {
		id        byte
		resources []modelResource
	}
)

// Traces returns the traces of the test blocks.
func Traces() []Trace {
	const start = 1_700_000_000_000_000_000
	var out []Trace
	for i := range byte(40) {
		spans := []modelSpan{{id: 1, name: "root", kind: 2, status: 2, message: "failed", start: start + uint64(i)*1e9, length: 5e6,
			attrs: []attr{{"http.method", "GET"}, {"http.status_code", int64(200 + int(i)%3)}, {"http.route", "/a"}, {"tags", []string{"x", "", "y"}}, {"ratio", 0.5}, {"hot", i%2 == 0},
				{"ports", []int64{1, 2}}, {"none", []string{}}, {"map", map[string]any{"kvlistValue": map[string]any{"values": []any{map[string]any{"key": "a", "value": map[string]any{"intValue": "7"}}}}}}},
			events: []modelEvent{{after: 1e6, name: "exception", attrs: []attr{{"exception.type", "io"}, {"retry", int64(i)}}}, {after: 2e6, name: "end"}}, links: []byte{7}}}
		for k := range i % 4 {
			spans = append(spans, modelSpan{id: 2 + k, parent: 1, name: fmt.Sprint("child ", k), kind: 3, start: start + uint64(i)*1e9 + 1e6, length: 1e6, attrs: []attr{{"n", int64(k)}}})
		}
		out = append(out, Trace{id: i + 1, resources: []modelResource{
			{attrs: []attr{{"service.name", "shop"}, {"k8s.pod.name", fmt.Sprint("pod-", i%3)}, {"cpu", int64(4)}}, scopes: []modelScope{{name: "lib", attrs: []attr{{"v", "1"}}, spans: spans}}},
			{attrs: []attr{{"other", "x"}}, scopes: []modelScope{{spans: []modelSpan{{id: 90, parent: 1, name: "elsewhere", start: start, length: 1}}}}},
		}})
	}
	return out
}

// ID returns the id of the trace.
func (t *Trace) ID() trace.ID { return traceID(t.id) }

func traceID(n byte) trace.ID    { return trace.ID{0, n, 15: n} }
func spanID(n byte) trace.SpanID { return trace.SpanID{n, 7: n} }

// OTLP returns the trace as TracesData.
func (t *Trace) OTLP() []byte {
	var b trace.Builder
	for _, r := range t.resources {
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: encodeAttrs(r.attrs)})})
		for _, s := range r.scopes {
			b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &trace.Scope{Name: []byte(s.name), Attrs: encodeAttrs(s.attrs)})})
			for _, x := range s.spans {
				out := trace.Span{TraceID: traceID(t.id), SpanID: spanID(x.id), Name: []byte(x.name), Kind: trace.SpanKind(x.kind), StatusCode: trace.StatusCode(x.status),
					StatusMessage: []byte(x.message), Start: x.start, End: x.start + x.length, Attrs: encodeAttrs(x.attrs)}
				if x.parent != 0 {
					out.ParentID = spanID(x.parent)
				}
				for _, e := range x.events {
					out.Events = trace.AppendEvent(out.Events, &trace.Event{Time: x.start + e.after, Name: []byte(e.name), Attrs: encodeAttrs(e.attrs)})
				}
				for _, l := range x.links {
					out.Links = trace.AppendLink(out.Links, &trace.Link{TraceID: traceID(l), SpanID: spanID(l)})
				}
				b.AddSpan(&out)
			}
		}
	}
	return b.Append(nil)
}

func encodeAttrs(attrs []attr) (out []trace.Attr) {
	for _, a := range attrs {
		out = append(out, trace.Attr{Key: []byte(a.key), Value: encodeValue(a.value)})
	}
	return out
}

func encodeValue(v any) trace.Value {
	list := func(n int, at func(int) any) trace.Value {
		out := trace.Value{Kind: trace.KindArray}
		for i := range n {
			e := encodeValue(at(i))
			out.Bytes = trace.AppendElement(out.Bytes, &e)
		}
		return out
	}
	switch v := v.(type) {
	case string:
		return trace.StringValue([]byte(v))
	case int64:
		return trace.IntValue(v)
	case float64:
		return trace.DoubleValue(v)
	case bool:
		return trace.BoolValue(v)
	case []string:
		return list(len(v), func(i int) any { return v[i] })
	case []int64:
		return list(len(v), func(i int) any { return v[i] })
	}
	inner := trace.Attr{Key: []byte("a"), Value: trace.IntValue(7)}
	return trace.Value{Kind: trace.KindMap, Bytes: trace.AppendAttr(nil, 1, &inner)}
}

// Describe returns the spans of a trace as sorted JSON, in which the order of attributes
// does not matter.
func Describe(otlp []byte) (string, error) {
	otlp, err := trace.AppendComplete(nil, otlp)
	if err != nil {
		return "", err
	}
	raw, err := trace.AppendJSON(nil, otlp, trace.JSONOptions{})
	if err != nil {
		return "", err
	}
	var v any
	if err := json.Unmarshal(raw, &v); err != nil {
		return "", err
	}
	out, err := json.MarshalIndent(sorted(v), "", " ")
	return string(out), err
}

// sorted sorts the lists of attributes, resources, scopes and spans by their JSON.
func sorted(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for k := range v {
			v[k] = sorted(v[k])
			list, ok := v[k].([]any)
			if ok && (strings.HasSuffix(k, "ttributes") || strings.HasSuffix(k, "pans") || k == "batches") {
				sortByJSON(list)
			}
		}
	case []any:
		for i := range v {
			v[i] = sorted(v[i])
		}
	}
	return v
}
