package tenant

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

const rulesOfTeam = "overrides:\n  team:\n    read:\n      blocked_queries:\n" +
	"        - reason: too expensive\n          "

func TestBlockedQueries(t *testing.T) {
	const (
		query = `{ span.db =~ ".*orders.*" } | rate() by (span.user)`
		form  = `{ span.db =~ ? } | rate() by (span.user)`
		other = `{ span.db =~ "x" } | rate() by (span.host)`
	)
	for rule, wantErr := range map[string]string{
		"form: '" + form + "'":                                    "",
		"form: |\n            " + form + "\n":                     "",
		"form: >\n            " + form + "\n":                     "",
		"form: '" + query + "'":                                   "",
		"form: '" + strings.ReplaceAll(form, " ", "\u00a0") + "'": "",
		"form: '{ span.db =~ ? } | rate() by (span.us…'":          "",
		"pattern: |\n            orders\n":                        "",
		`pattern: '\| rate\(\) by \(span.user'`:                   "",
		"form: '{ span.db =~ ? } | rates()'":                      "line 5: read.blocked_queries[0].form: it can never",
		"form: orders":                                            "it can never match",
		"form: ' '":                                               "it can never match",
		"pattern: '{ status = error } || { duration > 1s }'":      "line 5: read.blocked_queries[0].pattern: it is a query",
		"pattern: '" + query + "'":                                "write the query as form",
		"pattern: 'orders|'":                                      "it matches every query",
	} {
		o, err := ParseOverrides([]byte(rulesOfTeam+rule), DefaultLimits())
		if wantErr != "" || err != nil {
			if wantErr == "" || !strings.Contains(fmt.Sprint(err), wantErr) {
				t.Errorf("%s: got the error %v, want %q", rule, err, wantErr)
			}
			continue
		}
		b := o.For("team").Read.BlockedQueries[0]
		if !b.Matches(query, traceql.Form(query)) || b.Matches(other, traceql.Form(other)) {
			t.Errorf("%s: want it to block %s, and not %s", rule, query, other)
		}
	}
}

func TestBlockedLookupsAndTags(t *testing.T) {
	for written, form := range map[string]string{
		"trace by ID\n":                "trace by ID",
		"tags":                         "tags",
		`values of  span.url {.a="b"}`: "values of span.url { .a = ? }",
		"tags { .a = }":                "tags { .a = }",
	} {
		b := BlockedQuery{Form: written, Reason: "too expensive"}
		if err := b.check(0, 0); err != nil || !b.Matches("", form) || b.Matches("", "{ .a = ? }") {
			t.Errorf("%q: got the error %v, want it to block only %q", written, err, form)
		}
	}
}

func TestBlockedQueriesAddUp(t *testing.T) {
	defaults := DefaultLimits()
	defaults.Read.BlockedQueries = []BlockedQuery{{Pattern: "a", Reason: "defaults"}}
	o, err := ParseOverrides([]byte(`overrides:
  "*": {read: {blocked_queries: [{pattern: b, reason: all}]}}
  team: {read: {blocked_queries: [{pattern: ".*", reason: own}]}}
  plain: {read: {left_pad_trace_ids: true}}
  exempt: {read: {blocked_queries: []}}
`), defaults)
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]string{
		"team": "own all defaults", "plain": "all defaults", "unlisted": "all defaults", "exempt": "",
	} {
		var reasons []string
		for _, b := range o.For(id).Read.BlockedQueries {
			reasons = append(reasons, b.Reason)
		}
		if got := strings.Join(reasons, " "); got != want {
			t.Errorf("%s: got the rules %q, want %q", id, got, want)
		}
	}
}
