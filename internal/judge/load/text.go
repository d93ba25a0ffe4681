package load

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Unknown is the text of a value whose metric is missing.
const Unknown = "unknown"

// Descending orders values from the largest down, and unknown ones last.
func Descending(a, b *float64) int { return cmp.Compare(valueOr(b, -1), valueOr(a, -1)) }

func valueOr(v *float64, unknown float64) float64 {
	if v == nil {
		return unknown
	}
	return *v
}

// Cell formats a value for a table, with a suffix such as "B".
func Cell(v *float64, suffix string) string {
	if v == nil {
		return Unknown
	}
	return humanize.Number(*v) + suffix
}

// Title returns the title of a column of rates.
func Title(unit string) string { return strings.ToUpper(cmp.Or(unit, "load")) + "/S" }

func perSecond(v float64, unit string) string { return humanize.Number(v) + " " + unit + "/s" }

// RatioText formats the ratio to the mean. There is none if nothing is written.
func (m *Member) RatioText() string {
	switch {
	case m.Rate == nil:
		return Unknown
	case m.Ratio == nil:
		return "-"
	}
	return fmt.Sprintf("%.2fx", *m.Ratio)
}

// Percent formats the share of a limit, with "?" if the limit is assumed.
func (u *Usage) Percent() string {
	if u == nil {
		return Unknown
	}
	text := fmt.Sprintf("%.0f%%", 100*u.Share())
	if u.Share() >= 10 {
		text = ">999%"
	}
	if u.Assumed {
		text += "?"
	}
	return text
}

// Key returns the last part of the limit's setting; "" for nil.
func (u *Usage) Key() string {
	if u == nil {
		return ""
	}
	return u.Setting[strings.LastIndexByte(u.Setting, '.')+1:]
}

// IsNear reports whether the limit is about to refuse writes.
func (u *Usage) IsNear() bool { return u.Share() >= nearShare && !u.soft && !u.Assumed }

// String describes the usage, as in "8.1k of 10k live traces of tenant a on n1 (ingestion.max_traces_per_user)".
func (u *Usage) String() string {
	text, setting := humanize.Number(u.Used)+" of "+humanize.Number(u.Max)+" "+u.What, u.Setting
	if u.Tenant != "" {
		text += " of tenant " + u.Tenant
	}
	if u.Assumed {
		setting += ", assuming the default value"
	}
	return text + " on " + u.Instance + " (" + setting + ")"
}

// ShardText formats the shard size.
func (t *Tenant) ShardText() string {
	switch {
	case t.ShardSize == nil:
		return Unknown
	case *t.ShardSize == 0:
		return "all"
	}
	return strconv.Itoa(*t.ShardSize)
}

// Reason returns the most frequent reason of refusals; "" without any.
func (t *Tenant) Reason() string {
	if len(t.Refusals) == 0 {
		return ""
	}
	return t.Refusals[0].Reason
}

// RateText formats the rate, with "~" if it is estimated.
func (p *Part) RateText() string {
	if p.Estimated && p.Rate != nil {
		return "~" + humanize.Number(*p.Rate)
	}
	return Cell(p.Rate, "")
}

// settingValue formats a value for a configuration, rounded up to two digits.
func settingValue(v float64) string {
	digits := int(math.Floor(math.Log10(max(v, 0.01)))) - 1
	step := math.Pow10(digits)
	return strconv.FormatFloat(math.Ceil(v/step-1e-9)*step, 'f', max(-digits, 0), 64)
}

// RateText formats the accepted rate, with "+" if it lacks that of a distributor.
func (t *Tenant) RateText() string {
	if t.Partial {
		return Cell(t.Rate, "+")
	}
	return Cell(t.Rate, "")
}

// PercentText formats the part of the instance's load.
func (p *Part) PercentText() string {
	switch {
	case p.Percent != nil:
		return humanize.WholePercent(*p.Percent)
	case p.Rate != nil:
		return "-"
	}
	return Unknown
}
