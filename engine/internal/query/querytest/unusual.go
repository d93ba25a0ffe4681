package querytest

import (
	"math/rand"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// UnusualRange is the time before [Epoch] in which the spans of [Unusual] start.
const UnusualRange = 50 * 24 * time.Hour

// Unusual is [Random] with traces that have several roots, clocks that are hours wrong, server spans with the ID of a
// client span, different spans with one ID, and spans that last for weeks.
func Unusual(seed int64, traces int) [][]byte {
	r := rand.New(rand.NewSource(seed))
	out := Random(seed, traces)
	for i, otlp := range out {
		d := &distorter{r: r, shift: time.Duration(r.Intn(8)) * time.Hour}
		if err := trace.Walk(otlp, d); err != nil {
			panic(err) // Random has encoded it
		}
		out[i] = d.out.Append(nil)
	}
	return out
}

// Traces returns [Random] traces for even seeds, and [Unusual] ones for odd seeds.
func Traces(seed int64, traces int) [][]byte {
	if seed%2 == 0 {
		return Random(seed, traces)
	}
	return Unusual(seed, traces)
}

// distorter copies the spans of a trace with changes. No two get the same start, because their order would be unknown.
type distorter struct {
	r     *rand.Rand
	shift time.Duration // of the whole trace into the past
	out   trace.Builder
}

// Resource implements trace.Visitor.
func (d *distorter) Resource(g *trace.Group) error {
	d.out.SetResource(g)
	return nil
}

// Scope implements trace.Visitor.
func (d *distorter) Scope(g *trace.Group) error {
	d.out.SetScope(g)
	return nil
}

// Span implements trace.Visitor.
func (d *distorter) Span(raw []byte) error {
	var s trace.Span
	if err := trace.DecodeSpan(raw, &s); err != nil {
		return err
	}
	move := func(by time.Duration) { s.Start, s.End = s.Start+uint64(by), s.End+uint64(by) }
	wrongClock := func() time.Duration { return -time.Duration(1 + d.r.Int63n(int64(5*time.Hour))) }
	move(-d.shift)
	switch d.r.Intn(16) {
	case 0, 1:
		s.ParentID = trace.SpanID{}
	case 2:
		move(wrongClock())
	case 3:
		s.ParentID = trace.SpanID{}
		move(d.shift - time.Hour)
	case 4:
		s.Kind = trace.SpanKindClient
		d.out.AddSpan(&s)
		s.Kind, s.ParentID, s.Name = trace.SpanKindServer, trace.SpanID{}, []byte("shared")
		aboutAMinute := time.Minute + time.Duration(d.r.Intn(2))
		move([]time.Duration{time.Millisecond, wrongClock(), aboutAMinute, -aboutAMinute}[d.r.Intn(4)])
	case 5:
		d.out.AddSpan(&s)
		move(wrongClock())
	case 7, 8: // a program sets an attribute again
		for range 1 + d.r.Intn(3) {
			s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(pick(d.r, "a", "b", "c")), Value: randomValue(d.r)})
		}
	case 6:
		if d.r.Intn(3) == 0 {
			s.Start -= uint64(time.Duration(20+d.r.Intn(25)) * 24 * time.Hour)
		}
	}
	d.out.AddSpan(&s)
	return nil
}
