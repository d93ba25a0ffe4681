package demo

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The cause that users can find: half of the pods of one service run a version that is slow for one tier of customers.
const (
	slowService, slowVersion, slowTier = "payment", "2.4.0", "pro"
	usualVersion                       = "2.3.1"
	pods                               = 4
)

// calls lists the services that each service of the traced shop calls.
var calls = map[string][]string{
	"gateway":   {"frontend"},
	"frontend":  {"catalogue", "cart", "checkout", "search"},
	"checkout":  {"cart", "payment", "shipping", "mail"},
	"catalogue": {"catalogue-db"},
	"search":    {"catalogue-db"},
	"cart":      {"cart-cache"},
	"payment":   {"bank"},
	"shipping":  {"quote"},
}

// operations are the span names by service.
var operations = map[string]string{
	"gateway": "HTTP GET /", "frontend": "render page", "checkout": "place order", "catalogue": "list products",
	"search": "find products", "cart": "get cart", "payment": "charge card", "shipping": "book parcel",
	"catalogue-db": "SELECT products", "cart-cache": "GET cart", "bank": "POST /authorise", "quote": "quote price", "mail": "send receipt",
}

// request holds the values that the spans of a trace share.
type request struct {
	id       trace.ID
	customer int
	spans    int
}

func (r *request) tier() string { return [...]string{"free", "plus", slowTier}[r.customer%3] }

// addTrace adds the spans of one request to the shop.
func (t *traffic) addTrace(b *trace.Builder, start time.Time) *request {
	r := &request{customer: t.random.IntN(900)}
	binary.BigEndian.PutUint64(r.id[:8], t.random.Uint64())
	binary.BigEndian.PutUint64(r.id[8:], t.random.Uint64()|1)
	t.addCall(b, r, trace.SpanID{}, "gateway", start)
	return r
}

// addCall adds the spans of a call to a service, and returns when it ends.
func (t *traffic) addCall(
	b *trace.Builder, r *request, parent trace.SpanID, service string, start time.Time,
) time.Time {
	s := trace.Span{TraceID: r.id, ParentID: parent, Start: uint64(start.UnixNano())}
	binary.BigEndian.PutUint64(s.SpanID[:], t.random.Uint64()|1)
	work := func(mean time.Duration) time.Duration {
		return time.Duration((0.5 + min(t.random.ExpFloat64(), 6)/2) * float64(mean))
	}
	end, pod, version := start.Add(work(10*time.Millisecond)), t.random.IntN(pods), usualVersion
	if service == slowService && pod < pods/2 && start.After(t.release) {
		version = slowVersion
	}
	if version == slowVersion && r.tier() == slowTier {
		end = end.Add(work(900 * time.Millisecond))
	}
	for _, called := range calls[service] {
		if t.random.IntN(4) > 0 {
			end = t.addCall(b, r, s.SpanID, called, end).Add(work(time.Millisecond))
		}
	}
	s.End = uint64(end.UnixNano())
	t.describe(&s, r, service)
	b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{
		text("service.name", service), text("service.namespace", "shop"), text("service.version", version),
		text("deployment.environment", "demo"), text("k8s.pod.name", fmt.Sprint(service, "-", pod)),
	}})})
	b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &trace.Scope{Name: []byte("ringctl.demo")})})
	b.AddSpan(&s)
	r.spans++
	return end
}

// describe sets the name, status and attributes of a span.
func (t *traffic) describe(s *trace.Span, r *request, service string) {
	codes := [...]int64{200, 200, 200, 200, 200, 201, 204, 304, 404, 500}
	s.Name, s.Kind = []byte(operations[service]), trace.SpanKindServer
	s.Attrs = []trace.Attr{
		{Key: []byte("http.response.status_code"), Value: trace.IntValue(codes[t.random.IntN(len(codes))])},
		text("http.request.method", "GET"),
		text("user.id", fmt.Sprint("u", r.customer)),
		text("user.tier", r.tier()),
	}
	if t.random.IntN(50) == 0 {
		s.StatusCode, s.StatusMessage = trace.StatusError, []byte("upstream timed out")
	}
}

func text(key, value string) trace.Attr {
	return trace.Attr{Key: []byte(key), Value: trace.StringValue([]byte(value))}
}
