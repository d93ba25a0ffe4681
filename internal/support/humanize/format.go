package humanize

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// This file formats percentages, ages and sizes for all screens, pages and messages.

// DecimalPercent formats a percentage with one decimal, for a column of numbers: "33.3%", "100.0%". Only nothing looks
// like 0 and only everything looks like 100, because 99.97 % of the keys with a quorum is an outage.
func DecimalPercent(p float64) string {
	text := strconv.FormatFloat(p, 'f', 1, 64)
	switch {
	case text == "0.0" && p > 0:
		return "<0.1%"
	case text == "100.0" && p < 100:
		return ">99.9%"
	}
	return text + "%"
}

// Percent is [DecimalPercent] with "0%" and "100%" for the two ends.
func Percent(p float64) string {
	text := DecimalPercent(p)
	if text == "0.0%" || text == "100.0%" {
		return strings.Replace(text, ".0", "", 1)
	}
	return text
}

// ShortPercent is [DecimalPercent] without a decimal that is zero: "25%", "33.3%".
func ShortPercent(p float64) string { return strings.Replace(DecimalPercent(p), ".0%", "%", 1) }

// WholePercent formats a percentage without decimals, unless that would look like nothing or like everything.
func WholePercent(p float64) string {
	if p < 1 || (p > 99 && p < 100) {
		return ShortPercent(p)
	}
	return strconv.FormatFloat(p, 'f', 0, 64) + "%"
}

// Spaced returns a formatted percentage as it stands in a sentence: "33 %".
func Spaced(percent string) string { return strings.Replace(percent, "%", " %", 1) }

// Age formats a duration with its two largest units: "42s", "3m10s", "5h2m", "9d4h".
func Age(d time.Duration) string {
	const day = 24 * time.Hour
	sign := ""
	if d < 0 {
		sign, d = "-", -d
	}
	switch {
	case d >= 2*day:
		return fmt.Sprintf("%s%dd%dh", sign, d/day, d%day/time.Hour)
	case d >= time.Hour:
		return fmt.Sprintf("%s%dh%dm", sign, d/time.Hour, d%time.Hour/time.Minute)
	case d >= time.Minute:
		return fmt.Sprintf("%s%dm%ds", sign, d/time.Minute, d%time.Minute/time.Second)
	}
	return fmt.Sprintf("%s%ds", sign, d/time.Second)
}

// SteadyAge is [Age] for a screen that counts up. The second unit has two digits, so that the text does not jump, and
// an age takes at most six columns: "3s", "4m02s", "2h03m", "5d07h".
func SteadyAge(d time.Duration) string {
	sign := ""
	if d < 0 {
		sign, d = "-", -d
	}
	switch s := int64(d / time.Second); {
	case s < 60:
		return fmt.Sprintf("%s%ds", sign, s)
	case s < 3600:
		return fmt.Sprintf("%s%dm%02ds", sign, s/60, s%60)
	case s < 86400:
		return fmt.Sprintf("%s%dh%02dm", sign, s/3600, s/60%60)
	case s < 100*86400:
		return fmt.Sprintf("%s%dd%02dh", sign, s/86400, s/3600%24)
	default:
		return fmt.Sprintf("%s%dd", sign, s/86400)
	}
}

// Bytes formats a size with two or three digits: "512 B", "5.1 kB", "297 kB", "1.2 GB".
func Bytes[N int | int64](n N) string {
	if n < 1000 {
		return fmt.Sprintf("%d B", n)
	}
	size, prefixes := float64(n)/1000, "kMGTPE"
	for size >= 999.5 {
		size, prefixes = size/1000, prefixes[1:]
	}
	if size < 9.95 {
		return fmt.Sprintf("%.1f %cB", size, prefixes[0])
	}
	return fmt.Sprintf("%.0f %cB", size, prefixes[0])
}
