package eval

import (
	"bytes"
	"math"
	"regexp"
	"regexp/syntax"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// matcher is a compiled "x op literal".
type matcher struct {
	op      traceql.Op
	lit     Value
	re      *cancelableRegexp
	literal []byte // required in every text that re matches
	// Matching integers are in [lo, hi], or outside if invert is set.
	lo, hi int64
	invert bool
}

// newMatcher compiles a comparison. The parser has checked the regular expression.
func newMatcher(op traceql.Op, s traceql.Static) (*matcher, error) {
	m := &matcher{op: op, lit: staticValue(s)}
	if op.Regex() {
		re, err := compile(s.Str)
		if err != nil {
			return nil, err
		}
		m.re, m.literal = newCancelableRegexp(re), requiredLiteral(s.Str)
	}
	if m.lit.Type != traceql.TypeString {
		m.lo, m.hi, m.invert = intRange(op, m.lit)
	}
	return m, nil
}

// compile returns an expression that matches whole texts. It removes ".*" at an end together with the anchor: many
// expressions have one, and it would make the matcher try every position.
func compile(expr string) (*regexp.Regexp, error) {
	tree, err := syntax.Parse(expr, syntax.Perl|syntax.DotNL)
	if err != nil {
		return nil, err
	}
	first, last := "^", "$"
	if tree.Op == syntax.OpConcat {
		subs := tree.Sub
		if anything(subs[0]) {
			subs, first = subs[1:], ""
		}
		if len(subs) > 0 && anything(subs[len(subs)-1]) {
			subs, last = subs[:len(subs)-1], ""
		}
		tree.Sub = subs
	}
	return regexp.Compile(first + "(?:" + tree.String() + ")" + last)
}

// anything reports whether the expression is ".*".
func anything(re *syntax.Regexp) bool {
	return re.Op == syntax.OpStar && re.Sub[0].Op == syntax.OpAnyChar
}

// flip converts the operator of "literal op x" to that of "x op literal".
func flip(op traceql.Op) traceql.Op {
	switch op {
	case traceql.OpLt:
		return traceql.OpGt
	case traceql.OpLe:
		return traceql.OpGe
	case traceql.OpGt:
		return traceql.OpLt
	case traceql.OpGe:
		return traceql.OpLe
	}
	return op
}

// requiredText returns a part of every string that matches, if only strings can. m may be nil.
func (m *matcher) requiredText() []byte {
	switch {
	case m == nil || m.lit.Type != traceql.TypeString:
	case m.op == traceql.OpEq:
		return m.lit.Text
	case m.op == traceql.OpMatch:
		return m.literal
	}
	return nil
}

// negative reports whether all elements of a list have to match.
func (m *matcher) negative() bool { return m.op == traceql.OpNe || m.op == traceql.OpNotMatch }

// accepts reports whether values of a column type can match.
func (m *matcher) accepts(t columnar.Type) bool {
	switch t.Elem() {
	case columnar.String:
		return m.lit.Type == traceql.TypeString
	case columnar.Int, columnar.Float:
		return m.lit.Type.Numeric()
	case columnar.Bool:
		return m.lit.Type == traceql.TypeBool && !m.op.Regex()
	}
	return false
}

func (m *matcher) str(s []byte) bool {
	switch m.op {
	case traceql.OpMatch:
		return m.regex(s)
	case traceql.OpNotMatch:
		return !m.regex(s)
	case traceql.OpEq:
		return bytes.Equal(s, m.lit.Text)
	case traceql.OpNe:
		return !bytes.Equal(s, m.lit.Text)
	}
	return holds(m.op, bytes.Compare(s, m.lit.Text))
}

func (m *matcher) regex(s []byte) bool {
	return (len(m.literal) == 0 || bytes.Contains(s, m.literal)) && m.re.match(s)
}

func (m *matcher) int(n int64) bool { return (n >= m.lo && n <= m.hi) != m.invert }

func (m *matcher) float(f float64) bool {
	return holds(m.op, order(FloatValue(f), m.lit))
}

// single is value for one that is no list. It copies nothing for the usual types.
func (m *matcher) single(v *Value) bool {
	switch {
	case v.Type == traceql.TypeString && m.lit.Type == traceql.TypeString:
		return m.str(v.Text)
	case (v.Type == traceql.TypeInt || v.Type == traceql.TypeDuration) && m.lit.Type.Numeric():
		return m.int(v.Int)
	}
	return m.value(*v)
}

// value matches any value.
func (m *matcher) value(v Value) bool {
	if !m.op.Regex() {
		return compareValues(m.op, v, m.lit)
	}
	if v.List {
		return overList(m.op, v.Elements, m.value)
	}
	return v.Set && v.Type == traceql.TypeString && m.str(v.Text)
}

// intRange returns the integers n for which "n op lit" is true.
func intRange(op traceql.Op, lit Value) (lo, hi int64, invert bool) {
	const none = 1 // lo > hi
	if lit.Type == traceql.TypeFloat {
		return floatRange(op, lit.Float)
	}
	n := lit.Int
	switch op {
	case traceql.OpEq, traceql.OpNe:
		return n, n, op == traceql.OpNe
	case traceql.OpLt:
		if n == math.MinInt64 {
			return none, 0, false
		}
		return math.MinInt64, n - 1, false
	case traceql.OpLe:
		return math.MinInt64, n, false
	case traceql.OpGt:
		if n == math.MaxInt64 {
			return none, 0, false
		}
		return n + 1, math.MaxInt64, false
	case traceql.OpGe:
		return n, math.MaxInt64, false
	}
	return none, 0, false
}

// floatRange is intRange for a float literal.
func floatRange(op traceql.Op, f float64) (lo, hi int64, invert bool) {
	whole := f == math.Trunc(f) && f >= -1<<63 && f < 1<<63
	switch {
	case math.IsNaN(f):
		return 1, 0, op == traceql.OpNe
	case whole:
		return intRange(op, IntValue(traceql.TypeInt, int64(f)))
	case op == traceql.OpEq, op == traceql.OpNe:
		return 1, 0, op == traceql.OpNe
	}
	up := op == traceql.OpGt || op == traceql.OpGe
	switch {
	case f >= 1<<63:
		if up {
			return 1, 0, false
		}
		return math.MinInt64, math.MaxInt64, false
	case f < -1<<63:
		if up {
			return math.MinInt64, math.MaxInt64, false
		}
		return 1, 0, false
	case up:
		return int64(math.Floor(f)) + 1, math.MaxInt64, false
	}
	return math.MinInt64, int64(math.Floor(f)), false
}

// requiredLiteral returns the longest text that every match of the expression contains, or nil.
func requiredLiteral(expr string) []byte {
	re, err := syntax.Parse(expr, syntax.Perl|syntax.DotNL)
	if err != nil {
		return nil
	}
	return literalOf(re.Simplify())
}

func literalOf(re *syntax.Regexp) []byte {
	switch re.Op {
	case syntax.OpLiteral:
		// U+FFFD also matches bytes that are not UTF-8.
		if re.Flags&syntax.FoldCase == 0 && !slices.Contains(re.Rune, utf8.RuneError) {
			return []byte(string(re.Rune))
		}
	case syntax.OpCapture, syntax.OpPlus:
		return literalOf(re.Sub[0])
	case syntax.OpRepeat:
		if re.Min > 0 {
			return literalOf(re.Sub[0])
		}
	case syntax.OpConcat:
		var best, run []byte
		for _, sub := range re.Sub {
			l := literalOf(sub)
			if sub.Op == syntax.OpLiteral && l != nil {
				run = append(run, l...) // adjacent literals form one
			} else {
				run = nil
			}
			if len(run) > len(best) {
				best = run
			}
			if len(l) > len(best) {
				best = l
			}
		}
		return best
	}
	return nil
}
