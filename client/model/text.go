package model

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// NotFound creates an error that suggests the nearest known names.
func NotFound(what, name string, known []string) error {
	hint := "no names are known"
	known = slices.DeleteFunc(slices.Clone(known), func(n string) bool { return n == "" })
	if near := Nearest(name, known); len(near) > 0 {
		hint = "did you mean " + strings.Join(near, ", ") + "?"
	} else if len(known) > 0 {
		slices.Sort(known)
		hint = "known: " + JoinSome(slices.Compact(known))
	}
	return Fail(CodeNotFound, what+" "+name, hint, "not found in any view")
}

// NotFound is like the function [NotFound]. If no name is known because the snapshot lacks rings, the hint says why.
func (s *Snapshot) NotFound(what, name string, known []string) error {
	if missing := s.MissingRings(); missing != "" && len(known) == 0 {
		return Fail(CodeNotFound, what+" "+name, missing, "not found in any view")
	}
	return NotFound(what, name, known)
}

// Nearest returns up to three similar names, nearest first.
func Nearest(name string, names []string) []string { return humanize.Nearest(name, names) }

// Summary describes a quorum in a few characters.
func (q *Quorum) Summary() string {
	switch {
	case q == nil:
		return "none"
	case q.Error != "":
		return "lost (" + q.Error + ")"
	case q.OK:
		return fmt.Sprintf("ok (margin %d)", q.Margin)
	default:
		return "lost for " + percent(q.Without) + " of keys"
	}
}

// FormatAge formats a duration for display: 42s, 3m10s, 5h2m, 9d4h; negative ones start with "-".
func FormatAge(d time.Duration) string { return humanize.Age(d) }

// FormatTime formats a time as RFC 3339; "-" for the zero time.
func FormatTime(t time.Time) string {
	if t.IsZero() {
		return absent
	}
	return t.UTC().Format(time.RFC3339)
}

// Plural counts a noun: 1 node, 2 nodes.
func Plural(n int, noun string) string { return humanize.Count(n, noun) }
