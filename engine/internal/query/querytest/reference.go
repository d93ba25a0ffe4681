package querytest

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Reference evaluates queries in the simplest way: it visits every span of every trace.
type Reference struct {
	traces     []*traceModel
	start, end int64 // see Within
}

// NewReference reads the spans of OTLP messages. Copies of a span count once.
func NewReference(otlp [][]byte) (*Reference, error) {
	t, err := load(otlp)
	return &Reference{traces: t}, err
}

// set is a spanset: some spans of one trace with attributes.
type set struct {
	spans []*span
	attrs []string // "key=value", in order
}

// Search returns the canonical text of the result: one line per spanset, "trace [attributes]: span span …", sorted.
func (t *Reference) Search(q *traceql.Query) (string, error) {
	var lines []string
	e := newEvaluation(q.Pipeline)
	for _, tr := range t.traces {
		sets, err := e.pipeline(q.Pipeline, []set{{spans: tr.spans}})
		if err != nil {
			return "", err
		}
		for _, s := range sets {
			lines = append(lines, Line(tr.id.String(), s.attrs, ids(s.spans)))
		}
	}
	sort.Strings(lines)
	return strings.Join(lines, "\n"), nil
}

// TracesWithin returns the traces that a search finds from start to end, by their IDs without leading zeros. An end of
// 0 is open. A filter on single spans needs a matching span in that range. For a condition on whole traces, which
// testsWhole announces, any span of the trace will do.
func (t *Reference) TracesWithin(q *traceql.Query, testsWhole bool, start, end int64) (map[string]bool, error) {
	isWithin := func(s *span) bool { return s.start+s.dur >= start && (end == 0 || s.start <= end) }
	found := map[string]bool{}
	e := newEvaluation(q.Pipeline)
	for _, tr := range t.traces {
		sets, err := e.pipeline(q.Pipeline, []set{{spans: tr.spans}})
		if err != nil {
			return nil, err
		}
		for _, s := range sets {
			if testsWhole {
				s.spans = tr.spans
			}
			if slices.ContainsFunc(s.spans, isWithin) {
				found[strings.TrimLeft(tr.id.String(), "0")] = true
			}
		}
	}
	return found, nil
}

func ids(spans []*span) []uint64 {
	var out []uint64
	for _, s := range spans {
		out = append(out, s.id)
	}
	return out
}

// Line returns the canonical text of one spanset.
func Line(traceID string, attrs []string, spans []uint64) string {
	var b strings.Builder
	b.WriteString(strings.TrimLeft(traceID, "0"))
	if len(attrs) > 0 {
		fmt.Fprintf(&b, " [%s]", strings.Join(attrs, " "))
	}
	b.WriteString(":")
	sort.Slice(spans, func(i, j int) bool { return spans[i] < spans[j] })
	for _, s := range spans {
		fmt.Fprintf(&b, " %d", s)
	}
	return b.String()
}

// evaluation evaluates one pipeline.
type evaluation struct {
	comparisons []*traceql.Binary // of an attribute with a literal
	required    []traceql.Field   // by != nil
}

func newEvaluation(p *traceql.Pipeline) *evaluation {
	e := &evaluation{}
	traceql.WalkFields(p, func(f traceql.Field) {
		if b, ok := f.(*traceql.Binary); ok && (b.Op.Comparison() || b.Op.Regex()) && !isNilLit(b.Left) && !isNilLit(b.Right) {
			e.comparisons = append(e.comparisons, b)
		} else if ok && b.Op == traceql.OpNe {
			e.required = append(e.required, b.Left, b.Right)
		}
	})
	return e
}

// element returns the element of a list that results show: the first that a comparison of the query matches, else the
// first.
func (e *evaluation) element(f traceql.Field, v any) any {
	list, ok := v.([]any)
	if !ok || len(list) == 0 {
		return v
	}
	for _, x := range list {
		if e.asksFor(f, x) {
			return x
		}
	}
	return list[0]
}

