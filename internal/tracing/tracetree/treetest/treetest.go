// Package treetest builds traces for tests.
package treetest

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Start is the time from which the spans of all traces count.
var Start = time.Date(2026, 1, 2, 15, 4, 5, 0, time.UTC)

// Span describes a span. IDs are small numbers, and the parent of a root is 0.
type Span struct {
	ID, Parent    uint64
	Service, Name string
	From, To      time.Duration
	// Error is the message of a failed span. It also becomes an event.
	Error string
	// Attributes are keys and values in turn.
	Attributes []string
	// Resource has further attributes of the service. Kind is a server unless it is set.
	Resource []string
	Kind     trace.SpanKind
	// Links are the numbers of a trace and of its span, for each link.
	Links [][2]uint64
}

// ID returns a trace ID that ends with a number.
func ID(n uint64) (id trace.ID) {
	binary.BigEndian.PutUint64(id[8:], n)
	return id
}

func attributes(pairs ...string) (out []trace.Attr) {
	for i := 0; i+1 < len(pairs); i += 2 {
		out = append(out, trace.Attr{Key: []byte(pairs[i]), Value: trace.StringValue([]byte(pairs[i+1]))})
	}
	return out
}

// OTLP returns the encoded TracesData message of a trace.
func OTLP(id trace.ID, spans ...Span) []byte {
	var b trace.Builder
	for _, s := range spans {
		resource := &trace.Resource{Attrs: append(attributes("service.name", s.Service), attributes(s.Resource...)...)}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, resource)})
		b.SetScope(&trace.Group{})
		out := trace.Span{TraceID: id, Name: []byte(s.Name), Kind: cmp.Or(s.Kind, trace.SpanKindServer),
			Attrs: attributes(s.Attributes...),
			Start: uint64(Start.Add(s.From).UnixNano()), End: uint64(Start.Add(s.To).UnixNano())}
		binary.BigEndian.PutUint64(out.SpanID[:], s.ID)
		binary.BigEndian.PutUint64(out.ParentID[:], s.Parent)
		if s.Error != "" {
			out.StatusCode, out.StatusMessage = trace.StatusError, []byte(s.Error)
			out.Events = trace.AppendEvent(nil, &trace.Event{Time: out.End, Name: []byte("exception"),
				Attrs: attributes("exception.message", s.Error)})
		}
		for _, to := range s.Links {
			link := trace.Link{TraceID: ID(to[0])}
			binary.BigEndian.PutUint64(link.SpanID[:], to[1])
			out.Links = trace.AppendLink(out.Links, &link)
		}
		b.AddSpan(&out)
	}
	return b.Append(nil)
}

// Checkout returns a small trace with parallel calls and a failure.
func Checkout() []Span {
	const ms = time.Millisecond
	return []Span{
		{ID: 1, Service: "frontend", Name: "POST /checkout", To: 240 * ms, Attributes: []string{"http.route", "/checkout"}},
		{ID: 2, Parent: 1, Service: "cart", Name: "GetCart", From: 10 * ms, To: 80 * ms},
		{ID: 3, Parent: 2, Service: "postgres", Name: "SELECT carts", From: 20 * ms, To: 70 * ms,
			Attributes: []string{"db.statement", "SELECT *\n\tFROM carts"}},
		{ID: 4, Parent: 1, Service: "inventory", Name: "Reserve", From: 10 * ms, To: 50 * ms},
		{ID: 5, Parent: 1, Service: "payment", Name: "Charge", From: 90 * ms, To: 230 * ms},
		{ID: 6, Parent: 5, Service: "payment", Name: "POST /authorize", From: 100 * ms, To: 220 * ms, Error: "card declined"},
	}
}

// Hostile is text that tries to control a terminal, reorder a line and forge another one.
const Hostile = "\x1b[2J\x1b]0;x\a\u009b31m\u202eab\r\n\x00\xff注文"

// Random returns a tree of n spans. Children may end after their parents.
func Random(r *rand.Rand, n int) []Span {
	spans := []Span{{ID: 1, Service: "service-0", Name: "root", To: time.Second}}
	for len(spans) < n {
		parent := spans[r.IntN(len(spans))]
		length := parent.To - parent.From + 1
		s := Span{ID: uint64(len(spans) + 1), Parent: parent.ID, Service: fmt.Sprint("service-", r.IntN(8)),
			Name: fmt.Sprint("operation ", r.IntN(100)), From: parent.From + time.Duration(r.Int64N(int64(length))),
			Attributes: []string{"http.route", "/cart"}}
		s.To = s.From + time.Duration(r.Int64N(int64(length)))
		if r.IntN(20) == 0 {
			s.Error = "failed"
		}
		spans = append(spans, s)
	}
	return spans
}
