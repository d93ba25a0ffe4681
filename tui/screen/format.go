package screen

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/widget"
)

// verdict returns the symbol and style of a verdict.
func verdict(t *widget.Theme, v model.Verdict) (string, widget.Style) {
	switch v {
	case model.OK:
		return t.Glyph.Good, t.Good
	case model.Warning:
		return t.Glyph.Warn, t.Warn
	case model.Critical:
		return t.Glyph.Bad, t.Bad
	default:
		return t.Glyph.Unknown, t.Unknown
	}
}

// health returns the symbol, name and style of an instance's health.
func health(t *widget.Theme, h model.Health) (string, string, widget.Style) {
	switch h {
	case model.Healthy:
		return t.Glyph.Good, "healthy", t.Good
	case model.Unhealthy:
		return t.Glyph.Bad, "unhealthy", t.Bad
	case model.CatchingUp:
		return t.Glyph.Warn, "copying", t.Warn
	case model.Future:
		return t.Glyph.Warn, "future", t.Warn
	case model.HealthUnknown:
		return t.Glyph.Unknown, "unknown", t.Unknown
	default:
		return t.Glyph.Unknown, "missing", t.Bad
	}
}

// state returns the style of the state of an instance or partition.
func state(t *widget.Theme, s string) widget.Style {
	switch s {
	case "ACTIVE", "alive":
		return t.Text
	case "JOINING", "PENDING", "INACTIVE":
		return t.Info
	case "LEAVING", "suspect":
		return t.Warn
	case "LEFT", "left", "removed":
		return t.Faint
	default:
		return t.Bad
	}
}

func age(d time.Duration) string { return humanize.SteadyAge(d) }

// since returns the age of a time, or "never" for the zero time.
func since(now, t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return age(now.Sub(t))
}

func percent(p float64) string { return humanize.Percent(p) }

// count formats a number with its noun.
func count(n int, noun string) string { return humanize.Integer(n) + " " + humanize.Noun(n, noun) }

func size(bytes int) string { return humanize.Bytes(bytes) }

// margin formats the number of further failures that a quorum tolerates.
func margin(q *model.Quorum) string {
	switch {
	case q == nil:
		return "-"
	case q.Error != "":
		return "?"
	default:
		return fmt.Sprintf("%+d", q.Margin)
	}
}

// zone returns the name of a zone, or "-".
func zone(name string) string {
	if name == "" {
		return "-"
	}
	return name
}

// jsonText returns v as indented JSON.
func jsonText(v any) string {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err.Error()
	}
	return string(b)
}

// clock formats a time in the local time zone.
func clock(t time.Time) string { return t.Local().Format("15:04:05") }

// natural compares names, and numbers in them by value.
func natural(a, b string) int {
	for len(a) > 0 && len(b) > 0 {
		x, y := digits(a), digits(b)
		if x > 0 && y > 0 {
			m, n := strings.TrimLeft(a[:x], "0"), strings.TrimLeft(b[:y], "0")
			if len(m) != len(n) {
				return len(m) - len(n)
			}
			if c := strings.Compare(m, n); c != 0 {
				return c
			}
			a, b = a[x:], b[y:]
			continue
		}
		if a[0] != b[0] {
			return int(a[0]) - int(b[0])
		}
		a, b = a[1:], b[1:]
	}
	return len(a) - len(b)
}

// digits returns the length of the number at the start of s.
func digits(s string) int {
	n := 0
	for n < len(s) && s[n] >= '0' && s[n] <= '9' {
		n++
	}
	return n
}

func ternary[T any](yes bool, a, b T) T {
	if yes {
		return a
	}
	return b
}

// sign returns -1, 0 or 1.
func sign(f float64) int {
	switch {
	case f < 0:
		return -1
	case f > 0:
		return 1
	}
	return 0
}

// states lists counts by state, the most frequent first.
func states(m map[string]int) string { return cmp.Or(humanize.Counts(m), "none") }

func tombstones(n int) string {
	if n == 0 {
		return ""
	}
	return ", " + count(n, "tombstone")
}
