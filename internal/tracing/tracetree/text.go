package tracetree

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Line escapes the characters that could control a terminal, reorder text or forge lines, as in `\x1b` and `\u202e`.
// It keeps the joiners that Persian and Indic words and emoji are written with.
func Line(s string) string { return escape(s, "") }

// Text is [Line] for text that keeps its line ends and tabs, such as a stack trace. The line ends of Windows become
// plain ones.
func Text(s string) string { return escape(strings.ReplaceAll(s, "\r\n", "\n"), "\n\t") }

// FormatFloat formats a number with all its digits, and with an exponent only where JSON would have one.
func FormatFloat(f float64) string {
	if size := math.Abs(f); size >= 1e-6 && size < 1e21 {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return strconv.FormatFloat(f, 'g', -1, 64)
}

func escape(s, kept string) string {
	unsafe := func(r rune) bool {
		return r == utf8.RuneError || !unicode.IsGraphic(r) && !strings.ContainsRune(kept, r)
	}
	if isPlainASCII(s) || !strings.ContainsFunc(s, unsafe) {
		return s
	}
	var b strings.Builder
	for before := rune(0); len(s) > 0; {
		r, size := utf8.DecodeRuneInString(s)
		if unsafe(r) && !joins(before, r) {
			quoted := strconv.Quote(s[:size])
			b.WriteString(quoted[1 : len(quoted)-1])
		} else {
			b.WriteRune(r)
		}
		before, s = r, s[size:]
	}
	return b.String()
}

// joins reports whether a character is a joiner that has an effect. After ASCII it would only hide in a name.
func joins(before, r rune) bool {
	return unicode.Is(unicode.Join_Control, r) && before > unicode.MaxASCII && before != utf8.RuneError &&
		unicode.IsGraphic(before)
}

func isPlainASCII(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}

// printable applies [Text] to the strings of an attribute value, and [Line] to its keys.
func printable(value any) any {
	switch v := value.(type) {
	case string:
		return Text(v)
	case []any:
		for i := range v {
			v[i] = printable(v[i])
		}
	case map[string]any:
		return printableMap(v)
	}
	return value
}

func printableMap(m map[string]any) map[string]any {
	if len(m) == 0 {
		return nil
	}
	if isPlainMap(m) { // the usual case, in which a copy would double the time for a large trace
		return m
	}
	out := make(map[string]any, len(m))
	for key, v := range m {
		out[Line(key)] = printable(v)
	}
	return out
}

func isPlainMap(m map[string]any) bool {
	for key, value := range m {
		switch v := value.(type) {
		case []any, map[string]any:
			return false
		case string:
			if !isPlainASCII(v) {
				return false
			}
		}
		if !isPlainASCII(key) {
			return false
		}
	}
	return true
}

// FormatDuration formats a duration with about three digits, in ASCII: "850us", "12.3ms", "1.20s", "4m12s".
func FormatDuration(d time.Duration) string {
	switch {
	case d == 0:
		return "0"
	case d < 0:
		return "-" + FormatDuration(max(-d, -(d+1)))
	case d < time.Microsecond:
		return fmt.Sprintf("%dns", int64(d))
	case d >= time.Hour:
		return fmt.Sprintf("%dh%02dm", int64(d/time.Hour), int64(d/time.Minute%60))
	case d >= time.Minute:
		return fmt.Sprintf("%dm%02ds", int64(d/time.Minute), int64(d/time.Second%60))
	}
	value, units := float64(d)/1000, []string{"us", "ms", "s"}
	for value >= 999.5 {
		value, units = value/1000, units[1:]
	}
	decimals := 0
	if value < 9.995 {
		decimals = 2
	} else if value < 99.95 {
		decimals = 1
	}
	return strconv.FormatFloat(value, 'f', decimals, 64) + units[0]
}