// asksFor reports whether a comparison of the query matches one value of an expression.
func (e *evaluation) asksFor(f traceql.Field, x any) bool {
	for _, c := range e.comparisons {
		l, isLeft := c.Left.(*traceql.Lit)
		r, isRight := c.Right.(*traceql.Lit)
		if (isRight && traceql.FieldString(c.Left) == traceql.FieldString(f) && compare(c.Op, x, literal(r.Value))) ||
			(isLeft && traceql.FieldString(c.Right) == traceql.FieldString(f) && compare(c.Op, literal(l.Value), x)) {
			return true
		}
	}
	return false
}

func (e *evaluation) pipeline(p *traceql.Pipeline, in []set) ([]set, error) {
	for _, x := range p.Stages {
		var err error
		if in, err = e.stage(x, in); err != nil {
			return nil, err
		}
	}
	return in, nil
}

func (e *evaluation) stage(x traceql.Stage, in []set) ([]set, error) {
	switch x := x.(type) {
	case *traceql.Pipeline:
		return e.pipeline(x, in)
	case *traceql.Coalesce:
		return coalesce(in), nil
	case *traceql.Select:
		return in, nil
	}
	var out []set
	for _, s := range in {
		got, err := e.oneSet(x, s)
		if err != nil {
			return nil, err
		}
		for _, g := range got {
			if len(g.spans) > 0 {
				out = append(out, g)
			}
		}
	}
	return out, nil
}

func coalesce(in []set) []set {
	var all []*span
	for _, s := range in {
		all = append(all, s.spans...)
	}
	if len(all) == 0 {
		return nil
	}
	place := map[*span]int{}
	for i, s := range all[0].trace.spans {
		place[s] = i
	}
	sort.Slice(all, func(i, j int) bool { return place[all[i]] < place[all[j]] })
	return []set{{spans: all}}
}

func (e *evaluation) oneSet(x traceql.Stage, s set) ([]set, error) {
	switch x := x.(type) {
	case *traceql.Filter:
		return []set{{filter(x, s.spans), s.attrs}}, nil
	case *traceql.SpansetOp:
		spans, err := e.combine(x, s.spans)
		return []set{{spans, s.attrs}}, err
	case *traceql.Group:
		return e.group(x, s), nil
	case *traceql.ScalarFilter:
		return e.scalarFilter(x, s)
	}
	return nil, fmt.Errorf("stage %T", x)
}

func filter(f *traceql.Filter, spans []*span) []*span {
	if f.Expr == nil {
		return spans
	}
	var out []*span
	for _, s := range spans {
		if passes(f.Expr, s) {
			out = append(out, s)
		}
	}
	return out
}

func (e *evaluation) group(g *traceql.Group, in set) []set {
	var out []set
	at := map[string]int{}
	for _, s := range in.spans {
		v := e.chosen(g.Expr, s)
		if v == nil {
			v = "nil"
		}
		label := "by(" + traceql.FieldString(g.Expr) + ")=" + Show(v)
		key := fmt.Sprintf("%T %#v", v, v) // 1 and 1.0 and "1" are different
		i, ok := at[key]
		if !ok {
			i = len(out)
			at[key] = i
			out = append(out, set{attrs: append(append([]string(nil), in.attrs...), label)})
		}
		out[i].spans = append(out[i].spans, s)
	}
	return out
}

// one evaluates an operand, which must return one spanset.
func (e *evaluation) one(x traceql.Stage, spans []*span) ([]*span, error) {
	sets, err := e.stage(x, []set{{spans: spans}})
	if err != nil || len(sets) == 0 {
		return nil, err
	}
	return sets[0].spans, nil
}

