package explorepage

import (
	"fmt"
	"html/template"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// functions are those of the templates.
var functions = template.FuncMap{
	"count": count, "number": number, "percent": percent, "rate": rateText, "seconds": seconds, "share": share,
	"duration": tracetree.FormatDuration, "noun": humanize.Noun, "unix": unix,
	"width":     func(share float64) string { return fmt.Sprintf("%.1f%%", 100*min(math.Abs(share), 1)) },
	"list":      func(all ...string) []string { return all },
	"shownRows": func() int { return shownRows },
}

// integer returns the value of any signed integer, which templates cannot convert.
func integer(n any) int64 { return reflect.ValueOf(n).Int() }

// count formats an integer with separators: "12,345".
func count(n any) string {
	text := strconv.FormatInt(integer(n), 10)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

// share divides two integers. It is 0 without a whole.
func share(part, whole any) float64 {
	if integer(whole) == 0 {
		return 0
	}
	return float64(integer(part)) / float64(integer(whole))
}

// number formats a value with three digits: "0.25", "12.3", "4.56k".
func number(v float64) string {
	for _, suffix := range []string{"", "k", "M", "G"} {
		if math.Abs(v) < 999.5 {
			return strconv.FormatFloat(v, 'g', 3, 64) + suffix
		}
		v /= 1000
	}
	return strconv.FormatFloat(v*1e12, 'g', 3, 64)
}

func perSecond(v float64) string { return number(v) + "/s" }

func seconds(v float64) string {
	return tracetree.FormatDuration(time.Duration(math.Round(v * float64(time.Second))))
}

// percent formats a share between 0 and 1.
func percent(share float64) string {
	return strings.Replace(humanize.ShortPercent(100*share), "%", "\u00a0%", 1)
}

// rateText formats a rate per second. A low one is per hour, as rare requests are over days.
func rateText(v float64) string {
	if v < 0.001 {
		return number(v*3600) + "/h"
	}
	return perSecond(v)
}
