package traceql

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const sqlOperators = "contains like ilike startswith endswith matches regexp in is exists between"

// sqlCondition rewrites an operator that is a word, with what follows it.
func (c *corrector) sqlCondition() bool {
	n := 0
	if among("not", c.next(0)) {
		n++
	}
	verb, negated, field := strings.ToLower(c.next(n)), n > 0, c.previous(1)
	if !among(sqlOperators, verb) || !isName(field) {
		return false
	}
	const absent = "a missing attribute is nil"
	switch {
	case verb == "is" && among("null nil", c.next(1)):
		return c.replace(2, "= nil", absent)
	case verb == "is" && among("not", c.next(1)) && among("null nil", c.next(2)):
		return c.replace(3, "!= nil", absent)
	case verb == "exists" && !negated:
		return c.replace(1, "!= nil", absent)
	case verb == "between" && !negated && among("and", c.next(2)):
		c.note("a range is two comparisons")
		c.in[0].text = ">="
		c.in = slices.Replace(c.in, 2, 3, word{"&&", true}, word{field, true}, word{"<=", true})
		return true
	case verb == "in":
		return c.list(n+1, field, negated)
	}
	text, isString := textOf(c.next(n + 1))
	pattern, isMatch := patternOf(verb, text)
	if !isString || !isMatch {
		return false
	}
	op := "=~ "
	if negated {
		op = "!~ "
	}
	return c.replace(n+2, op+strconv.Quote(pattern), "text is matched by =~ and a regular expression for all of it")
}

func patternOf(verb, text string) (pattern string, ok bool) {
	literal := regexp.QuoteMeta(text)
	like := strings.NewReplacer("%", ".*", "_", ".").Replace(literal)
	pattern, ok = map[string]string{"contains": ".*" + literal + ".*", "startswith": literal + ".*",
		"endswith": ".*" + literal, "like": like, "ilike": "(?i)" + like, "matches": text, "regexp": text}[verb]
	return pattern, ok
}

// list replaces the list of values at a distance ahead by comparisons, which are then read like any others.
func (c *corrector) list(at int, field string, negated bool) bool {
	if !among("( [", c.next(at)) {
		return false
	}
	op, join := "=", "||"
	if negated {
		op, join = "!=", "&&"
	}
	words := []word{{"(", c.out[len(c.out)-1].spaced}}
	for at++; among(", ) ]", c.next(at+1)); at += 2 {
		words = append(words, word{field, len(words) > 1}, word{op, true}, word{c.next(at), true})
		if c.next(at+1) != "," {
			c.note("each value of a list is a comparison")
			c.out, c.in = c.out[:len(c.out)-1], slices.Concat(words, []word{{text: ")"}}, c.in[at+2:])
			return true
		}
		words = append(words, word{join, true})
	}
	return false
}
