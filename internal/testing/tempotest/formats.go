package tempotest

import "encoding/json"

// dedicated is the list of dedicated columns in meta.json, by format.
var dedicated = map[string]string{
	"vParquet4": `[{"s":"resource","n":"cpu.model"},{"s":"span","n":"http.route"}]`,
	"vParquet5": `[{"s":"resource","n":"k8s.pod.name"},{"n":"http.route"},{"n":"tags","o":["array"]},{"n":"http.status_code","t":"int"},{"s":"event","n":"exception.type"}]`,
}

// Rows of vParquet5, as far as they matter for reading.
type (
	attrV5 struct {
		Key              string `parquet:",snappy,dict"`
		IsArray          bool
		Value            []string
		ValueInt         []int64
		ValueDouble      []float64
		ValueBool        []bool
		ValueUnsupported *string `parquet:",optional"`
	}
	dedicatedV5 struct {
		String01, String02 []string
		Int01              []int64
	}
	eventV5 struct {
		TimeSinceStartNano     uint64
		Name                   string
		Attrs                  []attrV5
		DroppedAttributesCount int32
		DedicatedAttributes    dedicatedV5
	}
	linkV5 struct {
		TraceID, SpanID        []byte
		TraceState             string
		Attrs                  []attrV5
		DroppedAttributesCount int32
	}
	spanV5 struct {
		SpanID, ParentSpanID   []byte
		ParentID               int32
		Name                   string
		Kind                   int64
		TraceState             string
		StartTimeUnixNano      uint64
		DurationNano           uint64
		StatusCode             int64
		StatusMessage          string
		Attrs                  []attrV5
		DroppedAttributesCount int32
		Events                 []eventV5
		DroppedEventsCount     int32
		Links                  []linkV5
		DroppedLinksCount      int32
		DedicatedAttributes    dedicatedV5
	}
	scopeV5 struct {
		Scope struct {
			Name, Version          string
			Attrs                  []attrV5
			DroppedAttributesCount int32
		}
		Spans     []spanV5
		SpanCount int32
	}
	resourceV5 struct {
		Resource struct {
			ServiceName            string
			Attrs                  []attrV5
			DroppedAttributesCount int32
			DedicatedAttributes    dedicatedV5
		}
		ScopeSpans []scopeV5 `parquet:"ss"`
	}
	traceV5 struct {
		TraceID       []byte
		TraceIDText   string
		ResourceSpans []resourceV5 `parquet:"rs"`
	}
)

func newAttrV5(a attr) (out attrV5) {
	out.Key = a.key
	switch v := a.value.(type) {
	case string:
		out.Value = []string{v}
	case int64:
		out.ValueInt = []int64{v}
	case float64:
		out.ValueDouble = []float64{v}
	case bool:
		out.ValueBool = []bool{v}
	case []string:
		out.Value, out.IsArray = v, true
	case []int64:
		out.ValueInt, out.IsArray = v, true
	default:
		raw, err := json.Marshal(v)
		if err != nil {
			panic(err)
		}
		text := string(raw)
		out.ValueUnsupported = &text
	}
	return out
}

// newAttrsV5 puts attributes into their dedicated columns or the list.
func newAttrsV5(attrs []attr, d *dedicatedV5) (out []attrV5) {
	for _, a := range attrs {
		switch v, _ := a.value.(string); {
		case a.key == "k8s.pod.name" || a.key == "http.route" || a.key == "exception.type":
			d.String01 = []string{v}
		case a.key == "tags":
			d.String02, _ = a.value.([]string)
		case a.key == "http.status_code":
			n, _ := a.value.(int64)
			d.Int01 = []int64{n}
		default:
			out = append(out, newAttrV5(a))
		}
	}
	return out
}

func rowsV5(traces []Trace) (rows []traceV5) {
	for _, t := range traces {
		id := traceID(t.id)
		row := traceV5{TraceID: id[:], TraceIDText: id.String()}
		for _, r := range t.resources {
			var res resourceV5
			for _, a := range r.attrs {
				if a.key == "service.name" {
					res.Resource.ServiceName, _ = a.value.(string)
				} else {
					res.Resource.Attrs = append(res.Resource.Attrs, newAttrsV5([]attr{a}, &res.Resource.DedicatedAttributes)...)
				}
			}
			for _, s := range r.scopes {
				var sc scopeV5
				sc.Scope.Name, sc.SpanCount = s.name, int32(len(s.spans))
				sc.Scope.Attrs = newAttrsV5(s.attrs, nil)
				for _, x := range s.spans {
					sc.Spans = append(sc.Spans, newSpanV5(x))
				}
				res.ScopeSpans = append(res.ScopeSpans, sc)
			}
			row.ResourceSpans = append(row.ResourceSpans, res)
		}
		rows = append(rows, row)
	}
	return rows
}

func newSpanV5(x modelSpan) spanV5 {
	id := spanID(x.id)
	s := spanV5{SpanID: id[:], Name: x.name, Kind: x.kind, StatusCode: x.status, StatusMessage: x.message, StartTimeUnixNano: x.start, DurationNano: x.length}
	if x.parent != 0 {
		parent := spanID(x.parent)
		s.ParentSpanID = parent[:]
	}
	s.Attrs = newAttrsV5(x.attrs, &s.DedicatedAttributes)
	for _, e := range x.events {
		ev := eventV5{TimeSinceStartNano: e.after, Name: e.name}
		ev.Attrs = newAttrsV5(e.attrs, &ev.DedicatedAttributes)
		s.Events = append(s.Events, ev)
	}
	for _, l := range x.links {
		t, id := traceID(l), spanID(l)
		s.Links = append(s.Links, linkV5{TraceID: t[:], SpanID: id[:]})
	}
	return s
}

