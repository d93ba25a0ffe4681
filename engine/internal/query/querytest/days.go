package querytest

import (
	"math/rand"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// OverDays moves the spans of traces, so that each trace lasts for up to three days before [Epoch]. About a third of
// the spans start within a range, and some just beside it.
func OverDays(traces [][]byte, seed, start, end int64) (out [][]byte, _ error) {
	r := rand.New(rand.NewSource(seed))
	for _, otlp := range traces {
		d := &stretcher{r: r, start: start, end: end}
		if err := trace.Walk(otlp, d); err != nil {
			return nil, err
		}
		out = append(out, d.Out.Append(nil))
	}
	return out, nil
}

type stretcher struct {
	trace.Copier
	r          *rand.Rand
	start, end int64
}

// Span implements trace.Visitor.
func (d *stretcher) Span(raw []byte) error {
	var s trace.Span
	if err := trace.DecodeSpan(raw, &s); err != nil {
		return err
	}
	reach := int64([]time.Duration{0, 6 * time.Hour, 72 * time.Hour}[d.r.Intn(3)])
	first := d.start - reach
	last := min(d.end+reach, Epoch)
	duration := s.End - s.Start
	s.Start = uint64(first + d.r.Int63n(last-first))
	s.End = s.Start + duration
	d.Out.AddSpan(&s)
	return nil
}
