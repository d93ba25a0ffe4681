package tempoblock

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go"
)

// DedicatedColumn is an attribute that a block stores in a column of its own, as listed
// in meta.json.
type DedicatedColumn struct {
	Scope string `json:"s"` // "resource", "event", or "" for "span"
	Name  string `json:"n"`
	Type  string `json:"t"` // "int", or "" for "string"
}

// UnmarshalJSON implements json.Unmarshaler. Early releases of Tempo spell the keys out.
func (d *DedicatedColumn) UnmarshalJSON(raw []byte) error {
	var k struct{ S, N, T, Scope, Name, Type string }
	err := json.Unmarshal(raw, &k)
	*d = DedicatedColumn{cmp.Or(k.S, k.Scope), cmp.Or(k.N, k.Name), cmp.Or(k.T, k.Type)}
	return err
}

// column is a column of the file with the function that decodes its values.
type column struct {
	max int // definition level of a value that is not null
	// set decodes a value. at holds its index in each of the nested lists.
	set func(t *traceRow, at []int, v parquet.Value)
}

// listNodes are the nodes that Parquet's LIST and MAP types add to a path.
var listNodes = map[string]bool{"list": true, "element": true, "key_value": true}

// pathOf returns the name of a column, which is the same in all formats.
func pathOf(nodes []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return listNodes[n] }), ".")
}

// columnsOf returns the columns of a file, by index. Unknown columns have no set function.
func columnsOf(f *parquet.File, dedicated []DedicatedColumn) ([]column, error) {
	var out []column
	var paths []string
	var walk func(c *parquet.Column)
	walk = func(c *parquet.Column) {
		if c.Leaf() {
			paths = append(paths, pathOf(c.Path()))
			out = append(out, column{max: c.MaxDefinitionLevel()})
		}
		for _, child := range c.Columns() {
			walk(child)
		}
	}
	walk(f.Root())
	setters, err := settersFor(paths, dedicated)
	for i, path := range paths {
		out[i].set = setters[path]
	}
	return out, err
}

// settersFor is settersOf for the format of a file with these columns.
func settersFor(paths []string, dedicated []DedicatedColumn) (map[string]func(*traceRow, []int, parquet.Value), error) {
	for _, path := range []string{"TraceID", "rs.ss.Spans.SpanID", "rs.ss.Spans.StartTimeUnixNano", "rs.ss.Spans.Attrs.Key"} {
		if !slices.Contains(paths, path) {
			return nil, fmt.Errorf("not a Tempo block: column %s is missing", path)
		}
	}
	setters := settersOf(dedicated)
	if slices.Contains(paths, eventTimeV3) {
		addVParquet3(setters)
	}
	return setters, nil
}

// settersOf returns the functions that decode the columns, by path.
func settersOf(dedicated []DedicatedColumn) map[string]func(*traceRow, []int, parquet.Value) {
	type setter = func(*traceRow, []int, parquet.Value)
	m := map[string]setter{"TraceID": func(t *traceRow, _ []int, v parquet.Value) { copy(t.id[:], v.ByteArray()) }}
	resourceAt := func(t *traceRow, at []int) *resourceSpans { return element(&t.resources, at[0]) }
	scopeAt := func(t *traceRow, at []int) *scopeSpans { return element(&resourceAt(t, at).scopes, at[1]) }
	spanAt := func(t *traceRow, at []int) *span { return element(&scopeAt(t, at).spans, at[2]) }
	eventAt := func(t *traceRow, at []int) *event { return element(&spanAt(t, at).events, at[3]) }
	linkAt := func(t *traceRow, at []int) *link { return element(&spanAt(t, at).links, at[3]) }

	attributes(m, "rs.Resource", 1, func(t *traceRow, at []int) *attributeSet { return &resourceAt(t, at).attributeSet })
	attributes(m, "rs.ss.Scope", 2, func(t *traceRow, at []int) *attributeSet { return &scopeAt(t, at).attributeSet })
	attributes(m, "rs.ss.Spans", 3, func(t *traceRow, at []int) *attributeSet { return &spanAt(t, at).attributeSet })
	attributes(m, "rs.ss.Spans.Events", 4, func(t *traceRow, at []int) *attributeSet { return &eventAt(t, at).attributeSet })
	attributes(m, "rs.ss.Spans.Links", 4, func(t *traceRow, at []int) *attributeSet { return &linkAt(t, at).attributeSet })

	m["rs.ss.Scope.Name"] = func(t *traceRow, at []int, v parquet.Value) { scopeAt(t, at).name = clone(v) }
	m["rs.ss.Scope.Version"] = func(t *traceRow, at []int, v parquet.Value) { scopeAt(t, at).version = clone(v) }
	for name, set := range map[string]func(*span, parquet.Value){
		"SpanID":             func(s *span, v parquet.Value) { copy(s.SpanID[:], v.ByteArray()) },
		"ParentSpanID":       func(s *span, v parquet.Value) { copy(s.ParentID[:], v.ByteArray()) },
		"Name":               func(s *span, v parquet.Value) { s.Name = clone(v) },
		"Kind":               func(s *span, v parquet.Value) { s.Kind = spanKind(v) },
		"TraceState":         func(s *span, v parquet.Value) { s.TraceState = clone(v) },
		"StartTimeUnixNano":  func(s *span, v parquet.Value) { s.Start = v.Uint64() },
		"DurationNano":       func(s *span, v parquet.Value) { s.duration = v.Uint64() },
		"StatusCode":         func(s *span, v parquet.Value) { s.StatusCode = statusCode(v) },
		"StatusMessage":      func(s *span, v parquet.Value) { s.StatusMessage = clone(v) },
		"DroppedEventsCount": func(s *span, v parquet.Value) { s.DroppedEvents = uint32(v.Int32()) },
		"DroppedLinksCount":  func(s *span, v parquet.Value) { s.DroppedLinks = uint32(v.Int32()) },
	} {
		m["rs.ss.Spans."+name] = func(t *traceRow, at []int, v parquet.Value) { set(spanAt(t, at), v) }
	}
	m["rs.ss.Spans.Events.TimeSinceStartNano"] = func(t *traceRow, at []int, v parquet.Value) { eventAt(t, at).sinceStart = v.Uint64() }
	m["rs.ss.Spans.Events.Name"] = func(t *traceRow, at []int, v parquet.Value) { eventAt(t, at).name = clone(v) }
	m["rs.ss.Spans.Links.TraceID"] = func(t *traceRow, at []int, v parquet.Value) { copy(linkAt(t, at).TraceID[:], v.ByteArray()) }
	m["rs.ss.Spans.Links.SpanID"] = func(t *traceRow, at []int, v parquet.Value) { copy(linkAt(t, at).SpanID[:], v.ByteArray()) }
	m["rs.ss.Spans.Links.TraceState"] = func(t *traceRow, at []int, v parquet.Value) { linkAt(t, at).TraceState = clone(v) }
	for path, d := range namedColumns(dedicated) {
		of, value := func(t *traceRow, at []int) *attributeSet { return &spanAt(t, at).attributeSet }, stringValue
		switch d.Scope {
		case "resource":
			of = func(t *traceRow, at []int) *attributeSet { return &resourceAt(t, at).attributeSet }
		case "event":
			of = func(t *traceRow, at []int) *attributeSet { return &eventAt(t, at).attributeSet }
		}
		if d.Type == "int" {
			value = intValue
		}
		m[path] = func(t *traceRow, at []int, v parquet.Value) {
			if path != serviceName || len(v.ByteArray()) > 0 { // required, so empty means absent
				of(t, at).addDedicated(d.Name, value(v))
			}
		}
	}
	return m
}

