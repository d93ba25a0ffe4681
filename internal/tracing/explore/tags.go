package explore

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// TagsRequest selects the names of attributes, or the values of one.
type TagsRequest struct {
	// Attribute is the one whose values are listed; "" lists names.
	Attribute string
	// Query is a condition in braces that the spans meet, or "".
	Query, Service string
	Range
	Limit int
}

// TagList lists names or values, sorted.
type TagList struct {
	Attribute string `json:"attribute,omitempty"`
	Coverage
	Tags []Tag `json:"tags"`
	// More is true if there are more tags than the limit.
	More bool `json:"more"`
}

// Tag is the name of an attribute as a query spells it, with its scope; or a value with its type.
type Tag struct {
	Text  string `json:"text"`
	Scope string `json:"scope,omitempty"`
	Type  string `json:"type,omitempty"`
}

// wireTags is a response with names or with values.
type wireTags struct {
	Scopes []struct {
		Name string
		Tags []string
	}
	TagValues []struct{ Type, Value string }
}

// Tags lists the attributes that spans have, or the values of one.
func Tags(ctx context.Context, api API, r TagsRequest) (*TagList, error) {
	condition, _, err := parseFilter(r.Query)
	if err != nil {
		return nil, err
	}
	params := url.Values{"limit": {strconv.Itoa(r.Limit + 1)}}
	if condition != "" || r.Service != "" {
		params.Set("q", filter(serviceCondition(r.Service), condition))
	}
	list, path := &TagList{Tags: []Tag{}}, "/api/v2/search/tags"
	if r.Attribute != "" {
		a, err := traceql.ParseAttr(r.Attribute)
		if err != nil {
			return nil, invalid("invalid attribute: %s", tracetree.Line(err.Error()))
		}
		list.Attribute, path = tracetree.Line(a.String()), "/api/v2/search/tag/"+url.PathEscape(a.String())+"/values"
	}
	var found wireTags
	s := newSession(api, r.Range)
	if err := s.get(ctx, path, params, &found); err != nil {
		return nil, err
	}
	for _, scope := range found.Scopes {
		for _, name := range scope.Tags {
			if scope.Name != "intrinsic" {
				name = scope.Name + (&traceql.Attr{Name: name}).String()
			}
			list.Tags = append(list.Tags, Tag{Text: tracetree.Line(name), Scope: tracetree.Line(scope.Name)})
		}
	}
	for _, v := range found.TagValues {
		list.Tags = append(list.Tags, Tag{Text: tracetree.Line(v.Value), Type: tracetree.Line(v.Type)})
	}
	slices.SortFunc(list.Tags, func(a, b Tag) int {
		return cmp.Or(cmp.Compare(a.Scope, b.Scope), cmp.Compare(a.Text, b.Text), cmp.Compare(a.Type, b.Type))
	})
	if len(list.Tags) > r.Limit {
		list.Tags, list.More = list.Tags[:r.Limit], true
	}
	list.Coverage = s.coverage()
	return list, nil
}
