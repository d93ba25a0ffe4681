package explorepage

import (
	"fmt"
	"html/template"
	"math"
	"reflect"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// functions are those of the templates.
var functions = template.FuncMap{
	"number": humanize.Number, "percent": percent, "rate": humanize.Rate, "seconds": seconds, "share": share,
	"duration": tracetree.FormatDuration, "noun": humanize.Noun, "unix": unix,
	"count":     func(n any) string { return humanize.Integer(integer(n)) },
	"width":     func(share float64) string { return fmt.Sprintf("%.1f%%", 100*min(math.Abs(share), 1)) },
	"list":      func(all ...string) []string { return all },
	"shownRows": func() int { return shownRows },
}

// integer returns the value of any signed integer, which templates cannot convert.
func integer(n any) int64 { return reflect.ValueOf(n).Int() }

// share divides two integers. It is 0 without a whole.
func share(part, whole any) float64 {
	if integer(whole) == 0 {
		return 0
	}
	return float64(integer(part)) / float64(integer(whole))
}

// perSecond labels an axis, whose ticks must all have the same unit.
func perSecond(v float64) string { return humanize.Number(v) + "/s" }

func seconds(v float64) string {
	return tracetree.FormatDuration(time.Duration(math.Round(v * float64(time.Second))))
}

// percent formats a share between 0 and 1.
func percent(share float64) string {
	return strings.Replace(humanize.ShortPercent(100*share), "%", "\u00a0%", 1)
}
