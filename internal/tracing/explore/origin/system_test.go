package origin

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/topology"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// service is a node of a random call graph.
type service struct {
	name                 string
	work                 float64 // milliseconds
	skew                 time.Duration
	callees              []*service
	isParallel, isQueued bool
	// hasCaller is false for the entry point.
	hasCaller bool
}

// fault affects a share of the requests of one service in a window.
type fault struct {
	kind    Kind
	service *service
	window  Window
	share   float64
}

// system generates traces. Its clocks differ by up to 400 ms, it loses one span of 200, one of 500 pauses, and one
// request of 300 fails anyway.
type system struct {
	*rand.Rand
	services []*service
	faults   []fault
	traceID  trace.ID
	out      *trace.Builder
}

func newSystem(seed uint64) *system {
	s := &system{Rand: rand.New(rand.NewPCG(seed, 7))}
	for i := range 5 + s.IntN(7) {
		next := &service{name: fmt.Sprint("service-", i), work: 1 + 9*s.Float64(), hasCaller: i > 0,
			skew: time.Duration(s.IntN(400)) * time.Millisecond, isParallel: s.IntN(3) == 0, isQueued: i%4 == 3}
		for _, caller := range s.Perm(i)[:min(i, 1+s.IntN(5)/4)] {
			s.services[caller].callees = append(s.services[caller].callees, next)
		}
		s.services = append(s.services, next)
	}
	return s
}

func (s *system) about(milliseconds float64) time.Duration {
	milliseconds += 200 * oneIf(s.IntN(500) == 0)
	return time.Duration(milliseconds * math.Exp(s.NormFloat64()/3) * float64(time.Millisecond))
}

func (s *system) has(kind Kind, v *service, at time.Time) bool {
	for _, f := range s.faults {
		if f.kind == kind && f.service == v && f.window.has(at) && s.Float64() < f.share {
			return true
		}
	}
	return false
}

func (s *system) delay(kind Kind, v *service, at time.Time) time.Duration {
	return time.Duration(oneIf(s.has(kind, v, at))) * s.about(400)
}

func attrs(pairs ...string) (all []trace.Attr) {
	for i := 0; i < len(pairs); i += 2 {
		all = append(all, trace.Attr{Key: []byte(pairs[i]), Value: trace.StringValue([]byte(pairs[i+1]))})
	}
	return all
}

func (s *system) begin(parent trace.SpanID, name string, pairs ...string) *trace.Span {
	span := &trace.Span{TraceID: s.traceID, ParentID: parent, Name: []byte(name), Kind: trace.SpanKindClient,
		Attrs: attrs(pairs...)}
	binary.BigEndian.PutUint64(span.SpanID[:], s.Uint64())
	return span
}

func (s *system) finish(v *service, span *trace.Span, from, to time.Time, exception string) {
	span.Start, span.End = uint64(from.Add(v.skew).UnixNano()), uint64(to.Add(v.skew).UnixNano())
	if exception != "" {
		span.StatusCode = trace.StatusError
		event := &trace.Event{Name: []byte("exception"), Attrs: attrs("exception.type", exception)}
		span.Events = trace.AppendEvent(nil, event)
	}
	if s.IntN(200) > 0 || span.ParentID.IsZero() {
		s.out.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs("service.name", v.name)})})
		s.out.SetScope(&trace.Group{})
		s.out.AddSpan(span)
	}
}

// serve handles a request: some work, a query, and the calls.
func (s *system) serve(v *service, parent trace.SpanID, start time.Time) (now time.Time, exception string) {
	span := s.begin(parent, "handle")
	span.Kind = trace.SpanKindServer
	if v.isQueued {
		span.Kind = trace.SpanKindConsumer
	}
	now = start.Add(s.about(v.work) + s.delay(Work, v, start))
	for i := range 1 + 15*int(oneIf(s.has(MoreCalls, v, start))) {
		statement := [2]string{"SELECT all", "SELECT one"}[min(i, 1)]
		end := now.Add(s.about(2) + s.delay(Dependency, v, now))
		s.finish(v, s.begin(span.SpanID, "SELECT", "db.system", "postgresql", "db.statement", statement), now, end, "")
		now = end
	}
	if s.has(Errors, v, start) {
		exception = "Planted"
	} else if s.IntN(300) == 0 {
		exception = "Usual"
	}
	from := now
	for _, callee := range v.callees {
		if exception != "" || s.has(FewerCalls, v, start) {
			break
		}
		var end time.Time
		end, exception = s.call(v, callee, span.SpanID, from)
		now = later(now, end)
		if !v.isParallel {
			from = now
		}
	}
	s.finish(v, span, start, now, exception)
	return now, exception
}

func (s *system) call(from, to *service, parent trace.SpanID, start time.Time) (end time.Time, exception string) {
	span, isDown := s.begin(parent, "POST", "server.address", to.name+".local"), s.has(Silent, to, start)
	end = start.Add(s.about(1))
	switch {
	case to.isQueued:
		span.Kind = trace.SpanKindProducer
		if !isDown {
			s.serve(to, span.SpanID, end.Add(s.about(20)+5*s.delay(Queue, to, start)))
		}
	case isDown:
		exception = "ConnectionRefused"
	default:
		end, exception = s.serve(to, span.SpanID, end.Add(s.delay(Way, to, start)+s.delay(Way, from, start)))
		if exception != "" {
			exception = "BadGateway"
		}
	}
	s.finish(from, span, start, end, exception)
	return end, exception
}

func (s *system) run(t testing.TB, w Window, requests int) memory {
	m := memory{window: w, step: w.length() / 60}
	for i := range requests {
		s.out = &trace.Builder{}
		binary.BigEndian.PutUint64(s.traceID[:], s.Uint64())
		s.serve(s.services[0], trace.SpanID{}, w.Start.Add(w.length()/time.Duration(requests)*time.Duration(i)))
		tree, err := tracetree.New(s.traceID, s.out.Append(nil))
		if err != nil {
			t.Fatal(err)
		}
		m.traces = append(m.traces, Reduce(tree, topology.Place{}))
	}
	return m
}

// plant gives a fault to a random service that can have it.
func (s *system) plant(kind Kind, w Window, share float64) string {
	for {
		v := s.services[s.IntN(len(s.services))]
		unfit := map[Kind]bool{Way: !v.hasCaller || v.isQueued, Queue: !v.isQueued, Silent: !v.hasCaller,
			FewerCalls: len(v.callees) == 0}
		if !unfit[kind] {
			s.faults = append(s.faults, fault{kind, v, w, share})
			return v.name
		}
	}
}
