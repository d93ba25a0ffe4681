package frontend

import (
	"math"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// parseScope parses the scope of tags. An empty one selects all scopes.
func parseScope(text string) (columnar.Scope, error) {
	if text == "" || text == "none" {
		return columnar.ScopeNone, nil
	}
	for _, scope := range []columnar.Scope{columnar.ScopeResource, columnar.ScopeSpan, columnar.ScopeIntrinsic, columnar.ScopeEvent, columnar.ScopeLink, columnar.ScopeInstrumentation} {
		if scope.String() == text {
			return scope, nil
		}
	}
	return columnar.ScopeNone, badRequest("scope=%q: want resource, span, intrinsic, event, link, instrumentation or none", text)
}

// tagBounds parses the parameters that bound a list of tags or values.
func (p *params) tagBounds() (limit, maxStale int) {
	return p.integer("limit", 0, 0, math.MaxInt32), p.integer("maxStaleValues", 0, 0, math.MaxInt32)
}

// tagsFromHTTP runs a request for tags.
func (s *session) tagsFromHTTP(r *http.Request) (*result, error) {
	p := params{Values: r.URL.Query()}
	scope, err := parseScope(p.Get("scope"))
	p.fail(err)
	req := tags.Request{Scope: scope, Query: p.Get("q")}
	req.Limit, req.MaxStale = p.tagBounds()
	w := p.window(s.f.now())
	if p.err != nil {
		return nil, p.err
	}
	return s.tags(req, w)
}

func (s *session) tags(req tags.Request, w timeRange) (*result, error) {
	req.Start = w.start
	req.End = w.end
	req.MaxBytes = s.limits.tagBytes
	s.boundOpenRange(w, true)
	found, err := s.run(query.Request{Tags: &req}, w)
	if err != nil {
		return nil, err
	}
	s.noteCutTags(found, found.Tags.Cut)
	return found, nil
}

// noteCutTags adds the gap that the limit of the response size leaves.
func (s *session) noteCutTags(found *result, cut bool) {
	if cut {
		found.AddGaps(gap.New(gap.Limit, "only the first %d bytes (max_bytes_per_tag_values_query)", s.limits.tagBytes))
	}
}

// serveTagsV1 serves /api/search/tags: names without scopes, and intrinsics only on request.
func (s *session) serveTagsV1(w *response, r *http.Request) error {
	found, err := s.tagsFromHTTP(r)
	if err != nil {
		return err
	}
	s.warn(w, found.missing())
	b := appendStrings([]byte(`{"tagNames":`), tagNames(found.Tags, r.URL.Query().Get("scope")))
	return w.send(typeJSON, appendTagMetrics(b, found, &found.Tags.Stats))
}

// tagNames returns the names of all scopes, sorted. It leaves out intrinsics unless they were requested.
func tagNames(tags *tags.Result, scope string) []string {
	names := []string{}
	for _, t := range tags.Scopes {
		if t.Scope != columnar.ScopeIntrinsic || scope == t.Scope.String() {
			names = append(names, t.Tags...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// serveTagsV2 serves /api/v2/search/tags: names by scope, on request only those of matching spans.
func (s *session) serveTagsV2(w *response, r *http.Request) error {
	found, err := s.tagsFromHTTP(r)
	if err != nil {
		return err
	}
	s.warn(w, found.missing())
	b := []byte(`{"scopes":[`)
	for i, t := range found.Tags.Scopes {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendString(append(b, `{"name":`...), t.Scope.String())
		b = appendStrings(append(b, `,"tags":`...), t.Tags)
		b = append(b, '}')
	}
	return w.send(typeJSON, appendTagMetrics(append(b, ']'), found, &found.Tags.Stats))
}

// pathTag returns the tag of …/tag/{tag}/values, which may contain slashes.
func pathTag(r *http.Request) (string, error) {
	tag, ok := strings.CutSuffix(r.PathValue("rest"), "/values")
	if !ok || tag == "" {
		return "", status.Error(codes.NotFound, "page not found; the values of a tag are at …/tag/{tag}/values")
	}
	return tag, nil
}

// tagValuesFromHTTP runs a request for the values of a tag.
func (s *session) tagValuesFromHTTP(r *http.Request, tag string) (*result, error) {
	p := params{Values: r.URL.Query()}
	req := tags.ValuesRequest{Tag: tag, Query: p.Get("q")}
	req.Limit, req.MaxStale = p.tagBounds()
	w := p.window(s.f.now())
	if p.err != nil {
		return nil, p.err
	}
	return s.tagValues(req, w)
}

func (s *session) tagValues(req tags.ValuesRequest, w timeRange) (*result, error) {
	req.Start = w.start
	req.End = w.end
	req.MaxBytes = s.limits.tagBytes
	s.boundOpenRange(w, true)
	found, err := s.run(query.Request{TagValues: &req}, w)
	if err != nil {
		return nil, err
	}
	s.noteCutTags(found, found.TagValues.Cut)
	return found, nil
}

// serveTagValuesV1 serves /api/search/tag/{tag}/values: the values of a name without scope as strings.
func (s *session) serveTagValuesV1(w *response, r *http.Request) error {
	tag, err := pathTag(r)
	if err != nil {
		return err
	}
	found, err := s.tagValuesFromHTTP(r, unscopedTag(tag))
	if err != nil {
		return err
	}
	s.warn(w, found.missing())
	b := appendStrings([]byte(`{"tagValues":`), valueTexts(found.TagValues))
	return w.send(typeJSON, appendTagMetrics(b, found, &found.TagValues.Stats))
}

// valueTexts returns the distinct values as strings, sorted.
func valueTexts(values *tags.ValuesResult) []string {
	texts := make([]string, 0, len(values.Values))
	for _, v := range values.Values {
		texts = append(texts, v.Text())
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

// unscopedTag converts a name without scope to the attribute or intrinsic in TraceQL.
func unscopedTag(name string) string {
	switch name {
	case "service.name":
		return "resource.service.name"
	case "root.name":
		return traceql.TraceRootName.String()
	case "root.service.name":
		return traceql.TraceRootService.String()
	case "status.code":
		return traceql.Status.String()
	}
	if i := traceql.LookupIntrinsic(name); i != traceql.NotIntrinsic && i != traceql.ParentSpan {
		return i.String()
	}
	return (&traceql.Attr{Name: name}).String()
}

// serveTagValuesV2 serves /api/v2/search/tag/{tag}/values: the values of a TraceQL field with their types, on request only
// those of matching spans.
func (s *session) serveTagValuesV2(w *response, r *http.Request) error {
	tag, err := pathTag(r)
	if err != nil {
		return err
	}
	found, err := s.tagValuesFromHTTP(r, tag)
	if err != nil {
		return err
	}
	s.warn(w, found.missing())
	if wantsOutline(r) {
		return w.send(typeOutline+"+json", append(appendStrings([]byte(`{"tagValues":`), valueTexts(found.TagValues)), '}'))
	}
	b := append(make([]byte, 0, 256+40*len(found.TagValues.Values)), `{"tagValues":[`...)
	for i, v := range found.TagValues.Values {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendString(append(b, `{"type":`...), v.Type.String())
		b = appendString(append(b, `,"value":`...), v.Text())
		b = append(b, '}')
	}
	return w.send(typeJSON, appendTagMetrics(append(b, ']'), found, &found.TagValues.Stats))
}

// appendTagMetrics appends a tempopb.MetadataMetrics and the end of the response.
func appendTagMetrics(b []byte, r *result, st *eval.Stats) []byte {
	b = appendNumber(b, `,"metrics":{"inspectedBytes":"`, st.Bytes)
	return append(appendProgress(b, r), "}}"...)
}