func (e *evaluation) combine(x *traceql.SpansetOp, spans []*span) ([]*span, error) {
	l, err := e.one(x.Left, spans)
	if err != nil {
		return nil, err
	}
	r, err := e.one(x.Right, spans)
	if err != nil {
		return nil, err
	}
	keep := map[*span]bool{}
	switch {
	case x.Op == traceql.OpOr || x.Op == traceql.OpAnd && len(l) > 0 && len(r) > 0:
		for _, s := range append(append([]*span(nil), l...), r...) {
			keep[s] = true
		}
	case x.Op == traceql.OpAnd:
	default:
		for _, b := range r {
			found := false
			for _, a := range l {
				if related(x.Op.Relation(), a, b) {
					found = true
					if x.Op.Union() {
						keep[a] = true
					}
				}
			}
			if found != x.Op.Negated() && b.left > 0 {
				keep[b] = true
			}
		}
	}
	var out []*span
	for _, s := range spans {
		if keep[s] {
			out = append(out, s)
		}
	}
	return out, nil
}

// related reports whether b is the child (parent, descendant, …) of a. Spans on cycles have no position in the tree.
func related(op traceql.Op, a, b *span) bool {
	if a == b || a.left == 0 || b.left == 0 {
		return false
	}
	switch op {
	case traceql.OpChild:
		return b.parent == a
	case traceql.OpParent:
		return a.parent == b
	case traceql.OpSibling:
		return a.parent != nil && a.parent == b.parent
	case traceql.OpAncestor:
		a, b = b, a
	}
	for p := b.parent; p != nil; p = p.parent {
		if p == a {
			return true
		}
	}
	return false
}

func (e *evaluation) scalarFilter(x *traceql.ScalarFilter, in set) ([]set, error) {
	var shown []string
	l, err := e.scalar(x.Left, in.spans, &shown)
	if err != nil {
		return nil, err
	}
	r, err := e.scalar(x.Right, in.spans, &shown)
	if err != nil || !compare(x.Op, l, r) {
		return nil, err
	}
	return []set{{in.spans, append(append([]string(nil), in.attrs...), shown...)}}, nil
}

func (e *evaluation) scalar(x traceql.Scalar, spans []*span, shown *[]string) (any, error) {
	switch x := x.(type) {
	case *traceql.Number:
		return literal(x.Value), nil
	case *traceql.Aggregate:
		v := e.aggregate(x, spans)
		if shown != nil {
			label := x.Func.String() + "()"
			if x.Expr != nil {
				label = x.Func.String() + "(" + traceql.FieldString(x.Expr) + ")"
			}
			*shown = append(*shown, label+"="+Show(v))
		}
		return v, nil
	case *traceql.ScalarOp:
		l, err := e.scalar(x.Left, spans, shown)
		if err != nil {
			return nil, err
		}
		r, err := e.scalar(x.Right, spans, shown)
		return calculate(x.Op, l, r), err
	case *traceql.PipelineScalar:
		sets, err := e.pipeline(x.Pipeline, []set{{spans: spans}})
		if err != nil {
			return nil, err
		}
		if len(sets) == 0 {
			sets = []set{{}}
		}
		return e.aggregate(x.Aggregate, sets[0].spans), nil
	}
	return nil, fmt.Errorf("scalar %T", x)
}

func (e *evaluation) aggregate(a *traceql.Aggregate, spans []*span) any {
	if a.Func == traceql.Count {
		return int64(len(spans))
	}
	var nums []any
	for _, s := range spans {
		if v := e.number(a.Expr, s); isNumber(v) {
			nums = append(nums, v)
		}
	}
	if len(nums) == 0 {
		return nil
	}
	best := nums[0]
	for _, v := range nums[1:] {
		switch {
		case a.Func == traceql.Sum || a.Func == traceql.Avg:
			best = calculate(traceql.OpAdd, best, v)
		case a.Func == traceql.Min && compare(traceql.OpLt, v, best), a.Func == traceql.Max && compare(traceql.OpGt, v, best):
			best = v
		}
	}
	if d, ok := best.(duration); ok && a.Func == traceql.Avg {
		return d / duration(len(nums))
	}
	if a.Func == traceql.Avg && best != nil {
		return toFloat(best) / float64(len(nums))
	}
	return best
}

