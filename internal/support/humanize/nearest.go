package humanize

import (
	"slices"
	"strings"
)

// Nearest returns up to three names that a user may have meant by word. First come the names that differ from it in at
// most two letters, or in a third of the letters of a long word, and then the names that contain it.
func Nearest(word string, names []string) []string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	near := Within(word, names, max(2, len(word)/3))
	for _, name := range names {
		if word != "" && strings.Contains(strings.ToLower(name), strings.ToLower(word)) && !slices.Contains(near, name) {
			near = append(near, name)
		}
	}
	return near[:min(len(near), 3)]
}

// Within returns the names that differ from word in at most limit letters, nearest first. A name that differs
// only in case is the nearest.
func Within(word string, names []string, limit int) (near []string) {
	distance := func(name string) int {
		if strings.EqualFold(word, name) {
			return 0
		}
		return EditDistance(word, name, limit)
	}
	for _, name := range names {
		if distance(name) <= limit {
			near = append(near, name)
		}
	}
	slices.SortStableFunc(near, func(a, b string) int { return distance(a) - distance(b) })
	return near
}

// EditDistance returns the Levenshtein distance of two words. A result above limit may be too low.
func EditDistance(a, b string, limit int) int {
	if d := len(a) - len(b); d > limit || -d > limit {
		return limit + 1
	}
	prev := make([]int, len(b)+1)
	for j := range prev {
		prev[j] = j
	}
	for i := 1; i <= len(a); i++ {
		diag := prev[0]
		prev[0] = i
		for j := 1; j <= len(b); j++ {
			cost := diag
			if a[i-1] != b[j-1] {
				cost = 1 + min(diag, prev[j], prev[j-1])
			}
			diag, prev[j] = prev[j], cost
		}
	}
	return prev[len(b)]
}
