package explore

import (
	"net/url"
	"time"
)

// Range is a range of time. It is rounded outward to seconds.
type Range struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
}

// widened rounds the range outward to whole steps.
func (r Range) widened(step time.Duration) Range {
	return Range{alignDown(r.Start, step), alignUp(r.End, step)}
}

// coarse moves a long range forward to whole hours, for an estimate that is not worth a scan of the blocks at its ends.
func (r Range) coarse() Range {
	length, end := r.End.Sub(r.Start), alignUp(r.End, time.Hour)
	if length <= longRange {
		return r
	}
	return Range{end.Add(-length.Truncate(time.Hour)), end}
}

// within cuts the range to another one. It ends before it starts if they are apart.
func (r Range) within(o Range) Range {
	if r.Start.Before(o.Start) {
		r.Start = o.Start
	}
	if r.End.After(o.End) {
		r.End = o.End
	}
	return r
}

// cut divides the range into up to n of about equal length, at the ends of steps.
func (r Range) cut(n int, step time.Duration) (all []Range) {
	for ; n > 1; n-- {
		if end := alignDown(r.Start.Add(r.End.Sub(r.Start)/time.Duration(n)), step); end.After(r.Start) {
			all, r.Start = append(all, Range{r.Start, end}), end
		}
	}
	return append(all, r)
}

// touches reports whether the ranges start or end together.
func (r Range) touches(o Range) bool { return r.Start.Equal(o.Start) || r.End.Equal(o.End) }

// addTo returns the parameters of a query with the range.
func (r Range) addTo(params url.Values) url.Values {
	params.Set("start", seconds(r.Start))
	params.Set("end", seconds(r.End))
	return params
}

// alignDown returns the start of a step. Servers count steps from 1970, unlike [time.Time.Truncate].
func alignDown(t time.Time, step time.Duration) time.Time {
	return t.Add(-time.Duration(t.UnixNano() % int64(step)))
}

func alignUp(t time.Time, step time.Duration) time.Time { return alignDown(t.Add(step-1), step) }
