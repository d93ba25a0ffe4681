package cli

import (
	"strings"
	"testing"
)

func TestNeedsASCII(t *testing.T) {
	for environment, want := range map[string]bool{
		"":                                 false,
		"LANG=de_DE.utf8@euro":             false,
		"LANG=C LC_CTYPE=UTF-8":            false,
		"LANG=de_DE.ISO-8859-1":            true,
		"LANG=en_US.UTF-8 LC_ALL=C":        true,
		"LANG=en_US.UTF-8 RINGCTL_ASCII=1": true,
	} {
		values := map[string]string{}
		for _, pair := range strings.Fields(environment) {
			name, value, _ := strings.Cut(pair, "=")
			values[name] = value
		}
		if got := NeedsASCII(func(name string) string { return values[name] }); got != want {
			t.Errorf("%q: got %t", environment, got)
		}
	}
}
