package cli

import (
	"cmp"
	"strings"
)

// NeedsASCII reports whether pictures must do without other characters: the user has asked for that, or the locale has
// another character set than UTF-8. No locale at all, as in containers and on Windows, counts as UTF-8.
func NeedsASCII(getenv func(string) string) bool {
	locale := strings.ToLower(cmp.Or(getenv("LC_ALL"), getenv("LC_CTYPE"), getenv("LANG"), "UTF-8"))
	isUTF8 := strings.Contains(locale, "utf-8") || strings.Contains(locale, "utf8")
	return !isUTF8 || getenv("RINGCTL_ASCII") != ""
}
