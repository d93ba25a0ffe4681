package explore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

const (
	// A range is compared in parts if it is longer than longRange, and the tenant has more than defaultMaxSpans in it.
	longRange       = 3 * time.Hour
	defaultMaxSpans = 10_000_000
	// comparedParts is small because blocks are sorted by trace: even a short part reads the blocks of a whole hour.
	comparedParts = 3
	shortestPart  = 10 * time.Minute
	// longestPart is the range that servers scan for one query by default.
	longestPart = 24 * time.Hour
)

// chooseParts returns the parts of a long range that a comparison reads; none if it can read everything.
// A limit on the range that someone has set refuses its first query.
//
// The range is cut into sections, each of which contributes the step with the most selected spans. So a short incident
// is not missed, and the other sections show what is usual. Both sides are counted in the same parts, so a value that
// merely follows the time of day does not stand out. With a moment, each side has a section.
func (c *comparer) chooseParts(ctx context.Context, maxSpans int64) (parts []Range, _ error) {
	length := c.end.Sub(c.start)
	if length <= longRange {
		return nil, nil
	}
	all, err := c.series(ctx, filter()+" | count_over_time()", time.Hour)
	spans := total(pointsOf(all, "p", ""))
	if err != nil || spans <= float64(maxSpans) {
		return nil, err
	}
	const margin = 2 * comparedParts // the chosen steps are the busy ones
	step := time.Duration(float64(length) * float64(maxSpans) / spans / margin).Truncate(time.Hour)
	if step == 0 {
		step = max(shortestPart, roundStep(length, 5000)) // servers limit the number of steps
	}
	step = min(step, longestPart)
	for _, section := range c.sections(step) {
		in := &comparer{session: newSession(c.api, section), service: c.service}
		selected, err := in.locate(ctx, c.within+c.selection, step) // one of them is empty
		if err == nil && total(selected) == 0 {
			selected, err = in.countSteps(ctx, "", step)
		}
		if err != nil {
			return nil, err
		}
		c.miss(in.missing...)
		parts = append(parts, bestPart(section, step, selected))
	}
	return parts, nil
}

// days cuts a range into equal parts that servers scan, and that cover all of it.
func (r Range) days() []Range {
	return r.cut(int((r.End.Sub(r.Start)+longestPart-1)/longestPart), time.Second)
}

// sections divides the range evenly, or at the moment and in the middle of its longer side.
func (c *comparer) sections(step time.Duration) []Range {
	if c.at.IsZero() {
		return Range{c.start, c.end}.cut(comparedParts, step)
	}
	before := 1
	if c.at.Sub(c.start) > c.end.Sub(c.at) {
		before = comparedParts - 1
	}
	return append(Range{c.start, c.at}.cut(before, step), Range{c.at, c.end}.cut(comparedParts-before, step)...)
}

// bestPart returns the step of a section with the most spans.
func bestPart(section Range, step time.Duration, counts []Point) Range {
	stepBefore := func(end time.Time) Range { return Range{end.Add(-step), end}.within(section) }
	best, most := stepBefore(section.End), 0.0
	for _, p := range counts {
		part := stepBefore(p.Time)
		spans := p.Value * part.End.Sub(part.Start).Seconds() / step.Seconds()
		if step < time.Hour && part.widened(time.Hour).touches(part) {
			spans /= 2 // it would also read the blocks of the neighbouring hour
		}
		if spans > most {
			best, most = part, spans
		}
	}
	return best
}

func (c *comparer) countSteps(ctx context.Context, condition string, step time.Duration) ([]Point, error) {
	found, err := c.series(ctx, filter(c.service, condition)+" | count_over_time()", step)
	return pointsOf(found, "p", ""), err
}

// locate estimates the spans that meet a condition in each step. It avoids a scan of the range: tempod has summaries
// for some fields and for durations, and a search for anything else ends with its first matches.
func (c *comparer) locate(ctx context.Context, condition string, step time.Duration) (points []Point, _ error) {
	_, attributes, err := parseFilter(filter(condition))
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(attributes, func(name string, _ bool) bool {
		return slices.Contains([]string{serviceAttribute, "name", "kind", "status"}, name)
	})
	if len(attributes) == 0 {
		return c.countSteps(ctx, condition, step)
	}
	if bound, ok := leastDuration(condition); ok {
		found, err := c.series(ctx, filter(c.service)+" | histogram_over_time(duration)", step)
		for _, b := range bucketsOf(found) {
			if b.UpTo/2 >= bound { // the bucket of the bound may have none that meet it
				points = added(step, points, b.Points)
			}
		}
		if err != nil || total(points) > 0 {
			return points, err
		}
	}
	_, spans, err := c.search(ctx, filter(c.service, condition), listedTraces, 1)
	for _, span := range spans {
		points = added(step, points, []Point{{span.Start, 1}})
	}
	return points, err
}

// leastDuration returns the bound of a condition such as duration > 1s.
func leastDuration(condition string) (bound time.Duration, ok bool) {
	q, err := traceql.Parse(filter(condition))
	if err != nil {
		return 0, false
	}
	traceql.WalkFields(q.Pipeline, func(f traceql.Field) {
		if literal, is := f.(*traceql.Lit); is {
			bound = time.Duration(literal.Value.Int)
		}
	})
	return bound, condition == DurationIs(">", bound) || condition == DurationIs(">=", bound)
}

// inParts runs a query for what each compared part has of a range, and returns the results in order.
func inParts[T any](
	ctx context.Context, c *comparer, r Range, query func(context.Context, Range) (T, error),
) ([]T, error) {
	var results []T
	var tasks []task
	for _, part := range c.parts {
		if part, i := part.within(r), len(tasks); part.Start.Before(part.End) {
			tasks = append(tasks, func(ctx context.Context) (err error) {
				results[i], err = query(ctx, part)
				return err
			})
		}
	}
	results = make([]T, len(tasks))
	return results, together(ctx, tasks...)
}

// Extent describes the parts that were compared, as in "3 parts of the range, 30m of 1d"; "" for the whole range.
func (c *Comparison) Extent() string {
	if len(c.Parts) == 0 {
		return ""
	}
	var read time.Duration
	for _, part := range c.Parts {
		read += part.End.Sub(part.Start)
	}
	return fmt.Sprintf("%d parts of the range, %s of %s", len(c.Parts), humanize.Duration(read.Round(time.Minute)),
		humanize.Duration(c.End.Sub(c.Start).Round(time.Minute)))
}