// eval returns the value of an expression for a span: nil, bool, int64, float64, string, duration, status, kind, []any
// or opaque.
func eval(f traceql.Field, s *span) any {
	if _, isField := f.(*traceql.Attr); !isField && nestedScope(f) != traceql.ScopeNone {
		return gather(nestedOf(f, s), func(e nestedModel) any { return calculateOn(f, nestedScope(f), alone(s, e)) })
	}
	switch f := f.(type) {
	case *traceql.Lit:
		return literal(f.Value)
	case *traceql.Attr:
		return attr(f, s)
	case *traceql.Unary:
		v := eval(f.Expr, s)
		if f.Op == traceql.OpSub {
			return calculate(traceql.OpSub, int64(0), v)
		}
		return not(v)
	case *traceql.Binary:
		l, r := eval(f.Left, s), eval(f.Right, s)
		if f.Op.Comparison() && (isTraceID(f.Left) || isTraceID(f.Right)) {
			l, r = trimZeros(l), trimZeros(r)
		}
		return binary2(f, l, r)
	}
	return nil
}

// passes reports whether a span passes a filter. A comparison with a constant may match any value of a repeated key.
func passes(f traceql.Field, s *span) bool {
	tested := f
	switch f := f.(type) {
	case *traceql.Unary:
		if inner, ok := f.Expr.(*traceql.Binary); ok && f.Op == traceql.OpNot && !inner.Op.Arithmetic() {
			return !passes(inner, s)
		}
		tested = f.Expr
	case *traceql.Binary:
		_, isLeftConstant := f.Left.(*traceql.Lit)
		_, isRightConstant := f.Right.(*traceql.Lit)
		switch {
		case f.Op == traceql.OpAnd:
			return passes(f.Left, s) && passes(f.Right, s)
		case f.Op == traceql.OpOr:
			return passes(f.Left, s) || passes(f.Right, s)
		case isNilLit(f.Left) || isNilLit(f.Right):
		case isRightConstant:
			tested = f.Left
		case isLeftConstant:
			tested = f.Right
		}
	}
	if a, ok := tested.(*traceql.Attr); ok && isSpanAttr(a) {
		for _, v := range s.values[a.Name] {
			earlier := *s
			earlier.attrs = map[string]any{a.Name: v}
			if truth(eval(f, &earlier)) {
				return true
			}
		}
	}
	return truth(eval(f, s))
}

func isSpanAttr(a *traceql.Attr) bool {
	isOwn := a.Intrinsic == traceql.NotIntrinsic && !a.Parent
	return isOwn && (a.Scope == traceql.ScopeSpan || a.Scope == traceql.ScopeNone)
}

// truth reports whether the value is true, or a list that contains true.
func truth(v any) bool { return compare(traceql.OpEq, v, true) }

func not(v any) any {
	switch v := v.(type) {
	case bool:
		return !v
	case []any:
		return compare(traceql.OpEq, v, false)
	}
	return nil
}

// Leading zeros and the case of trace ids are ignored.
func isTraceID(f traceql.Field) bool {
	a, ok := f.(*traceql.Attr)
	return ok && (a.Intrinsic == traceql.TraceID || a.Intrinsic == traceql.LinkTraceID)
}

func trimZeros(v any) any {
	if s, ok := v.(string); ok {
		return strings.TrimLeft(strings.ToLower(s), "0")
	}
	return v
}

func isNilLit(f traceql.Field) bool {
	l, ok := f.(*traceql.Lit)
	return ok && l.Value.Type == traceql.TypeNil
}

func binary2(f *traceql.Binary, l, r any) any {
	switch {
	case isNilLit(f.Left):
		return (r == nil) == (f.Op == traceql.OpEq)
	case isNilLit(f.Right):
		return (l == nil) == (f.Op == traceql.OpEq)
	case f.Op == traceql.OpAnd:
		return truth(l) && truth(r)
	case f.Op == traceql.OpOr:
		return truth(l) || truth(r)
	case f.Op.Arithmetic():
		return calculate(f.Op, l, r)
	}
	return compare(f.Op, l, r)
}

