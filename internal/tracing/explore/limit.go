package explore

import (
	"regexp"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// refusedLimit matches the refusals of tempod and Tempo, the only place where they tell their max_result_limit.
var refusedLimit = regexp.MustCompile(`limit(?:="\d+": want a whole number from \d+ to| \d+ exceeds max limit) (\d+)`)

// LargestLimit returns the limit that a server allows, if it has refused a search for a higher one; otherwise 0.
func LargestLimit(err error) (limit int) {
	if err == nil {
		return 0
	}
	if match := refusedLimit.FindStringSubmatch(err.Error()); match != nil {
		limit, _ = strconv.Atoi(match[1]) // the largest number if it overflows
	}
	return limit
}

// refusedRange matches the refusals of a long metrics query or search, which tempod words as Tempo does.
var refusedRange = regexp.MustCompile(`(?:exceeds the maximum allowed duration of|start and end exceeds) (\w+)`)

// LongestRange returns the range that a server allows, if it has refused a query for a longer one; otherwise 0.
func LongestRange(err error) (limit time.Duration) {
	if err == nil {
		return 0
	}
	if match := refusedRange.FindStringSubmatch(err.Error()); match != nil {
		limit, _ = humanize.ParseDuration(match[1])
	}
	return limit
}

// isFull reports whether a search has reached its limit, or the lower one of the server.
func (s *session) isFull(traces, limit int) bool {
	largest := int(s.largestLimit.Load())
	return traces >= limit || (largest > 0 && traces >= largest)
}
