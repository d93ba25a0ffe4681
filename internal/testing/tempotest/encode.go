package tempotest

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// Layout describes a block with any spans.
type Layout struct {
	Version     int // 3, 4 or 5
	GroupTraces int // traces of a row group
	PageBytes   int
	// PageVersion is 2 as in Tempo, or 1.
	PageVersion int
	// Text and Number are the attributes of spans with a dedicated column. Text has one in resources too.
	Text, Number string
	// Gzip compresses the columns that Tempo does not compress, as another program might.
	Gzip bool
}

// UploadOTLP uploads a block with the spans of some messages, including copies.
func UploadOTLP(t testing.TB, b Bucket, l Layout, tenantID, id string, messages [][]byte) {
	t.Helper()
	e := encoder{l, t}
	traces := map[string][]any{}
	for _, m := range messages {
		var data tracepb.TracesData
		e.must(proto.Unmarshal(m, &data))
		for _, r := range data.GetResourceSpans() {
			for _, s := range r.GetScopeSpans() {
				for id, spans := range byTrace(s.GetSpans()) {
					traces[id] = append(traces[id], e.resource(r, s, spans))
				}
			}
		}
	}
	var data bytes.Buffer
	schema := parquet.NewSchema("Trace", e.schema())
	codec := parquet.Compression(&parquet.Uncompressed)
	if l.Gzip {
		codec = parquet.Compression(&parquet.Gzip)
	}
	w := parquet.NewWriter(&data, schema, codec,
		parquet.PageBufferSize(l.PageBytes), parquet.DataPageVersion(l.PageVersion),
		parquet.MaxRowsPerRowGroup(int64(l.GroupTraces)))
	for _, id := range slices.Sorted(maps.Keys(traces)) {
		columns := make([][]parquet.Value, len(schema.Columns()))
		shred(columns, 0, schema, record{"TraceID": id, "rs": traces[id]}, levels{})
		_, err := w.WriteRows([]parquet.Row{slices.Concat(columns...)})
		e.must(err)
	}
	e.must(w.Close())
	dedicated := fmt.Sprintf(`{"n":%q},{"s":"resource","n":%[1]q},{"n":%q,"t":"int"}`, l.Text, l.Number)
	meta := fmt.Sprintf(`{"format":"vParquet%d","blockID":%q,"tenantID":%q,"startTime":"2023-11-14T22:13:20Z",
		"endTime":"2023-11-14T23:14:00Z","totalObjects":%d,"size":%d,"dedicatedColumns":[%s]}`,
		l.Version, id, tenantID, len(traces), data.Len(), dedicated)
	e.must(b.Put(t.Context(), path.Join(tenantID, id, "data.parquet"), &data, int64(data.Len())))
	e.must(b.Put(t.Context(), path.Join(tenantID, id, "meta.json"), strings.NewReader(meta), int64(len(meta))))
}

func byTrace(spans []*tracepb.Span) map[string][]*tracepb.Span {
	out := map[string][]*tracepb.Span{}
	for _, s := range spans {
		out[string(s.GetTraceId())] = append(out[string(s.GetTraceId())], s)
	}
	return out
}

// record is a group of the schema. Lists are []any. Fields that the schema lacks are left out.
type record = map[string]any

type encoder struct {
	Layout
	t testing.TB
}

