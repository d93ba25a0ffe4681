// Package summary counts the spans of an hour by service, name, kind, status and root, so that a query over a long
// range need not read them.
//
// A summary belongs to an hour and not to a block, because neighbouring blocks share spans. The copies of a span have
// the same start, so hours divide the spans without dividing their copies. A summary names the blocks that it was
// built from, and blocks never change. So it equals a scan of its hour as long as a query would read those blocks,
// hides none of their rows, and has no other source with a span in that hour. Package executor checks this for each
// query; nothing relies on a summary being removed in time.
//
// docs/formats/summary.md describes the object.
package summary

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// Hour numbers the hours since 1970. Like a step of a query, it includes its end and not its start.
type Hour int64

const (
	second = int64(time.Second)
	minute = int64(time.Minute)
	hour   = int64(time.Hour)
	// margin is the distance from which a span still touches an hour. A server span without a parent is no root if a
	// client span has its ID, and that may have started in the neighbouring hour.
	margin = minute
	// lastHour also stands for all later times, as 0 does for all earlier ones. Neither gets a summary.
	lastHour = Hour(math.MaxInt64/hour - 2)
)

// HourOf returns the hour of a time in Unix ns.
func HourOf(t int64) Hour { return min(Hour((max(t, 1)-1)/hour), lastHour) }

// Start returns the time just before the hour, in Unix ns.
func (h Hour) Start() int64 { return int64(h) * hour }

// End returns the last time of the hour, in Unix ns.
func (h Hour) End() int64 { return h.Start() + hour }

// IsLimit reports whether the hour also stands for the times beyond it.
func (h Hour) IsLimit() bool { return h == 0 || h == lastHour }

// Touched returns the first and the last hour that spans touch which start in [from, to].
func Touched(from, to int64) (first, last Hour) {
	return HourOf(max(from, 0) - margin), HourOf(min(to, lastHour.End()) + margin)
}

// Hours is an ascending list without repeats.
type Hours []Hour

// Between returns the hours from first to last.
func (l Hours) Between(first, last Hour) Hours {
	i, _ := slices.BinarySearch(l, first)
	k, _ := slices.BinarySearch(l, last+1)
	return l[i:max(i, k)]
}

// Has reports whether the list has an hour.
func (l Hours) Has(h Hour) bool {
	_, found := slices.BinarySearch(l, h)
	return found
}

// Cover reports whether the list has the hours of all times in [from, to].
func (l Hours) Cover(from, to int64) bool {
	first, last := HourOf(from), HourOf(to)
	return from > to || len(l.Between(first, last)) == int(last-first+1)
}

// Extent describes the span starts of a source. The bounds of a block say too little: one late or long span would
// take the summaries from all hours in between.
type Extent struct {
	First, Last int64 // Unix ns
	Hours       Hours // that the spans touch
}

// maxHours bounds an extent to about a year. Only random times have more.
const maxHours = 1 << 13

var errScattered = errors.New("the spans start in too many different hours")

const extents columnar.ResultKind[Extent] = "extent"

// Survey reads the starts of all spans in some segments.
func Survey(ctx context.Context, segments []columnar.Segment) (Extent, error) {
	var needs readplan.Needs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyStart)
	ctx, end := readplan.Begin(ctx, readplan.All, needs, func() (steps []readplan.Step) {
		for _, seg := range segments {
			if !extents.In(seg).Has() {
				steps = append(steps, readplan.Step{Segment: seg})
			}
		}
		return steps
	})
	defer end()
	var scan eval.Scan
	all := Extent{First: math.MaxInt64, Last: math.MinInt64}
	for _, seg := range segments {
		one, err := surveySegment(ctx, &scan, seg)
		if err != nil {
			return Extent{}, err
		}
		hours := slices.Concat(all.Hours, one.Hours)
		slices.Sort(hours)
		all = Extent{min(all.First, one.First), max(all.Last, one.Last), slices.Compact(hours)}
		if len(all.Hours) > maxHours {
			return Extent{}, errScattered
		}
	}
	return all, nil
}

func surveySegment(ctx context.Context, scan *eval.Scan, seg columnar.Segment) (Extent, error) {
	slot := extents.In(seg)
	if known, ok := slot.Get(); ok {
		return known, nil
	}
	ctx, end := budget.Step(ctx)
	defer end()
	scan.Begin(ctx, seg, nil)
	defer scan.End()
	starts, err := scan.Intrinsic(columnar.KeyStart, nil)
	if err != nil {
		return Extent{}, err
	}
	x, seen, before := Extent{First: math.MaxInt64, Last: math.MinInt64}, map[Hour]bool{}, [2]Hour{-1}
	for row := range uint32(scan.Len) {
		t := starts.Int(row)
		x.First, x.Last = min(x.First, t), max(x.Last, t)
		if first, last := Touched(t, t); before != [2]Hour{first, last} {
			seen[first], seen[last], before = true, true, [2]Hour{first, last}
		}
	}
	x.Hours = slices.Sorted(maps.Keys(seen))
	slot.Put(ctx, x, 8*len(x.Hours))
	return x, nil
}
