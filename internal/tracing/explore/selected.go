package explore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// selectedField is a field of select().
type selectedField struct {
	*traceql.Attr
	// name is its key in [MatchedSpan.Fields]. It has a scope only if the key is selected in several.
	name string
	// isAmbiguous is true if the query also has the key in another scope.
	isAmbiguous bool
}

func selectedFields(query string) (fields []selectedField) {
	q, err := traceql.Parse(query)
	if err != nil || q.Pipeline == nil {
		return nil
	}
	var selected, mentioned []*traceql.Attr
	for _, stage := range q.Pipeline.Stages {
		if s, ok := stage.(*traceql.Select); ok {
			selected = append(selected, s.Attrs...)
		}
	}
	traceql.WalkFields(q.Pipeline, func(f traceql.Field) {
		if a, ok := f.(*traceql.Attr); ok {
			mentioned = append(mentioned, a)
		}
	})
	for _, a := range selected {
		isTwin := func(b *traceql.Attr) bool { return resultName(a) == resultName(b) && a.String() != b.String() }
		inTrace := a.Intrinsic == traceql.NotIntrinsic && !a.Parent && a.Scope != traceql.ScopeInstrumentation
		f := selectedField{a, tracetree.Line(resultName(a)), inTrace && slices.ContainsFunc(mentioned, isTwin)}
		if inTrace && slices.ContainsFunc(selected, isTwin) {
			f.name = tracetree.Line(a.String())
		}
		fields = append(fields, f)
	}
	return fields
}

// SelectedFields returns the fields of select() in a search, under the names that they have after [ResolveFields].
func SelectedFields(query string) (names []string) {
	for _, f := range selectedFields(query) {
		names = append(names, f.name)
	}
	return names
}

// Field returns the value of a selected field. A response has the name and the duration apart from the attributes.
func (s MatchedSpan) Field(name string) string {
	value, isAttribute := s.Fields[name]
	switch {
	case isAttribute || s.ID == "":
		return value
	case name == "name":
		return s.Name
	case name == "duration":
		return tracetree.FormatDuration(s.Duration)
	}
	return ""
}

// ResolveFields corrects the selected fields whose key the query also has in another scope. A search result has no
// scopes, so it reads their values from the traces. Other queries cost no request.
func ResolveFields(ctx context.Context, api API, query string, r Range, spans []MatchedSpan) error {
	fields := slices.DeleteFunc(selectedFields(query), func(f selectedField) bool { return !f.isAmbiguous })
	if len(fields) == 0 {
		return nil
	}
	byTrace := map[string][]MatchedSpan{}
	for _, s := range spans {
		byTrace[s.TraceID] = append(byTrace[s.TraceID], s)
	}
	return inParallel(ctx, slices.Collect(maps.Keys(byTrace)), func(ctx context.Context, id string) error {
		tree, err := newSession(api, r).trace(ctx, id)
		if err != nil {
			return err
		}
		for _, matched := range byTrace[id] {
			at := slices.IndexFunc(tree.Spans, func(s tracetree.Span) bool {
				return strings.TrimLeft(s.ID, "0") == strings.TrimLeft(matched.ID, "0")
			})
			for _, f := range fields {
				delete(matched.Fields, f.name)
				if at < 0 {
					matched.Fields[f.name] = "(unknown)"
				} else if value := f.valueIn(&tree.Spans[at]); value != nil {
					matched.Fields[f.name] = tracetree.Line(fmt.Sprint(value))
				}
			}
		}
		return nil
	})
}

func (f selectedField) valueIn(s *tracetree.Span) any {
	places := map[traceql.Scope][]map[string]any{traceql.ScopeSpan: {s.Attributes}, traceql.ScopeResource: {s.Resource},
		traceql.ScopeNone: {s.Attributes, s.Resource}}
	for _, e := range s.Events {
		places[traceql.ScopeEvent] = append(places[traceql.ScopeEvent], e.Attributes)
	}
	for _, l := range s.Links {
		places[traceql.ScopeLink] = append(places[traceql.ScopeLink], l.Attributes)
	}
	for _, attributes := range places[f.Scope] {
		if value := attributes[tracetree.Line(f.Name)]; value != nil {
			return value
		}
	}
	return nil
}
