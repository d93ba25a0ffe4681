package eval

import (
	"strings"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// comparison is "attribute op literal" or a test for existence. It is evaluated on columns and dictionaries.
type comparison struct {
	attr    *traceql.Attr
	matcher *matcher // nil: a test for existence
	absent  bool     // with a nil m: match spans without the attribute
	text    string   // key of the cache
}

// comparisonState holds what is known about a comparison on a segment before data pages are read.
type comparisonState struct {
	span  *ColumnSet
	sets  []*codeSet   // matching codes by column; nil: no dictionary; empty: nothing matches
	table *codeSet     // matching entries of the resource or scope table
	later *laterValues // nil unless some span repeats the attribute
	zero  bool         // no row can match
	share float64
}

// newAttrMatcher returns the matcher for values of the attribute.
func newAttrMatcher(a *traceql.Attr, op traceql.Op, lit traceql.Static) (*matcher, error) {
	if !op.Regex() && (a.Intrinsic == traceql.TraceID || a.Intrinsic == traceql.LinkTraceID) {
		lit.Str = strings.TrimLeft(strings.ToLower(lit.Str), "0")
	}
	return newMatcher(op, lit)
}

func newComparison(a *traceql.Attr, op traceql.Op, lit traceql.Static) (Condition, error) {
	m, err := newAttrMatcher(a, op, lit)
	if err != nil {
		return nil, err
	}
	return withOtherName(&comparison{attr: a}, func(a *traceql.Attr) Condition {
		return withRecall(&comparison{attr: a, matcher: m, text: a.String() + op.String() + lit.String()}, lit.Type)
	}), nil
}

func newExists(a *traceql.Attr, op traceql.Op) Condition {
	absent := op == traceql.OpEq
	return withOtherName(&comparison{attr: a, absent: absent}, func(a *traceql.Attr) Condition {
		return withRecall(&comparison{attr: a, absent: absent, text: a.String() + op.String()}, traceql.TypeNil)
	})
}

// strategy is a way to evaluate a comparison.
type strategy uint8

const (
	byRow            strategy = iota // row by row
	bySpan                           // columns of a span attribute
	byTable                          // resource or instrumentation scope table
	bySpanOrResource                 // span attribute, else resource attribute
	byIntrinsic                      // intrinsic column without nulls
	byID                             // span or parent id equal to a hex string
	byTrace                          // property of the trace
	byTraceID                        // trace id equal to a hex string
	byNested                         // number of the nested set
)

var IntrinsicColumns = [...]string{
	traceql.Duration: columnar.KeyDuration, traceql.Name: columnar.KeyName, traceql.Status: columnar.KeyStatus, traceql.StatusMessage: columnar.KeyStatusMessage,
	traceql.Kind: columnar.KeyKind, traceql.SpanID: columnar.KeySpanID, traceql.ParentID: columnar.KeyParentID, traceql.InstrumentationVersion: "",
}

func (l *comparison) strategy() strategy {
	a := l.attr
	if a.Parent {
		return byRow
	}
	equal := l.matcher != nil && (l.matcher.op == traceql.OpEq || l.matcher.op == traceql.OpNe)
	switch a.Intrinsic {
	case traceql.NotIntrinsic:
		switch a.Scope {
		case traceql.ScopeNone:
			return bySpanOrResource
		case traceql.ScopeSpan:
			return bySpan
		case traceql.ScopeResource, traceql.ScopeInstrumentation:
			return byTable
		}
	case traceql.Duration, traceql.Name, traceql.Status, traceql.StatusMessage, traceql.Kind:
		if l.matcher != nil {
			return byIntrinsic
		}
	case traceql.NestedSetLeft, traceql.NestedSetRight, traceql.NestedSetParent:
		if l.matcher != nil && l.matcher.lit.Type.Numeric() {
			return byNested
		}
	case traceql.SpanID, traceql.ParentID:
		if equal {
			return byID
		}
	case traceql.TraceID:
		if equal {
			return byTraceID
		}
		return byTrace
	case traceql.TraceDuration, traceql.TraceRootName, traceql.TraceRootService:
		return byTrace
	case traceql.InstrumentationName, traceql.InstrumentationVersion:
		return byTable
	}
	return byRow
}

func (l *comparison) Share(s *Scan) (float64, error) {
	st, err := l.state(s)
	if err != nil {
		return 0, err
	}
	if st.zero {
		return 0, nil
	}
	return max(st.share, 1e-9), nil
}

// state prepares the comparison for the segment on first use.
func (l *comparison) state(s *Scan) (*comparisonState, error) {
	if st, ok := s.comparisons[l]; ok {
		return st, nil
	}
	if err := s.Context.Err(); err != nil { // there may be thousands of comparisons
		return nil, err
	}
	if l.matcher != nil {
		l.matcher.re.bind(s.Context)
	}
	if l.isExcluded(s) {
		s.comparisons[l] = &comparisonState{zero: true}
		return s.comparisons[l], nil
	}
	st := &comparisonState{share: 0.5}
	var err error
	switch l.strategy() {
	case bySpan:
		st.span = s.Columns(columnar.ScopeSpan, l.attr.Name)
		err = l.prepareSpan(s, st)
	case byIntrinsic:
		st.span = s.Columns(columnar.ScopeIntrinsic, IntrinsicColumns[l.attr.Intrinsic])
		err = l.prepareFixed(s, st)
	case byTable:
		st.table, err = l.tableSet(s)
		if err == nil {
			st.fromTable()
		}
	case bySpanOrResource:
		st.span = s.Columns(columnar.ScopeSpan, l.attr.Name)
		if err = l.prepareSpan(s, st); err == nil {
			none, share := st.zero, st.share
			if st.table, err = l.tableSet(s); err == nil {
				st.fromTable()
				st.zero, st.share = st.zero && none, min(1, st.share+share)
			}
		}
	case byTrace, byID, byTraceID:
		st.share = 0.01
	case byRow, byNested:
		l.prepareRow(s, st)
	}
	if err != nil {
		return nil, err
	}
	s.comparisons[l] = st
	return st, nil
}

func (st *comparisonState) fromTable() {
	st.zero = st.table.n == 0
	st.share = float64(st.table.n) / float64(max(1, st.table.size))
}

// prepareSpan tests the dictionaries of the attribute's columns.
func (l *comparison) prepareSpan(s *Scan, st *comparisonState) error {
	st.sets = make([]*codeSet, len(st.span.Columns))
	if l.matcher == nil {
		st.zero = len(st.span.Columns) == 0 && !l.absent
		return nil
	}
	st.zero, st.share = true, 0
	if l.attr.Intrinsic == traceql.NotIntrinsic && s.repeats[l.attr.Name] != nil { // reading st.span has found them
		st.later = s.repeats[l.attr.Name]
		st.zero = false
	}
	rows := float64(max(1, s.Len))
	for i, c := range st.span.Columns {
		stats := c.Stats()
		share := 1.0
		if stats.Values > 0 {
			share = float64(stats.Values) / rows
		}
		set, err := l.columnSet(s, st, i)
		if err != nil {
			return err
		}
		st.sets[i] = set
		if set != nil {
			if set.n == 0 {
				continue
			}
			share *= float64(set.n) / float64(set.size)
		}
		st.zero = false
		st.share = min(1, st.share+share)
	}
	return nil
}

// columnSet returns the matching codes of column i: an empty set if nothing can match, nil without a dictionary.
func (l *comparison) columnSet(s *Scan, st *comparisonState, i int) (*codeSet, error) {
	c := st.span.Columns[i]
	t := c.Type()
	if l.attr.Intrinsic == traceql.NotIntrinsic && !l.matcher.accepts(t) {
		return newCodeSet(1), nil
	}
	stats := c.Stats()
	if stats.Bounded && t.Elem() == columnar.Int && !l.matcher.invert && (l.matcher.hi < stats.Min || l.matcher.lo > stats.Max) {
		return newCodeSet(1), nil
	}
	if ex, ok := c.(columnar.Excluder); ok && l.matcher.op == traceql.OpEq && t.Elem() == columnar.String && ex.Excludes(s.Context, l.matcher.lit.Text) {
		return newCodeSet(1), nil
	}
	d, err := c.Dict(s.Context)
	if err != nil || d == nil {
		return nil, err
	}
	return matchDict(d, l.matcher, s.Context.Err)
}

// prepareFixed is prepareSpan for an intrinsic column, whose nulls stand for the empty string or 0.
func (l *comparison) prepareFixed(s *Scan, st *comparisonState) error {
	if err := l.prepareSpan(s, st); err != nil {
		return err
	}
	if l.matchesNull() {
		st.zero, st.share = false, 0.5
		for _, set := range st.sets {
			if set != nil {
				set.add(0)
			}
		}
	}
	return nil
}

func (l *comparison) matchesNull() bool {
	if l.matcher.lit.Type == traceql.TypeString {
		return l.matcher.str(nil)
	}
	return l.matcher.int(0)
}

// prepareRow rules out segments without events or links, or without their key.
func (l *comparison) prepareRow(s *Scan, st *comparisonState) {
	if l.readsOwnEvents() && !l.absent {
		st.zero = len(s.Columns(columnar.ScopeIntrinsic, eventsKey(l.attr)).Columns) == 0
		scope := columnar.ScopeEvent
		if eventsKey(l.attr) == columnar.KeyLinks {
			scope = columnar.ScopeLink
		}
		st.zero = st.zero || (l.attr.Intrinsic == traceql.NotIntrinsic && s.Info.LacksKey(scope, l.attr.Name))
		st.share = 0.3
	}
}

// tableSet returns the matching entries of the resource or scope table.
func (l *comparison) tableSet(s *Scan) (*codeSet, error) {
	matches := func(v Value) bool {
		if l.matcher == nil {
			return v.Set != l.absent
		}
		return l.matcher.value(v)
	}
	if s.lacksResourceKey(l.attr) { // one entry stands for all
		set := newCodeSet(1)
		if matches(Value{}) {
			set.add(0)
		}
		return set, nil
	}
	t, err := s.Table(s.TableScope(l.attr))
	if err != nil {
		return nil, err
	}
	key := tableKey{l, weak.Make(t)}
	if set, ok := s.tableSets[key]; ok {
		return set, nil
	}
	set := newCodeSet(t.Len())
	mayRepeat := l.matcher != nil && l.attr.Intrinsic == traceql.NotIntrinsic && l.attr.Name != columnar.ServiceAttr
	isMatch := func(v trace.Value) bool { return matches(valueOf(&v)) }
	for i := range t.Len() {
		if i&1023 == 1023 && s.Context.Err() != nil {
			return nil, s.Context.Err()
		}
		if matches(TableValue(t, i, l.attr)) || (mayRepeat && t.AnyValue(i, l.attr.Name, isMatch)) {
			set.add(uint32(i))
		}
	}
	s.tableSets[key] = set
	return set, nil
}

type tableKey struct {
	l *comparison
	t weak.Pointer[columnar.Table] // a query may pass more tables than fit into memory
}

func TableValue(t *columnar.Table, i int, a *traceql.Attr) Value {
	switch name, version := t.ScopeName(i); a.Intrinsic {
	case traceql.InstrumentationName:
		return textOrNil(name)
	case traceql.InstrumentationVersion:
		return textOrNil(version)
	}
	return tableAttr(t, i, a.Name)
}

func tableAttr(t *columnar.Table, i int, key string) Value {
	v := t.Value(i, key)
	return valueOf(&v)
}

func textOrNil(b []byte) Value {
	if len(b) == 0 {
		return Value{}
	}
	return StringValue(b)
}
