package humanize

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestWrap(t *testing.T) {
	for text, want := range map[string]string{
		"":                       "",
		"äöü  äöü\näö":           "äöü äöü äö",
		"stop ingester-3 now":    "stop|ingester-3|now",
		"a --with-a-long-name b": "a|--with-a-long-name|b",
	} {
		if got := strings.Join(Wrap(text, 10, utf8.RuneCountInString), "|"); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestFill(t *testing.T) {
	got := strings.Join(Fill([]string{"a  ", "b ", "c d ", "e"}, 8, 3, utf8.RuneCountInString), "|")
	if want := "a  b c d|e"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