func literal(s traceql.Static) any {
	switch s.Type {
	case traceql.TypeInt:
		return s.Int
	case traceql.TypeFloat:
		return s.Float
	case traceql.TypeDuration:
		return duration(s.Int)
	case traceql.TypeString:
		return s.Str
	case traceql.TypeBool:
		return s.Int != 0
	case traceql.TypeStatus:
		return status(s.Int)
	case traceql.TypeKind:
		return kind(s.Int)
	}
	return nil
}

func attr(a *traceql.Attr, s *span) any {
	if a.Parent || a.Intrinsic == traceql.ParentSpan {
		if s.parent == nil || s.left == 0 {
			return nil
		}
		if a.Intrinsic == traceql.ParentSpan {
			return true
		}
		own := *a
		own.Parent = false
		return attr(&own, s.parent)
	}
	if a.Intrinsic != traceql.NotIntrinsic {
		return intrinsic(a.Intrinsic, s)
	}
	switch a.Scope {
	case traceql.ScopeSpan:
		return s.attrs[a.Name]
	case traceql.ScopeResource:
		return s.res[a.Name]
	case traceql.ScopeInstrumentation:
		return s.scope[a.Name]
	case traceql.ScopeEvent:
		return gather(s.events, func(e nestedModel) any { return e.attrs[a.Name] })
	case traceql.ScopeLink:
		return gather(s.links, func(e nestedModel) any { return e.attrs[a.Name] })
	}
	if v, ok := s.attrs[a.Name]; ok {
		return v
	}
	return s.res[a.Name]
}

// gather returns the values of all events or links that have one.
func gather(list []nestedModel, get func(nestedModel) any) any {
	var out []any
	for _, e := range list {
		switch v := get(e).(type) {
		case nil:
		case []any:
			out = append(out, v...)
		default:
			out = append(out, v)
		}
	}
	if out == nil {
		return nil
	}
	return out
}

func intrinsic(i traceql.Intrinsic, s *span) any {
	hex := func(id uint64) any {
		if id == 0 {
			return ""
		}
		return fmt.Sprintf("%016x", id)
	}
	orNil := func(t string) any {
		if t == "" {
			return nil
		}
		return t
	}
	switch i {
	case traceql.Duration:
		return duration(s.dur)
	case traceql.Name:
		return s.name
	case traceql.Status:
		return s.status
	case traceql.StatusMessage:
		return s.msg
	case traceql.Kind:
		return s.kind
	case traceql.SpanID:
		return hex(s.id)
	case traceql.ParentID:
		return hex(s.parentID)
	case traceql.ChildCount:
		if s.left == 0 {
			return int64(0)
		}
		return int64(len(s.children))
	case traceql.NestedSetLeft:
		return s.left
	case traceql.NestedSetRight:
		return s.right
	case traceql.NestedSetParent:
		return s.nested
	case traceql.TraceID:
		return strings.TrimLeft(s.trace.id.String(), "0")
	case traceql.TraceDuration:
		lo, hi := int64(math.MaxInt64), int64(math.MinInt64)
		for _, x := range s.trace.spans {
			lo, hi = min(lo, x.start), max(hi, x.start, x.start+x.dur) // the sum may overflow
		}
		return duration(hi - lo)
	case traceql.TraceRootName, traceql.TraceRootService:
		for _, x := range s.trace.spans {
			if x.parentID == 0 {
				if i == traceql.TraceRootName {
					return x.name
				}
				name, _ := x.res["service.name"].(string)
				return name
			}
		}
		return ""
	case traceql.EventName:
		return gather(s.events, func(e nestedModel) any { return e.name })
	case traceql.EventTimeSinceStart:
		return gather(s.events, func(e nestedModel) any { return duration(e.since) })
	case traceql.LinkTraceID:
		return gather(s.links, func(e nestedModel) any { return strings.TrimLeft(e.traceID, "0") })
	case traceql.LinkSpanID:
		return gather(s.links, func(e nestedModel) any { return e.spanID })
	case traceql.InstrumentationName:
		return orNil(s.scopeName)
	case traceql.InstrumentationVersion:
		return orNil(s.scopeVersion)
	}
	return nil
}
