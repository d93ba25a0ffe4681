package tenant

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// BlockedQuery refuses some queries of a tenant. It has either a pattern or a form.
type BlockedQuery struct {
	// Pattern is a regular expression that is searched in the text of a query.
	Pattern string `yaml:"pattern,omitempty"`
	// Form is a form that ringctl queries --recent lists, or any query that has this form.
	Form string `yaml:"form,omitempty"`
	// Reason is shown to the caller.
	Reason string `yaml:"reason"`
}

const (
	// everyQuery is the one pattern that may match all queries, because it is not written by mistake.
	everyQuery = ".*"
	// cutMark ends a form that was too long for a list.
	cutMark = "…"
)

// Matches reports whether the rule refuses the query with a text and a form.
func (b *BlockedQuery) Matches(text, form string) bool {
	if b.Form == "" {
		matches, _ := regexp.MatchString(b.pattern(), text) // check has refused an invalid pattern
		return matches
	}
	if beginning, isCut := strings.CutSuffix(strings.TrimSpace(b.Form), cutMark); isCut {
		return strings.HasPrefix(form, beginning)
	}
	return b.Form == form || uniformForm(b.Form) == form
}

// pattern returns the regular expression without the line end that a YAML block adds.
func (b *BlockedQuery) pattern() string { return strings.TrimRight(b.Pattern, "\n") }

// uniformForm returns a form or a query as the query-frontend spells its form.
func uniformForm(written string) string {
	subject, filter := splitSubject(written)
	return strings.TrimSpace(subject + " " + traceql.Form(filter))
}

// splitSubject separates the words that name a lookup or a list of tags, such as "values of span.url", from the TraceQL
// that follows them. A search or a metrics query has no such words.
func splitSubject(form string) (subject, query string) {
	before, _, _ := strings.Cut(form, "{")
	subject = strings.Join(strings.Fields(before), " ")
	if subject == "trace by ID" || subject == "tags" || strings.HasPrefix(subject, "values of ") {
		return subject, form[len(before):]
	}
	return "", form
}

// check returns the mistakes of the rule with an index in its list. line is 0 if it is unknown.
func (b *BlockedQuery) check(index, line int) error {
	var errs []error
	add := func(field string, err error) {
		if err == nil {
			return
		}
		err = fmt.Errorf("read.blocked_queries[%d]%s: %w", index, field, err)
		if line > 0 {
			err = fmt.Errorf("line %d: %w", line, err)
		}
		errs = append(errs, err)
	}
	switch {
	case (b.Pattern == "") == (b.Form == ""):
		add("", errors.New("set either pattern or form"))
	case b.Form != "":
		add(".form", checkForm(b.Form))
	default:
		add(".pattern", checkPattern(b.pattern()))
	}
	if strings.TrimSpace(b.Reason) == "" {
		add(".reason", errors.New("is required, because the caller sees it"))
	}
	return errors.Join(errs...)
}

// checkForm refuses a form that no query has. Lists of tags accept incomplete filters, so any filter can match there.
func checkForm(form string) error {
	subject, query := splitSubject(form)
	if subject != "" || strings.HasSuffix(strings.TrimSpace(form), cutMark) {
		return nil
	}
	if err := traceql.CheckForm(query); err != nil {
		return fmt.Errorf("it can never match, because it is not TraceQL: %w", err)
	}
	return nil
}

// checkPattern refuses a regular expression that blocks other queries than its author can have meant.
func checkPattern(pattern string) error {
	compiled, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}
	isQuery := traceql.CheckForm(pattern) == nil
	if isQuery && strings.ContainsAny(traceql.Form(pattern), "|(") {
		return errors.New("it is a query, but a pattern is a regular expression, in which | and ( have another " +
			"meaning; write the query as form instead")
	}
	matchesAll := compiled.MatchString("") && compiled.MatchString("\x00")
	if matchesAll && pattern != everyQuery {
		return fmt.Errorf("it matches every query; if you mean that, write '%s'", everyQuery)
	}
	return nil
}
