package tenant

import (
	"strings"
	"testing"
)

func TestMetadataIsNoPartOfATenant(t *testing.T) {
	for header, want := range map[string][2]string{ // of One and of Split; "" for an error
		"a":              {"a", "a"},
		"a:b":            {"a", "a"},
		"a:k=v:l=w":      {"a", "a"},
		"a:k=v|a":        {"a", "a"},
		"b:k=v|a:k=../x": {"", "a b"},
		":b":             {"", ""},
		"..:b":           {"", ""},
	} {
		one, err := One(header)
		if err != nil {
			one = ""
		}
		all, _ := Split(header)
		if got := [2]string{one, strings.Join(all, " ")}; got != want {
			t.Errorf("%q: got %q, want %q", header, got, want)
		}
	}
}