func (e encoder) must(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func (e encoder) schema() parquet.Group {
	snappy := func(n parquet.Node) parquet.Node { return parquet.Compressed(n, &parquet.Snappy) }
	raw, number, double, flag := parquet.Leaf(parquet.ByteArrayType), parquet.Int(64), parquet.Leaf(parquet.DoubleType), parquet.Leaf(parquet.BooleanType)
	coded, delta := snappy(parquet.Encoded(parquet.String(), &parquet.RLEDictionary)), parquet.Encoded(number, &parquet.DeltaBinaryPacked)
	list, optional, values, own := parquet.Repeated, parquet.Optional, parquet.Repeated, parquet.Optional
	if e.Version == 3 {
		values = optional
	}
	if e.Version == 5 {
		own = list
	}
	attr := parquet.Group{"Key": coded, "Value": values(coded), "ValueInt": values(snappy(number)),
		"ValueDouble": values(double), "ValueBool": values(flag)}
	dedicated := parquet.Group{"String01": own(coded), "Int01": own(parquet.Compressed(number, &parquet.Zstd))}
	scope := parquet.Group{"Name": coded, "Version": coded}
	span := parquet.Group{"SpanID": raw, "ParentSpanID": raw, "Name": coded, "Kind": delta, "StartTimeUnixNano": delta,
		"DurationNano": delta, "StatusCode": delta, "StatusMessage": snappy(raw), "TraceState": snappy(raw),
		"Attrs": list(attr), "DedicatedAttributes": dedicated}
	if e.Version == 3 {
		attr["ValueArray"], attr["ValueKVList"], span["Links"] = optional(raw), optional(raw), snappy(raw)
		span["Events"] = list(parquet.Group{"TimeUnixNano": delta, "Name": raw, "Attrs": list(parquet.Group{"Key": coded, "Value": raw})})
	} else {
		attr["IsArray"], attr["ValueUnsupported"], scope["Attrs"] = flag, optional(raw), list(attr)
		span["Events"] = list(parquet.Group{"TimeSinceStartNano": delta, "Name": coded, "Attrs": list(attr)})
		span["Links"] = list(parquet.Group{"TraceID": raw, "SpanID": raw, "Attrs": list(attr)})
	}
	return parquet.Group{"TraceID": raw, "rs": list(parquet.Group{
		"Resource": parquet.Group{"ServiceName": coded, "Attrs": list(attr), "DedicatedAttributes": dedicated},
		"ss":       list(parquet.Group{"Scope": scope, "Spans": list(span)}),
	})}
}

// resource returns an element of rs. An empty scope precedes that with the spans.
func (e encoder) resource(r *tracepb.ResourceSpans, s *tracepb.ScopeSpans, spans []*tracepb.Span) record {
	resource, attrs := record{"ServiceName": ""}, r.GetResource().GetAttributes()
	if len(attrs) > 0 && attrs[0].GetKey() == "service.name" {
		resource["ServiceName"], attrs = attrs[0].GetValue().GetStringValue(), attrs[1:]
	}
	e.setAttrs(resource, attrs, "")
	var list []any
	for _, x := range slices.Backward(spans) { // Tempo does not sort spans by their start
		list = append(list, e.span(x))
	}
	scope := record{"Name": s.GetScope().GetName(), "Version": s.GetScope().GetVersion(), "Attrs": e.attrs(s.GetScope().GetAttributes())}
	return record{"Resource": resource, "ss": []any{
		record{"Scope": record{"Name": "unused", "Version": ""}}, record{"Scope": scope, "Spans": list},
	}}
}

func (e encoder) span(s *tracepb.Span) record {
	start := s.GetStartTimeUnixNano()
	out := record{"SpanID": s.GetSpanId(), "ParentSpanID": s.GetParentSpanId(), "Name": s.GetName(), "Kind": int64(s.GetKind()),
		"StartTimeUnixNano": start, "DurationNano": max(s.GetEndTimeUnixNano(), start) - start, "TraceState": s.GetTraceState(),
		"StatusCode": int64(s.GetStatus().GetCode()), "StatusMessage": s.GetStatus().GetMessage()}
	e.setAttrs(out, s.GetAttributes(), e.Number)
	var events, links []any
	for _, x := range s.GetEvents() {
		attrs := e.attrs(x.GetAttributes())
		for i := 0; e.Version == 3 && i < len(attrs); i++ {
			attrs[i] = record{"Key": x.GetAttributes()[i].GetKey(), "Value": e.marshal(x.GetAttributes()[i].GetValue())}
		}
		at := x.GetTimeUnixNano()
		events = append(events, record{"TimeUnixNano": at, "TimeSinceStartNano": at - start, "Name": x.GetName(), "Attrs": attrs})
	}
	var linkList []byte
	for _, x := range s.GetLinks() {
		links = append(links, record{"TraceID": x.GetTraceId(), "SpanID": x.GetSpanId(), "Attrs": e.attrs(x.GetAttributes())})
		linkList = protowire.AppendBytes(protowire.AppendTag(linkList, 1, protowire.BytesType), e.marshal(x))
	}
	if out["Events"], out["Links"] = events, links; e.Version == 3 {
		out["Links"] = linkList
	}
	return out
}

func (e encoder) marshal(m proto.Message) []byte {
	raw, err := proto.Marshal(m)
	e.must(err)
	return raw
}

// setAttrs puts attributes into their dedicated columns or the list.
func (e encoder) setAttrs(owner record, attrs []*commonpb.KeyValue, number string) {
	dedicated := record{}
	owner["DedicatedAttributes"] = dedicated
	owner["Attrs"] = e.attrs(slices.DeleteFunc(slices.Clone(attrs), func(a *commonpb.KeyValue) bool {
		column, values, isArray := valuesOf(a.GetValue())
		switch {
		case isArray && (e.Version < 5 || len(values) < 2):
			return false
		case a.GetKey() == e.Text && column == "Value":
			dedicated["String01"] = values
		case a.GetKey() == number && column == "ValueInt":
			dedicated["Int01"] = values
		default:
			return false
		}
		return true
	}))
}

func (e encoder) attrs(attrs []*commonpb.KeyValue) (out []any) {
	for _, a := range attrs {
		column, values, isArray := valuesOf(a.GetValue())
		json, err := protojson.Marshal(a.GetValue())
		e.must(err)
		attr := record{"Key": a.GetKey(), "IsArray": isArray && column != ""}
		switch {
		case e.Version == 3 && isArray:
			attr["ValueArray"] = json
		case column != "":
			attr[column] = values
		default:
			attr["ValueUnsupported"] = json
		}
		out = append(out, attr)
	}
	return out
}

// valuesOf returns the column for a value or for all of its elements, "" if there is none.
func valuesOf(v *commonpb.AnyValue) (column string, values []any, isArray bool) {
	switch x := v.GetValue().(type) {
	case *commonpb.AnyValue_StringValue:
		return "Value", []any{x.StringValue}, false
	case *commonpb.AnyValue_IntValue:
		return "ValueInt", []any{x.IntValue}, false
	case *commonpb.AnyValue_DoubleValue:
		return "ValueDouble", []any{x.DoubleValue}, false
	case *commonpb.AnyValue_BoolValue:
		return "ValueBool", []any{x.BoolValue}, false
	case *commonpb.AnyValue_ArrayValue:
		column = "Value"
		for i, element := range x.ArrayValue.GetValues() {
			c, one, nested := valuesOf(element)
			if nested || c == "" || i > 0 && c != column {
				return "", nil, true
			}
			column, values = c, append(values, one...)
		}
		return column, values, true
	}
	return "", nil, false
}

// levels is the place of a value in nested lists.
type levels struct{ repetition, definition, lists int }

// shred appends a value of a node to its columns, which begin at first, and returns the column after them. nil is null.
func shred(columns [][]parquet.Value, first int, n parquet.Node, v any, at levels) (next int) {
	if !n.Required() {
		elements, ok := v.([]any)
		if !ok && v != nil {
			elements = []any{v}
		}
		if len(elements) == 0 {
			return shred(columns, first, parquet.Required(n), nil, at)
		}
		if at.definition++; n.Repeated() {
			at.lists++
		}
		for _, element := range elements {
			next, at.repetition = shred(columns, first, parquet.Required(n), element, at), at.lists
		}
		return next
	}
	if n.Leaf() {
		columns[first] = append(columns[first], parquet.ValueOf(v).Level(at.repetition, at.definition, first))
		return first + 1
	}
	fields, _ := v.(record)
	for _, f := range n.Fields() {
		first = shred(columns, first, f, fields[f.Name()], at)
	}
	return first
}
