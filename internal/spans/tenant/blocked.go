package tenant

import (
	"regexp"
	"strconv"
	"strings"
)

// BlockedQuery refuses some queries of a tenant. It has either a pattern or a form.
type BlockedQuery struct {
	// Pattern is a regular expression that is searched in the text of a query.
	Pattern string `yaml:"pattern,omitempty"`
	// Form is the form of a query, exactly as ringctl queries --recent lists it.
	Form string `yaml:"form,omitempty"`
	// Reason is shown to the caller.
	Reason string `yaml:"reason"`
}

// Matches reports whether the rule refuses the query with a text and a form.
func (b *BlockedQuery) Matches(text, form string) bool {
	if b.Form != "" {
		return b.Form == form
	}
	matches, _ := regexp.MatchString(b.Pattern, text) // validate has refused an invalid pattern
	return matches
}

func (b *BlockedQuery) validate(index int, add func(name, format string, args ...any)) {
	name := "read.blocked_queries[" + strconv.Itoa(index) + "]"
	if (b.Pattern == "") == (b.Form == "") {
		add(name, "set either pattern or form")
	}
	if _, err := regexp.Compile(b.Pattern); err != nil {
		add(name+".pattern", "%v", err)
	}
	if strings.TrimSpace(b.Reason) == "" {
		add(name+".reason", "is required, because the caller sees it")
	}
}
