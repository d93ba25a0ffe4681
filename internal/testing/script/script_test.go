package script

import (
	"strings"
	"testing"
)

func TestRunReplacesOutput(t *testing.T) {
	const text = "A comment.\n\n> echo a b\n  old output\n  more\n> none\n  old\n  \n> echo c\n| d  e\n|\n| f\n  old\nThe end.\n"
	const want = "A comment.\n\n> echo a b\n  a\n  b\n> none\n> echo c\n| d  e\n|\n| f\n  c\n  d  e\n  f\nThe end.\n"
	got := run(text, func(args []string) string { return strings.Join(args[1:], "\n\n") })
	if got != want {
		t.Fatalf("%q, want %q", got, want)
	}
}
