package frontend

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// timeRange is in Unix nanoseconds; an end of 0 is open.
type timeRange struct{ start, end int64 }

// params parses URL parameters and keeps the first error.
type params struct {
	url.Values
	err error
}

func (p *params) fail(err error) {
	if p.err == nil && err != nil {
		p.err = err
	}
}

// invalid fails with the error of a parameter, if any.
func (p *params) invalid(key string, err error) {
	if err != nil {
		p.fail(badRequest("invalid %s: %w", key, err))
	}
}

// integer parses a whole number from low to high.
func (p *params) integer(key string, missing, low, high int) int {
	text := p.Get(key)
	if text == "" {
		return missing
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < low || n > high {
		p.fail(badRequest("%s=%q: want a whole number from %d to %d", key, text, low, high))
		return missing
	}
	return n
}

// lastSecond is in the year 2242 and still a valid number of nanoseconds.
const lastSecond = 1 << 33

// seconds parses start and end in Unix seconds. A bound that is missing, empty or 0 is open.
func (p *params) seconds() timeRange {
	start := p.Get("start")
	end := p.Get("end")
	s, err1 := strconv.ParseInt(cmp.Or(start, "0"), 10, 64)
	e, err2 := strconv.ParseInt(cmp.Or(end, "0"), 10, 64)
	isValidStart := err1 == nil && s >= 0 && s <= lastSecond
	isValidEnd := err2 == nil && e >= 0 && e <= lastSecond
	if !isValidStart || !isValidEnd {
		p.fail(badRequest("start=%q end=%q: want Unix seconds", start, end))
		return timeRange{}
	}
	if e != 0 && e <= s {
		p.fail(badRequest("end (%d) must be after start (%d)", e, s))
	}
	return timeRange{s * int64(time.Second), e * int64(time.Second)}
}

// window is seconds with the parameter since. Without start, the range is that long, and ends at end or now.
func (p *params) window(now time.Time) timeRange {
	w := p.seconds()
	if p.Get("since") == "" {
		return w
	}
	since, err := parseSince(p.Get("since"))
	p.invalid("since", err)
	if w.end == 0 && p.Get(cursorParam) != "" {
		p.fail(badRequest("a cursor with since needs end too, because all pages must have the same time range"))
	}
	if w.end == 0 {
		w.end = now.Truncate(time.Second).Add(time.Second).UnixNano()
	}
	if w.start == 0 {
		w.start = max(w.end-int64(since), 0)
	}
	if p.err == nil && w.start >= w.end {
		p.fail(badRequest("start is in the future; add end"))
	}
	return w
}

// metricsRange parses start and end, or since, of the metrics API.
func (p *params) metricsRange(now time.Time) timeRange {
	w := timeRange{end: now.UnixNano()}
	if text := p.Get("end"); text != "" {
		n, err := parseTime(text)
		p.invalid("end", err)
		w.end = n
	}
	since := time.Hour
	if text := p.Get("since"); text != "" {
		d, err := parseSince(text)
		p.invalid("since", err)
		since = d
	}
	w.start = min(w.end, now.UnixNano()) - int64(since)
	if text := p.Get("start"); text != "" {
		n, err := parseTime(text)
		p.invalid("start", err)
		w.start = n
	}
	if p.err == nil && w.start >= w.end {
		p.fail(badRequest("end must be after start"))
	}
	return w
}

// parseTime parses Unix seconds, with a fraction or not, nanoseconds (more than ten digits) or RFC 3339.
func parseTime(text string) (int64, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n >= 0 {
		if len(text) > 10 {
			return n, nil
		}
		if n <= lastSecond {
			return n * int64(time.Second), nil
		}
	}
	if f, err := strconv.ParseFloat(text, 64); err == nil && f >= 0 && f < lastSecond {
		return int64(f * float64(time.Second)), nil
	}
	t, err := time.Parse(time.RFC3339Nano, text)
	if err != nil || t.Unix() < 0 || t.Unix() > lastSecond {
		return 0, fmt.Errorf("%q is not a time: want Unix seconds, nanoseconds or RFC 3339", text)
	}
	return t.UnixNano(), nil
}

// parseSince parses the positive length of a range that ends now.
func parseSince(text string) (time.Duration, error) {
	d, err := humanize.ParseDuration(text)
	if err != nil || d <= 0 {
		return 0, fmt.Errorf("%q is not a duration: want one such as 30m, 6h or 7d", text)
	}
	return d, nil
}

// step parses the step of a metrics query, which is in seconds or a duration. 0 selects it automatically.
func (p *params) step() time.Duration {
	text := p.Get("step")
	if text == "" {
		return 0
	}
	if f, err := strconv.ParseFloat(text, 64); err == nil && f >= 1e-9 && f < 1e9 {
		return time.Duration(f * float64(time.Second))
	}
	d, err := humanize.ParseDuration(text)
	if err != nil || d <= 0 {
		p.fail(badRequest("step=%q: want a positive number of seconds or a duration such as 30s", text))
	}
	return d
}