// attributes adds the generic attribute columns of a node. depth is the number of its
// repeated ancestors including itself.
func attributes(m map[string]func(*traceRow, []int, parquet.Value), path string, depth int, of func(*traceRow, []int) *attributeSet) {
	for name, set := range map[string]func(*attribute, parquet.Value){
		"Key":              func(a *attribute, v parquet.Value) { a.key = clone(v) },
		"IsArray":          func(a *attribute, v parquet.Value) { a.isArray = v.Boolean() },
		"Value":            func(a *attribute, v parquet.Value) { a.add(stringValue(v)) },
		"ValueInt":         func(a *attribute, v parquet.Value) { a.add(intValue(v)) },
		"ValueDouble":      func(a *attribute, v parquet.Value) { a.add(doubleValue(v)) },
		"ValueBool":        func(a *attribute, v parquet.Value) { a.add(boolValue(v)) },
		"ValueUnsupported": (*attribute).setJSON,
		"ValueArray":       (*attribute).setJSON,
		"ValueKVList":      (*attribute).setJSON,
	} {
		m[path+".Attrs."+name] = func(t *traceRow, at []int, v parquet.Value) { set(element(&of(t, at).attrs, at[depth]), v) }
	}
	m[path+".DroppedAttributesCount"] = func(t *traceRow, at []int, v parquet.Value) { of(t, at).dropped = uint32(v.Int32()) }
}

const serviceName = "rs.Resource.ServiceName"

// namedColumns returns the attributes with a column of their own, by path: service.name, some more in vParquet3 and 4,
// and the dedicated columns, which are numbered by scope and type.
func namedColumns(dedicated []DedicatedColumn) map[string]DedicatedColumn {
	m := map[string]DedicatedColumn{
		serviceName:                  {Scope: "resource", Name: "service.name"},
		"rs.ss.Spans.HttpMethod":     {Name: "http.method"},
		"rs.ss.Spans.HttpUrl":        {Name: "http.url"},
		"rs.ss.Spans.HttpStatusCode": {Name: "http.status_code", Type: "int"},
	}
	for name, key := range map[string]string{
		"Cluster": "cluster", "Namespace": "namespace", "Pod": "pod", "Container": "container",
		"K8sClusterName": "k8s.cluster.name", "K8sNamespaceName": "k8s.namespace.name",
		"K8sPodName": "k8s.pod.name", "K8sContainerName": "k8s.container.name",
	} {
		m["rs.Resource."+name] = DedicatedColumn{Scope: "resource", Name: key}
	}
	nodes, count := map[string]string{"resource": "rs.Resource.", "event": "rs.ss.Spans.Events."}, map[string]int{}
	for _, d := range dedicated {
		kind := "String"
		if d.Type == "int" {
			kind = "Int"
		}
		path := cmp.Or(nodes[d.Scope], "rs.ss.Spans.") + "DedicatedAttributes." + kind
		count[path]++
		m[fmt.Sprintf("%s%02d", path, count[path])] = d
	}
	return m
}
