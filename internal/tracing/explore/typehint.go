package explore

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

const (
	// mostHinted bounds the comparisons of a query whose attributes are looked up, and sampledValues their values.
	mostHinted    = 4
	sampledValues = 20
)

// comparedValue is an attribute and the literal that a query compares it with.
type comparedValue struct {
	attr  *traceql.Attr
	value traceql.Static
}

// TypeHints explains an empty result. In TraceQL, a value never matches a value of another type, so span.code = 503
// finds nothing where senders write "503". A hint is only an aid, so a lookup that fails gives none.
func TypeHints(ctx context.Context, api API, query string, r Range) (hints []string) {
	for _, c := range comparedValues(query) {
		list, err := Tags(ctx, api, TagsRequest{Attribute: c.attr.String(), Range: r, Limit: sampledValues})
		if err != nil || len(list.Tags) == 0 {
			continue
		}
		wanted := kindOfValue(c.value.Type.String())
		if slices.ContainsFunc(list.Tags, func(t Tag) bool { return kindOfValue(t.Type) == wanted }) {
			continue
		}
		example := list.Tags[0].Text
		if list.Tags[0].Type == "string" {
			example = strconv.Quote(example)
		}
		hints = append(hints, fmt.Sprintf("%s is %s, such as %s, but the query compares it with %s.",
			list.Attribute, kindOfValue(list.Tags[0].Type), example, wanted))
	}
	return slices.Compact(hints)
}

// kindOfValue describes the types that TraceQL compares with each other.
func kindOfValue(typeName string) string {
	switch typeName {
	case "string":
		return "text"
	case "bool", "boolean":
		return "a boolean"
	}
	return "a number"
}

func comparedValues(query string) (all []comparedValue) {
	q, err := traceql.Parse(query)
	if err != nil || q.Pipeline == nil {
		return nil
	}
	traceql.WalkFields(q.Pipeline, func(f traceql.Field) {
		b, isBinary := f.(*traceql.Binary)
		if !isBinary {
			return
		}
		for _, sides := range [][2]traceql.Field{{b.Left, b.Right}, {b.Right, b.Left}} {
			attr, isAttr := sides[0].(*traceql.Attr)
			literal, isLiteral := sides[1].(*traceql.Lit)
			if isAttr && isLiteral && attr.Intrinsic == traceql.NotIntrinsic && literal.Value.Type != traceql.TypeNil {
				all = append(all, comparedValue{attr, literal.Value})
			}
		}
	})
	return all[:min(len(all), mostHinted)]
}
