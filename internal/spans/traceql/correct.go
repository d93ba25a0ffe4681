package traceql

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// The parser knows where a query stops being TraceQL, but not what its author meant. The corrector reads a refused
// query again, loosely, and rewrites the habits of SQL, PromQL, OTLP and word processors. Its guesses are safe because
// they are only shown, and only if the result is a valid query.

// maxCorrected bounds the queries that are corrected. Longer ones come from programs.
const maxCorrected = 2 << 10

// withCorrection replaces the suggestion of an error by the query that was probably meant.
func withCorrection(query string, e *Error) *Error {
	if len(query) > maxCorrected {
		return e
	}
	c := &corrector{}
	meant := c.correct(query)
	unprintable := func(r rune) bool { return !unicode.IsPrint(r) }
	valid := len(c.notes) > 0 && len(meant) <= 2*maxCorrected && !strings.ContainsFunc(meant, unprintable)
	if valid {
		_, err := parseAndCheck(meant)
		valid = err == nil
	}
	if valid {
		e.Suggestion = strings.Join(c.notes[:min(3, len(c.notes))], "; ") + "; try: " + meant
	} else if c.certain != "" {
		e.Suggestion = c.certain
	}
	return e
}

// word is a token of a query that may not be TraceQL.
type word struct {
	text   string
	spaced bool // white space precedes it
}

// loosePattern matches white space or a comment, a string in any quotes, a variable, a name or number, an operator, or
// any other character.
var loosePattern = regexp.MustCompile(`(?s)(\s+|//[^\n]*|/\*.*?\*/)|"(?:[^"\\]|\\.)*"|` + "`[^`]*`" +
	`|'[^']*'|[“„”][^“”"]*[“”"]|[‘’][^‘’]*[‘’]|\$\{[^}]*\}|\[\[\w+\]\]` +
	`|[\pL_.$](?:\."(?:[^"\\]|\\.)*"|[\pL\pN_.:/$-])*|\pN[\pL\pN_.]*|[!=<>~&|]+|.`)

func looseWords(query string) (words []word) {
	spaced := false
	for _, m := range loosePattern.FindAllStringSubmatch(query, -1) {
		if m[1] == "" {
			words = append(words, word{m[0], spaced})
		}
		spaced = m[1] != ""
	}
	return words
}

type corrector struct {
	in, out []word
	open    []string // brackets
	notes   []string // on what was rewritten
	certain string   // a note that helps without a corrected query
}

func (c *corrector) note(text string) {
	if !slices.Contains(c.notes, text) {
		c.notes = append(c.notes, text)
	}
}

// correct returns the query with every habit rewritten.
func (c *corrector) correct(query string) string {
	c.in = looseWords(c.reshape(strings.TrimSpace(query)))
	for len(c.in) > 0 {
		if !c.variable() && !c.enumPattern() && !c.operator() && !c.sqlCondition() && !c.value() && !c.field() {
			c.keep()
		}
	}
	var b strings.Builder
	for i, w := range c.out {
		if w.spaced && i > 0 {
			b.WriteByte(' ')
		}
		b.WriteString(w.text)
	}
	return b.String()
}

// next returns the word at a distance ahead, or "".
func (c *corrector) next(i int) string {
	if i >= len(c.in) {
		return ""
	}
	return c.in[i].text
}

// previous returns the word at a distance back, from 1, or "".
func (c *corrector) previous(i int) string {
	if i > len(c.out) {
		return ""
	}
	return c.out[len(c.out)-i].text
}

func (c *corrector) keep() {
	switch text := c.next(0); {
	case text == "{" || text == "(":
		c.open = append(c.open, text)
	case (text == "}" || text == ")") && len(c.open) > 0:
		c.open = c.open[:len(c.open)-1]
	case text == "with" && len(c.open) == 0: // hints have names of their own
		c.out, c.in = append(c.out, c.in...), nil
		return
	}
	c.out, c.in = append(c.out, c.in[0]), c.in[1:]
}

// replace writes text in place of the next n words, and returns true.
func (c *corrector) replace(n int, text, note string) bool {
	c.note(note)
	c.out, c.in = append(c.out, word{text, c.in[0].spaced}), c.in[n:]
	return true
}

var (
	traceIDAlone = regexp.MustCompile(`^"?([0-9a-fA-F]{16,32})"?$`)
	sqlSelect    = regexp.MustCompile(`(?is)^(?:select\s+\*\s+from\s+\w+\s+)?where\s+(.*?);?$`)
	sqlTail      = regexp.MustCompile(`(?is)^(.*?)\s*\|?\s*\b(?:order\s+by\s[\w\s.:,]+|limit\s+\d+)$`)
	sqlGroup     = regexp.MustCompile(`(?is)^(.*\})\s*\|?\s*group\s+by\s*\(?([\w.:]+)\)?$`)
	promRange    = regexp.MustCompile(`(?s)^(?:sum\s*(by\s*\([^()]*\))?\s*\(\s*)?(rate|count_over_time)\s*\(\s*\w*` +
		`(\{.*\})\s*(?:\[[^\]]*\])?\s*\)\s*\)?\s*(by\s*\([^()]*\))?$`)
	promSelector = regexp.MustCompile(`(?s)^(?:\w+\s*(\{.*\})(?:\[[^\]]*\])?|(\{.*\})\s*\[[^\]]*\])$`)
)

