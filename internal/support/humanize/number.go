package humanize

import (
	"math"
	"strconv"
)

// Number formats a measured value with at most three significant digits: "0.25", "12.3", "4.56k", "10M".
func Number(v float64) string {
	scaled := v
	for _, prefix := range []string{"", "k", "M", "G", "T", "P"} {
		if math.Abs(scaled) < 999.5 { // a larger value would be rounded to four digits
			return strconv.FormatFloat(scaled, 'g', 3, 64) + prefix
		}
		scaled /= 1000
	}
	return strconv.FormatFloat(v, 'g', 3, 64)
}

// Rate formats a number of events per second: "12.3/s". Rare events are counted per hour: "7.2/h", not "0.002/s".
func Rate(perSecond float64) string {
	if perSecond > 0 && perSecond < 0.01 {
		return Number(perSecond*3600) + "/h"
	}
	return Number(perSecond) + "/s"
}

// Integer formats an exact count in groups of three digits: "12,345".
func Integer[N int | int64](n N) string {
	text := strconv.FormatInt(int64(n), 10)
	for at := len(text) - 3; at > 0 && text[at-1] != '-'; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}
