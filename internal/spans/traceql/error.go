package traceql

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Error is a mistake in a query (HTTP 400).
type Error struct {
	Line, Col  int // from 1; columns count characters
	Message    string
	Suggestion string // what to write instead, or empty
	text       string // the line of the query
}

// Error returns the position, the message and the suggestion in one line.
func (e *Error) Error() string {
	s := fmt.Sprintf("parse error at line %d, col %d: %s", e.Line, e.Col, e.Message)
	if e.Suggestion != "" {
		s += " (" + e.Suggestion + ")"
	}
	return s
}

// Caret returns the line of the query, a caret below the position, and the message.
func (e *Error) Caret() string {
	const around = 60
	line, col := []rune(e.text), e.Col-1
	col = min(col, len(line))
	from, to := max(0, col-around), min(len(line), col+around)
	text, lead := string(line[from:to]), ""
	if from > 0 {
		lead = "…"
	}
	if to < len(line) {
		text += "…"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s%s\n", lead, strings.ReplaceAll(text, "\t", " "))
	b.WriteString(strings.Repeat(" ", col-from+len([]rune(lead))))
	b.WriteString("^ " + e.Message)
	if e.Suggestion != "" {
		b.WriteString("\n  " + e.Suggestion)
	}
	return b.String()
}

// errorAt returns the error for a byte offset of the query.
func errorAt(query string, pos int, message, suggestion string) *Error {
	pos = min(max(pos, 0), len(query))
	before := query[:pos]
	start := strings.LastIndexByte(before, '\n') + 1
	line := query[start:]
	if i := strings.IndexByte(line, '\n'); i >= 0 {
		line = line[:i]
	}
	return &Error{
		Line: 1 + strings.Count(before, "\n"), Col: 1 + utf8.RuneCountInString(before[start:]),
		Message: message, Suggestion: suggestion, text: line,
	}
}

// nearest returns the keyword of which word is a typo, or an empty string. Any other word is probably the name of an
// attribute, and that includes a part of a keyword, such as "service", and a short word that differs in two letters.
func nearest(word string, keywords []string) string {
	limit := 1 + len(word)/3
	if len(word) <= 3 {
		limit = 1
	}
	if near := humanize.Within(word, keywords, limit); len(near) > 0 {
		return near[0]
	}
	return ""
}