// reshape rewrites the forms of whole queries in other languages.
func (c *corrector) reshape(query string) string {
	if m := traceIDAlone.FindStringSubmatch(query); m != nil {
		c.note("this is a trace ID, which /api/traces/ID and ringctl traces get find fastest")
		return `{ trace:id = "` + m[1] + `" }`
	}
	if m := sqlTail.FindStringSubmatch(query); m != nil {
		c.certain = "the limit and the order are parameters of the request, not parts of the query"
		c.note(c.certain)
		query = m[1]
	}
	if m := sqlSelect.FindStringSubmatch(query); m != nil {
		c.note("a query has no SELECT or WHERE")
		query = m[1]
	}
	if m := sqlGroup.FindStringSubmatch(query); m != nil {
		c.note("grouping is the stage by()")
		return m[1] + " | by(" + m[2] + ")"
	}
	if m := promRange.FindStringSubmatch(query); m != nil {
		c.note("a metrics function follows the spans, and takes its step from the request")
		return m[3] + " | " + m[2] + "() " + m[1] + m[4]
	}
	if m := promSelector.FindStringSubmatch(query); m != nil {
		c.note("a spanset has no metric name and no range")
		return m[1] + m[2]
	}
	words := looseWords(query)
	isCondition := func(w word) bool { return among(comparisons+" == <> "+sqlOperators, w.text) }
	if !slices.ContainsFunc(words, func(w word) bool { return w.text == "{" }) &&
		slices.ContainsFunc(words, isCondition) {
		c.note("conditions stand in braces")
		return "{ " + query + " }"
	}
	return query
}

const comparisons = "= != < <= > >= =~ !~"

// among reports whether a list of words with spaces between them has a word, in any letter case.
func among(list, text string) bool {
	return text != "" && !strings.Contains(text, " ") && strings.Contains(" "+list+" ", " "+strings.ToLower(text)+" ")
}

func (c *corrector) variable() bool {
	text := c.next(0)
	if !strings.HasPrefix(text, "$") && !strings.HasPrefix(text, "[[") {
		return false
	}
	c.certain = strconv.Quote(clip(text)) + " is a variable that Grafana has not replaced: " +
		"define it in the dashboard, or write its value"
	if !among(comparisons, c.previous(1)) {
		return false
	}
	return c.replace(1, strconv.Quote(text), c.certain)
}

var otherOperators = map[string]struct{ ours, note string }{
	"==": {"=", "equality is a single ="}, "===": {"=", "equality is a single ="},
	"<>": {"!=", "write != for not equal"}, "!==": {"!=", "write != for not equal"},
	"=>": {">=", "write >="}, "=<": {"<=", "write <="}, "~=": {"=~", "write =~ for a regular expression"},
	"and": {"&&", "write && for and"}, "&": {"&&", "write && for and"}, "or": {"||", "write || for or"},
}

func (c *corrector) operator() bool {
	text := c.next(0)
	if op, ok := otherOperators[strings.ToLower(text)]; ok {
		return c.replace(1, op.ours, op.note)
	}
	inBraces := len(c.open) > 0 && c.open[len(c.open)-1] == "{"
	switch {
	case text == "," && inBraces:
		c.in[0].spaced = true
		if len(c.in) > 1 {
			c.in[1].spaced = true
		}
		return c.replace(1, "&&", "conditions are joined by &&, not by commas")
	case among("not", text) && c.next(1) == "(":
		return c.replace(1, "!", "write ! for not")
	case text == "|=" || text == "|~":
		c.certain = `spans have no line to filter; match a field instead, as in { name =~ ".*text.*" }`
	case inBraces && among(comparisons, c.previous(2)) && among(comparisons, c.next(1)) && isName(text):
		c.note("conditions are joined by &&")
		c.out = append(c.out, word{"&&", true})
	}
	return false
}

func isName(text string) bool {
	return text != "" && (text[0] == '.' || text[0] == '_' || unicode.IsLetter([]rune(text)[0]))
}

// textOf returns the content of a string in any quotes.
func textOf(quoted string) (text string, ok bool) {
	runes := []rune(quoted)
	if len(runes) < 2 || !strings.ContainsRune("\"`'“„”‘’", runes[0]) {
		return quoted, false
	}
	if text, err := strconv.Unquote(quoted); err == nil {
		return text, true
	}
	return string(runes[1 : len(runes)-1]), true
}
