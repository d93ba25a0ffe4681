package exploretest

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Request is the 40 attributes of a request, by their names in TraceQL. A value is a string, int, float64 or bool.
// A cause can add "name", "event:name", "event.KEY", and "child.KEY" for an attribute of a span of another service.
type Request map[string]any

// Traffic describes requests to the service shop. A request that is hit is slow; so are 2 % of all others.
type Traffic struct {
	Start    time.Time
	Length   time.Duration
	Requests int
	// Spans is the number of spans of each request. They have the same attributes and the same fate.
	Spans int
	// Fail makes requests fail instead of being slow.
	Fail bool
	// Hit decides whether the cause hits a request. It may change the request. late is true in the second half.
	Hit func(rng *rand.Rand, r Request, late bool) bool
}

// newRequest draws attributes of many kinds: few and many values, even and skewed, numbers, IDs and optional ones.
func newRequest(rng *rand.Rand) Request {
	skewed := func(n int) int { return int(float64(n) * math.Pow(rng.Float64(), 3)) }
	pod := rng.IntN(24)
	r := Request{
		"resource.service.name":    "shop",
		"resource.service.version": fmt.Sprint("1.", pod%4),
		"resource.k8s.node.name":   fmt.Sprint("node-", pod/2),
		"resource.k8s.pod.name":    fmt.Sprint("shop-", pod),
		"resource.k8s.pod.ip":      fmt.Sprint("10.0.0.", pod),
		"span.customer.id":         fmt.Sprint("c", rng.IntN(5000)),
		"span.request.id":          fmt.Sprintf("%016x", rng.Uint64()),
		"span.flag.new_cart":       rng.IntN(5) == 0,
		"span.body.size":           int(math.Exp(8 + rng.NormFloat64())),
		"span.load":                rng.Float64(),
		"span.cart.items":          1 + skewed(20),
		"span.region":              fmt.Sprint("region-", rng.IntN(5)),
		"span.client":              fmt.Sprint("client-", rng.IntN(6)),
		"span.session":             "valid",
	}
	for i := len(r); i < 40; i++ {
		values := []int{2, 3, 8, 30, 300}[i%5]
		switch key := fmt.Sprint("span.other", i); i % 4 {
		case 0:
			r[key] = fmt.Sprint("v", rng.IntN(values))
		case 1:
			r[key] = fmt.Sprint("v", skewed(values))
		case 2:
			r[key] = rng.IntN(values)
		case 3:
			if rng.IntN(3) == 0 {
				r[key] = fmt.Sprint("v", rng.IntN(values))
			}
		}
	}
	return r
}

// attributes returns those of a scope.
func (r Request) attributes(scope string) (attrs []trace.Attr) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		key, ok := strings.CutPrefix(name, scope+".")
		if !ok {
			continue
		}
		a := trace.Attr{Key: []byte(key)}
		switch v := r[name].(type) {
		case string:
			a.Value = trace.StringValue([]byte(v))
		case int:
			a.Value = trace.IntValue(int64(v))
		case float64:
			a.Value = trace.DoubleValue(v)
		case bool:
			a.Value = trace.BoolValue(v)
		}
		attrs = append(attrs, a)
	}
	return attrs
}

// Generate returns an encoded TracesData message, and the requests in it that are slow or fail, and the others.
func (t Traffic) Generate(seed uint64) (otlp []byte, bad, good []Request) {
	rng := rand.New(rand.NewPCG(seed, 1))
	var b trace.Builder
	for i := range t.Requests {
		r := newRequest(rng)
		start := t.Start.Add(t.Length / time.Duration(2*t.Requests) * time.Duration(2*i+1))
		span := trace.Span{Name: []byte("GET /cart"), Kind: trace.SpanKindServer, Start: uint64(start.UnixNano())}
		span.End = span.Start + uint64(20+rng.IntN(200))*uint64(time.Millisecond)
		if t.Hit(rng, r, i >= t.Requests/2) || rng.IntN(50) == 0 {
			bad = append(bad, r)
			if t.Fail {
				span.StatusCode, span.StatusMessage = trace.StatusError, []byte("timeout")
			} else {
				span.End += uint64(time.Second)
			}
		} else {
			good = append(good, r)
		}
		binary.BigEndian.PutUint64(span.TraceID[:], rng.Uint64())
		binary.BigEndian.PutUint64(span.TraceID[8:], uint64(i+1))
		span.Attrs = r.attributes("span")
		if name, ok := r["name"].(string); ok {
			span.Name = []byte(name)
		}
		if name, ok := r["event:name"].(string); ok { // follows an event that is no cause
			span.Events = trace.AppendEvent(nil, &trace.Event{Name: []byte("received"), Time: span.Start})
			event := trace.Event{Name: []byte(name), Time: span.End, Attrs: r.attributes("event")}
			span.Events = trace.AppendEvent(span.Events, &event)
		}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: r.attributes("resource")})})
		b.SetScope(&trace.Group{})
		for n := range uint64(max(t.Spans, 1)) {
			binary.BigEndian.PutUint64(span.SpanID[:], n+1)
			binary.BigEndian.PutUint64(span.ParentID[:], n)
			b.AddSpan(&span)
		}
		if attrs := r.attributes("child"); attrs != nil {
			resource := trace.Resource{Attrs: Request{"resource.service.name": "db"}.attributes("resource")}
			b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &resource)})
			b.SetScope(&trace.Group{})
			b.AddSpan(&trace.Span{TraceID: span.TraceID, SpanID: trace.SpanID{1}, ParentID: span.SpanID, Name: []byte("SELECT"),
				Start: span.Start, End: span.End, Attrs: attrs})
		}
	}
	return b.Append(nil), bad, good
}
