package traceql

import "strings"

// Form returns a query without its values: strings, numbers and durations become "?", and comments and spacing are
// made uniform. So the queries that a dashboard makes from one template have one form. The text from the first
// invalid token on becomes one "?". The form of a form is that form, with uniform spacing.
func Form(query string) string {
	var form strings.Builder
	form.Grow(len(query) + 8)
	l := lexer{query: query, isForm: true}
	var previous token
	for {
		t, err := l.next()
		if err == nil && t.kind == tokEnd {
			return form.String()
		}
		isCall := t.is("(") && previous.kind == tokWord && previous.text != "by" && previous.text != "with"
		if form.Len() > 0 && !isCall && !previous.is("(") && !t.is(")") && !t.is(",") {
			form.WriteByte(' ')
		}
		switch {
		case err != nil:
			return form.String() + "?"
		case t.kind == tokLit && isValue(query[t.pos]):
			form.WriteByte('?')
		default:
			form.WriteString(query[t.pos:l.pos])
		}
		previous = t
	}
}

// CheckForm returns an *Error if no valid query has the syntax of a text, in which "?" stands for any value.
func CheckForm(form string) error {
	p := &parser{lex: lexer{query: form, isForm: true}}
	if _, err := p.query(); err != nil {
		return err
	}
	return nil
}

// isValue reports whether a literal that starts with a byte is a string or a number, and not a word such as true.
func isValue(first byte) bool {
	return first == '"' || first == '`' || first == '.' || (first >= '0' && first <= '9')
}
