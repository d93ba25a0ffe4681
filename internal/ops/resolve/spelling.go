package resolve

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Misspelt returns the commands or flags of which a word may be a typo or the beginning, nearest first. It is stricter
// than [humanize.Nearest], because most short words are two letters away from some other word.
func Misspelt(word string, names []string) []string {
	word = strings.ToLower(word)
	sorted := func(text string) string { return string(slices.Sorted(slices.Values([]byte(text)))) }
	return humanize.Nearest(word, slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		part := strings.HasPrefix(name, word) || slices.Contains(strings.Split(name, "-"), word)
		limit := len(word) / 4
		if sorted(name) == sorted(word) { // swapped letters
			limit = 2
		}
		return !part && humanize.EditDistance(word, name, limit) > limit
	}))
}
