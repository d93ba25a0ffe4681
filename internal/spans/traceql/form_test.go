package traceql

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFormLeavesOutValuesAndSpacing(t *testing.T) {
	for query, want := range map[string]string{
		`{span.user="ann"&&duration>1.5s}`:                      `{ span.user = ? && duration > ? }`,
		"{ span.user = `bob` /* c */ && duration > 20ms } // d": `{ span.user = ? && duration > ? }`,
		`{status=error&&.ok=true}|rate()by(name,."a b")`:        `{ status = error && .ok = true } | rate() by (name, ."a b")`,
		`{} | quantile_over_time(duration, .9)`:                 `{ } | quantile_over_time(duration, ?)`,
		`{ .password = "not closed }`:                           `{ .password = ?`,
		``:                                                      ``,
	} {
		if got := Form(query); got != want {
			t.Errorf("the form of %s is %s, want %s", query, got, want)
		}
	}
}

// TestEveryFormIsAccepted checks that a rule can name the form of any valid query, however it spells that form.
func TestEveryFormIsAccepted(t *testing.T) {
	files, _ := filepath.Glob("testdata/accept_*.txt")
	valid := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			query := line[max(strings.IndexAny(line, "{("), 0):]
			if _, err := Parse(query); err != nil {
				continue // the line is a comment or a result
			}
			valid++
			form := Form(query)
			if err := CheckForm(form); err != nil || Form(form) != form {
				t.Errorf("%s: got the error %v and the form %s, want none and the same form", form, err, Form(form))
			}
		}
	}
	if valid < 100 {
		t.Errorf("got %d valid queries, want at least 100", valid)
	}
}
