package humanize

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	longUnit = regexp.MustCompile(`[0-9.]+[dwy]`)
	hoursIn  = map[byte]float64{'d': 24, 'w': 7 * 24, 'y': 365 * 24}
)

// ParseDuration reads every duration that a user gives to ringctl or tempod. It is [time.ParseDuration] with days of 24
// hours, weeks, and years of 365 days: "1.5h", "1d12h", "1y". Go's parser alone lacks these units, and the parser of
// Prometheus lacks fractions and the units below a millisecond.
func ParseDuration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(longUnit.ReplaceAllStringFunc(text, func(part string) string {
		last := len(part) - 1
		n, err := strconv.ParseFloat(part[:last], 64)
		if err != nil {
			return part
		}
		return strconv.FormatFloat(n*hoursIn[part[last]], 'f', -1, 64) + "h"
	}))
	if err != nil {
		return 0, errors.New("use a duration with a unit, such as 90s, 1h30m, 7d or 2w")
	}
	return d, nil
}

// ParseTime reads a time in every form that ringctl prints, a Unix time, or an age such as "2h", "3m ago" or "now-7d".
// A time without a zone is in the zone of now. One without a year or a date is the latest that is not after now.
func ParseTime(text string, now time.Time) (time.Time, error) {
	text = strings.TrimSpace(text)
	if text == "now" {
		return now, nil
	}
	if age, err := ParseDuration(strings.TrimSuffix(strings.TrimPrefix(text, "now-"), " ago")); err == nil {
		return now.Add(-age), nil
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n > 0 {
		switch len(text) {
		case 10:
			return time.Unix(n, 0), nil
		case 13:
			return time.UnixMilli(n), nil
		case 16:
			return time.UnixMicro(n), nil
		case 19:
			return time.Unix(0, n), nil
		}
	}
	if _, ok := parseDate(text, now.Location()); ok {
		return onlyMoment(text, moments(text, now.Location()))
	}
	for back := range 9 { // a leap day returns within eight years
		for _, date := range []string{strconv.Itoa(now.Year()-back) + "-", now.AddDate(0, 0, -back).Format("2006-01-02 ")} {
			t, ok := parseDate(date+text, now.Location())
			if !ok {
				continue
			}
			past := slices.DeleteFunc(moments(date+text, now.Location()), now.Before)
			if len(past) > 0 || !t.After(now) {
				return onlyMoment(date+text, past)
			}
		}
	}
	return time.Time{}, errors.New("use a time such as 2026-01-02T15:04:05Z or 15:04, or an age such as 2h or 7d")
}

// EndAfter corrects the end of a range, which [ParseTime] has read from text. At 15:17, the text 15:45 alone means
// yesterday, but in a range from 15:00 it means today.
func EndAfter(start, end time.Time, text string, now time.Time) time.Time {
	if start.Before(end) {
		return end
	}
	today, isClock := parseDate(now.Format("2006-01-02 ")+strings.TrimSpace(text), now.Location())
	if isClock && strings.Contains(text, ":") && today.After(start) {
		return today
	}
	return end
}

// moments returns the times that a valid text stands for: two or none in the hour that a change of the clocks repeats
// or skips.
func moments(text string, local *time.Location) (all []time.Time) {
	t, _ := parseDate(text, local)
	inUTC, _ := parseDate(text, time.UTC)
	if elsewhere, _ := parseDate(text, time.FixedZone("", 1)); elsewhere.Equal(inUTC) || len(text) == len(time.DateOnly) {
		return []time.Time{t} // it names its zone, or a whole day
	}
	for _, days := range []int{-1, 1} {
		_, offset := t.AddDate(0, 0, days).Zone()
		moment := inUTC.Add(-time.Duration(offset) * time.Second).In(local)
		if _, actual := moment.Zone(); actual == offset {
			all = append(all, moment)
		}
	}
	return slices.CompactFunc(all, time.Time.Equal)
}

func onlyMoment(text string, all []time.Time) (time.Time, error) {
	switch len(all) {
	case 0:
		return time.Time{}, fmt.Errorf("%s does not exist, because the clocks skip it; add a zone, such as Z for UTC", text)
	case 1:
		return all[0], nil
	}
	return time.Time{}, fmt.Errorf("%s occurs twice, because the clocks are set back; use %s or %s", text,
		all[0].Format(time.RFC3339), all[1].Format(time.RFC3339))
}

// parseDate reads a date, with or without a time of day and a zone.
func parseDate(text string, local *time.Location) (time.Time, bool) {
	layouts := []string{time.DateOnly}
	for _, clock := range []string{"T15:04:05", " 15:04:05", "T15:04", " 15:04"} {
		for _, zone := range []string{"", "Z07:00", "Z0700", " Z07:00", " Z0700"} {
			layouts = append(layouts, time.DateOnly+clock+zone)
		}
	}
	if rest, ok := strings.CutSuffix(text, " UTC"); ok {
		text, local = rest, time.UTC
	}
	for _, layout := range layouts {
		if t, err := time.ParseInLocation(layout, text, local); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}