// Rows of vParquet4: lists have Parquet's LIST form, and some attributes fixed columns.
type (
	attrV4 struct {
		Key              string
		IsArray          bool
		Value            []string  `parquet:",list"`
		ValueInt         []int64   `parquet:",list"`
		ValueDouble      []float64 `parquet:",list"`
		ValueBool        []bool    `parquet:",list"`
		ValueUnsupported *string   `parquet:",optional"`
	}
	dedicatedV4 struct {
		String01 *string `parquet:",optional"`
	}
	eventV4 struct {
		TimeSinceStartNano     uint64
		Name                   string
		Attrs                  []attrV4 `parquet:",list"`
		DroppedAttributesCount int32
	}
	linkV4 struct {
		TraceID, SpanID        []byte
		TraceState             string
		Attrs                  []attrV4 `parquet:",list"`
		DroppedAttributesCount int32
	}
	spanV4 struct {
		SpanID, ParentSpanID   []byte
		Name                   string
		Kind                   int64
		TraceState             string
		StartTimeUnixNano      uint64
		DurationNano           uint64
		StatusCode             int64
		StatusMessage          string
		Attrs                  []attrV4 `parquet:",list"`
		DroppedAttributesCount int32
		Events                 []eventV4 `parquet:",list"`
		DroppedEventsCount     int32
		Links                  []linkV4 `parquet:",list"`
		DroppedLinksCount      int32
		HttpMethod             *string `parquet:",optional"`
		HttpStatusCode         *int64  `parquet:",optional"`
		DedicatedAttributes    dedicatedV4
	}
	scopeV4 struct {
		Scope struct {
			Name, Version          string
			Attrs                  []attrV4 `parquet:",list"`
			DroppedAttributesCount int32
		}
		Spans []spanV4 `parquet:",list"`
	}
	resourceV4 struct {
		Resource struct {
			Attrs                  []attrV4 `parquet:",list"`
			DroppedAttributesCount int32
			ServiceName            string
			K8sPodName             *string `parquet:",optional"`
			DedicatedAttributes    dedicatedV4
		}
		ScopeSpans []scopeV4 `parquet:"ss,list"`
	}
	statsV4 struct{ SpanCount, ErrorCount uint32 }
	traceV4 struct {
		TraceID       []byte
		ServiceStats  map[string]statsV4
		ResourceSpans []resourceV4 `parquet:"rs,list"`
	}
)

func newAttrsV4(attrs []attr) (out []attrV4) {
	for _, a := range attrs {
		out = append(out, attrV4(newAttrV5(a)))
	}
	return out
}

func rowsV4(traces []Trace) (rows []traceV4) {
	for _, t := range traces {
		id := traceID(t.id)
		row := traceV4{TraceID: id[:], ServiceStats: map[string]statsV4{"shop": {1, 0}}}
		for _, r := range t.resources {
			var res resourceV4
			for _, a := range r.attrs {
				switch text, _ := a.value.(string); a.key {
				case "service.name":
					res.Resource.ServiceName = text
				case "k8s.pod.name":
					res.Resource.K8sPodName = &text
				default:
					res.Resource.Attrs = append(res.Resource.Attrs, newAttrsV4([]attr{a})...)
				}
			}
			for _, s := range r.scopes {
				var sc scopeV4
				sc.Scope.Name, sc.Scope.Attrs = s.name, newAttrsV4(s.attrs)
				for _, x := range s.spans {
					sc.Spans = append(sc.Spans, newSpanV4(x))
				}
				res.ScopeSpans = append(res.ScopeSpans, sc)
			}
			row.ResourceSpans = append(row.ResourceSpans, res)
		}
		rows = append(rows, row)
	}
	return rows
}

func newSpanV4(x modelSpan) spanV4 {
	v5 := newSpanV5(x)
	s := spanV4{SpanID: v5.SpanID, ParentSpanID: v5.ParentSpanID, Name: x.name, Kind: x.kind, StatusCode: x.status, StatusMessage: x.message, StartTimeUnixNano: x.start, DurationNano: x.length}
	for _, a := range x.attrs {
		switch v := a.value.(type) {
		case string:
			if a.key == "http.method" {
				s.HttpMethod = &v
				continue
			} else if a.key == "http.route" {
				s.DedicatedAttributes.String01 = &v
				continue
			}
		case int64:
			if a.key == "http.status_code" {
				s.HttpStatusCode = &v
				continue
			}
		}
		s.Attrs = append(s.Attrs, newAttrsV4([]attr{a})...)
	}
	for _, e := range x.events {
		s.Events = append(s.Events, eventV4{TimeSinceStartNano: e.after, Name: e.name, Attrs: newAttrsV4(e.attrs)})
	}
	for _, l := range v5.Links {
		s.Links = append(s.Links, linkV4{TraceID: l.TraceID, SpanID: l.SpanID})
	}
	return s
}
