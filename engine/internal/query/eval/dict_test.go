package eval

import (
	"regexp"
	"testing"
)

// TestCompileMatchesWhole compares with the anchored expression on texts with line ends.
func TestCompileMatchesWhole(t *testing.T) {
	texts := []string{"", "a", "ab", "ba", "aba", "b", "a\nb", "\na", "a\n", "xaxbx", "A", "ab\n"}
	for _, expr := range []string{"", "a", ".*", ".*.*", ".*a", "a.*", ".*a.*", ".*?a.*?", ".*a.*b.*", "a|b.*", ".*a|b", "(.*)a(.*)", "(?i).*a.*", "(?-s).*a.*", ".+a.*", ".*^a", "a$.*", "[^b].*", ".*\\bb.*"} {
		plain := regexp.MustCompile("^(?s:" + expr + ")$")
		ours, err := compile(expr)
		if err != nil {
			t.Fatal(expr, err)
		}
		for _, text := range texts {
			if got, want := ours.MatchString(text), plain.MatchString(text); got != want {
				t.Errorf("%q =~ %q: %v, want %v (compiled to %s)", text, expr, got, want, ours)
			}
		}
	}
}
