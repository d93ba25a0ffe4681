package tracepart

import (
	"cmp"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The attributes of a summary have the names and the buckets that the Collector gives them, which Grafana knows.
const (
	keyPrefix    = "aggregation."
	keyIsSummary = keyPrefix + "is_summary"
)

var bucketMillis = [...]int64{5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000}

// durations sums up the times of some spans.
type durations struct {
	spans, shortest, total int64
	start, end             uint64
	slowest                timedSpan
	upTo                   [len(bucketMillis)]uint32 // the spans that take at most the time of each bucket
}

func (d *durations) add(s *trace.Span) {
	t := timed(s)
	one := durations{spans: 1, shortest: t.duration, total: t.duration, start: s.Start, end: s.End, slowest: t}
	for i, millis := range bucketMillis {
		if t.duration <= millis*int64(time.Millisecond) {
			one.upTo[i] = 1
		}
	}
	d.merge(&one)
}

func (d *durations) merge(o *durations) {
	if d.spans == 0 {
		*d = *o
		return
	}
	d.spans += o.spans
	d.total += o.total
	d.shortest = min(d.shortest, o.shortest)
	d.start = min(d.start, o.start)
	d.end = max(d.end, o.end)
	d.slowest = slower(d.slowest, o.slowest)
	for i, n := range o.upTo {
		d.upTo[i] += n
	}
}

// summary replaces a group of spans.
type summary struct {
	durations
	hasSpan bool // that shows it in the result
}

// describe turns the slowest span of the group into the summary.
func (d *durations) describe(s *trace.Span) {
	bounds := trace.Value{Kind: trace.KindArray}
	counts := trace.Value{Kind: trace.KindArray}
	for i, millis := range bucketMillis {
		bounds.Bytes = trace.AppendElement(bounds.Bytes, new(trace.DoubleValue(float64(millis)/1000)))
		counts.Bytes = trace.AppendElement(counts.Bytes, new(trace.IntValue(int64(d.upTo[i]))))
	}
	counts.Bytes = trace.AppendElement(counts.Bytes, new(trace.IntValue(d.spans)))
	add := func(key string, v trace.Value) { s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(key), Value: v}) }
	add(keyIsSummary, trace.BoolValue(true))
	add(keyPrefix+"span_count", trace.IntValue(d.spans))
	add(keyPrefix+"duration_min_ns", trace.IntValue(d.shortest))
	add(keyPrefix+"duration_max_ns", trace.IntValue(d.slowest.duration))
	add(keyPrefix+"duration_total_ns", trace.IntValue(d.total))
	add(keyPrefix+"duration_avg_ns", trace.IntValue(d.total/d.spans))
	add(keyPrefix+"histogram_bucket_bounds_s", bounds)
	add(keyPrefix+"histogram_bucket_counts", counts)
	s.Start = d.start
	s.End = d.end
}

// timedSpan identifies a span by which a summary is shown.
type timedSpan struct {
	duration int64
	id       uint64
}

func timed(s *trace.Span) timedSpan { return timedSpan{int64(s.End - s.Start), number(s.SpanID)} }

// slower breaks ties by the ID, so that the order of the spans does not matter.
func slower(a, b timedSpan) timedSpan {
	if cmp.Or(cmp.Compare(a.duration, b.duration), cmp.Compare(b.id, a.id)) < 0 {
		return b
	}
	return a
}
