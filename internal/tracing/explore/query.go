package explore

import (
	"strings"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const serviceAttribute = "resource.service.name"

func parse(query string) (*traceql.Query, error) {
	q, err := traceql.Parse(query)
	if err != nil {
		return nil, invalid("invalid query: %s", tracetree.Line(err.Error()))
	}
	return q, nil
}

// IsMetrics reports whether a query is a valid metrics query.
func IsMetrics(query string) bool {
	q, err := traceql.Parse(query)
	return err == nil && q.Metric != nil
}

// WithSpanNames makes a search return the names of its spans. It leaves an invalid query for the server to explain.
func WithSpanNames(query string) string {
	q, err := traceql.Parse(query)
	if err != nil || q.Pipeline == nil {
		return query
	}
	q.Pipeline.Stages = append(q.Pipeline.Stages, &traceql.Select{Attrs: []*traceql.Attr{{Intrinsic: traceql.Name}}})
	return q.String()
}

// resultName returns the key of a field in the spans of a search result, which has no scope.
func resultName(a *traceql.Attr) string {
	name := a.Name
	if a.Intrinsic != traceql.NotIntrinsic {
		name = a.Intrinsic.String()
	}
	if a.Parent {
		return "parent." + name
	}
	return name
}

// WithService limits the spans that a search returns, or that a metrics query counts, to those of a service.
// Without a service it returns the query unchanged.
func WithService(query, service string) (string, error) {
	if service == "" {
		return query, nil
	}
	q, err := parse(query)
	if err != nil {
		return "", err
	}
	limitQuery(q, anyResourceIs([]string{"service.name"}, service))
	return q.String(), nil
}

func limitQuery(q *traceql.Query, condition traceql.Field) {
	if q.Pipeline != nil {
		limitPipeline(q.Pipeline, condition)
	}
	walkFunctions(q.Metric, func(m *traceql.MetricPipe) { limitPipeline(m.Pipeline, condition) })
}

// requires reports whether a condition is one of those that && joins in a filter.
func requires(filter, condition traceql.Field) bool {
	if b, ok := filter.(*traceql.Binary); ok && b.Op == traceql.OpAnd {
		return requires(b.Left, condition) || requires(b.Right, condition)
	}
	return filter != nil && traceql.FieldString(filter) == traceql.FieldString(condition)
}

// limitPipeline applies a condition to the result of the first stage. Inside of a structural operator, it would also
// apply to the ancestors in other services; at the end, aggregates would count the spans of all services.
func limitPipeline(p *traceql.Pipeline, condition traceql.Field) {
	switch first := p.Stages[0].(type) {
	case *traceql.Filter:
		if requires(first.Expr, condition) {
			return
		}
		if first.Expr != nil {
			condition = &traceql.Binary{Op: traceql.OpAnd, Left: condition, Right: first.Expr}
		}
		first.Expr = condition
	case *traceql.SpansetOp, *traceql.Pipeline:
		p.Stages = append([]traceql.Stage{first, &traceql.Filter{Expr: condition}}, p.Stages[1:]...)
	default:
		p.Stages = append([]traceql.Stage{&traceql.Filter{Expr: condition}}, p.Stages...)
	}
}

func walkFunctions(e traceql.MetricExpr, visit func(*traceql.MetricPipe)) {
	switch e := e.(type) {
	case *traceql.MetricPipe:
		visit(e)
	case *traceql.MetricOp:
		walkFunctions(e.Left, visit)
		walkFunctions(e.Right, visit)
	case *traceql.MetricSecond:
		walkFunctions(e.Expr, visit)
	}
}

// parseFilter returns the condition of a query that is one pair of braces, and the attributes in it. The condition of
// an empty query and of { } is "".
func parseFilter(query string) (condition string, attributes map[string]bool, err error) {
	if query == "" {
		return "", nil, nil
	}
	q, err := parse(query)
	if err != nil {
		return "", nil, err
	}
	var only *traceql.Filter
	if q.Pipeline != nil && len(q.Pipeline.Stages) == 1 && len(q.Hints) == 0 {
		only, _ = q.Pipeline.Stages[0].(*traceql.Filter)
	}
	if only == nil {
		return "", nil, invalid("the query must be one condition in braces, such as { status = error }")
	}
	if only.Expr == nil {
		return "", nil, nil
	}
	attributes = map[string]bool{}
	traceql.WalkFields(q.Pipeline, func(f traceql.Field) {
		a, ok := f.(*traceql.Attr)
		if !ok {
			return
		}
		attributes[a.String()] = true
		if a.Intrinsic == traceql.NotIntrinsic && a.Scope == traceql.ScopeNone {
			attributes["span"+a.String()], attributes["resource"+a.String()] = true, true
		}
	})
	if top, ok := only.Expr.(*traceql.Binary); ok && top.Op == traceql.OpOr { // so that && can join it with others
		return "(" + traceql.FieldString(only.Expr) + ")", attributes, nil
	}
	return traceql.FieldString(only.Expr), attributes, nil
}

// filter returns the query for the spans that meet all conditions. It skips empty ones.
func filter(conditions ...string) string {
	var given []string
	for _, c := range conditions {
		if c != "" {
			given = append(given, c)
		}
	}
	if len(given) == 0 {
		return "{ true }"
	}
	return "{ " + strings.Join(given, " && ") + " }"
}

func serviceCondition(service string) string {
	return hasLabel(serviceAttribute, service)
}

// attributeOf returns the attribute that the key of a label names; nil if no query can name it. tempod quotes names
// that need it, and Tempo does not.
func attributeOf(key string) *traceql.Attr {
	if a, err := traceql.ParseAttr(key); err == nil && a.String() == key {
		return a
	}
	scope, name, _ := strings.Cut(key, ".")
	quoted := `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(name) + `"`
	if a, err := traceql.ParseAttr(scope + "." + quoted); err == nil {
		return a
	}
	return nil
}
