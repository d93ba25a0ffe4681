package explore

import (
	"math"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// maxQueriedText is the length of the longest value that is put into a query, whose URL has a limit.
const maxQueriedText = 1024

// candidate is a condition on one attribute that may set the selection apart.
type candidate struct {
	key   string // of its column
	attr  *traceql.Attr
	op    traceql.Op     // =, !=, >= or <=
	value traceql.Static // nil tests for presence
	// atMost, unless it is nil, makes a range of a lower bound.
	atMost *candidate
	// below is true if a descendant of the span has to meet the condition.
	below bool
	// promise ranks the candidates for events and descendants before they are counted.
	promise float64
	// counts is an estimate until exact is true.
	counts  Counts
	exact   bool
	choices int64
	// inside is the table of the spans that meet the condition, if it was queried.
	inside *table
}

func (c *candidate) literal() string {
	if t := c.attr.Intrinsic.Type(); t == traceql.TypeStatus || t == traceql.TypeKind {
		return c.value.Str // a keyword
	}
	return c.value.String()
}

func (c *candidate) String() string {
	text := c.attr.String() + " " + c.op.String() + " " + c.literal()
	if c.atMost != nil {
		text += " && " + c.atMost.String()
	}
	return text
}

func (c *candidate) isValue() bool { return c.op == traceql.OpEq && c.value.Type != traceql.TypeNil }

// canQuery reports whether a query can have the condition.
func (c *candidate) canQuery() bool {
	_, err := traceql.Parse(filter(c.String()))
	return err == nil && len(c.value.Str) <= maxQueriedText
}

// admits reports whether spans with a value of the attribute meet the condition.
func (c *candidate) admits(v traceql.Static) bool {
	switch c.op {
	case traceql.OpGe:
		return v.Type.Numeric() && v.AsFloat() >= c.value.AsFloat() && (c.atMost == nil || c.atMost.admits(v))
	case traceql.OpLe:
		return v.Type.Numeric() && v.AsFloat() <= c.value.AsFloat()
	case traceql.OpNe:
		return v != missingValue
	}
	return c.isValue() && v == c.value
}

// countIn returns how many spans of a table meet the condition, and whether that is exact.
func (c *candidate) countIn(t *table) (n Counts, exact bool) {
	col := t.columns[c.key]
	if col == nil {
		col = &column{}
	}
	if c.isValue() {
		return col.count(c.value)
	}
	if c.value.Type == traceql.TypeNil {
		_, ambiguous := col.values[missingValue]
		n = col.counted.minus(col.values[missingValue])
		if c.op == traceql.OpEq {
			n = t.all.minus(n)
		}
		return n, !ambiguous && col.isComplete()
	}
	for v, spans := range col.values {
		if c.admits(v) {
			n = n.plus(spans)
		}
	}
	return n, col.isComplete()
}

// candidatesOf returns the conditions for each value of a column, and for the presence and absence of its attribute.
func candidatesOf(t *table, key string) []*candidate {
	col := t.columns[key]
	var all []*candidate
	add := func(op traceql.Op, value traceql.Static, choices int64) {
		c := &candidate{key: key, attr: col.attr, op: op, value: value, choices: choices}
		c.counts, c.exact = c.countIn(t)
		all = append(all, c)
	}
	for v := range col.values {
		if v.Type != traceql.TypeNil {
			add(traceql.OpEq, v, col.choices())
		}
	}
	if col.attr.Intrinsic == traceql.NotIntrinsic {
		add(traceql.OpNe, traceql.Static{}, col.choices())
		add(traceql.OpEq, traceql.Static{}, col.choices())
	}
	return all
}

// bestThreshold returns the bound or the range of a column's numbers that separates the sides best, or nil.
func bestThreshold(key string, col *column, all Counts) (best *candidate) {
	values, bestScore := col.numbers(), 0.0
	for _, op := range []traceql.Op{traceql.OpLe, traceql.OpGe} {
		var part Counts
		for i, v := range values {
			part = part.plus(col.values[v])
			// The first bound is one value, and the last is the presence of the attribute.
			if score := gStatistic(part, all); score > bestScore && i > 0 && i < len(values)-1 {
				best, bestScore = &candidate{key: key, attr: col.attr, op: op, value: v, counts: part}, score
			}
		}
		slices.Reverse(values)
	}
	// There are about as many ranges for each bound as there are values, so a range has to be clearly better.
	bestScore += 2 * math.Log(float64(len(values))/falseAlarms)
	for _, penalty := range []float64{1, 4, 16} {
		from, to, part := densestRange(col, values, all, penalty)
		if score := gStatistic(part, all); score > bestScore && from > 0 && from < to && to < len(values)-1 {
			bestScore = score
			best = &candidate{key: key, attr: col.attr, op: traceql.OpGe, value: values[from], counts: part}
			best.atMost = &candidate{attr: col.attr, op: traceql.OpLe, value: values[to]}
		}
	}
	return best
}

// densestRange returns the first and the last index of the sorted values whose share of the selection most exceeds a
// multiple of their share of the others (Kadane's algorithm).
func densestRange(col *column, values []traceql.Static, all Counts, penalty float64) (from, to int, best Counts) {
	excess := func(n Counts) float64 {
		selected, others := n.shares(all)
		return selected - penalty*others
	}
	start, part := 0, Counts{}
	for i, v := range values {
		if excess(part) <= 0 {
			start, part = i, Counts{}
		}
		part = part.plus(col.values[v])
		if excess(part) > excess(best) {
			from, to, best = start, i, part
		}
	}
	return from, to, best
}
