package explore

import (
	"regexp"
	"strconv"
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

// isFull reports whether a search has reached its limit, or the lower one of the server.
func (s *session) isFull(traces, limit int) bool {
	largest := int(s.largestLimit.Load())
	return traces >= limit || (largest > 0 && traces >= largest)
}
