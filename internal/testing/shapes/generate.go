package shapes

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Tenant is the tenant with the most spans.
const Tenant = "t0"

// Export is an OTLP export request.
type Export struct {
	Tenant string
	Body   []byte
}

// Truth describes the spans of [Tenant].
type Truth struct {
	Spans, Errors, Retries, Timeouts int
	Traces                           int // with a span of the first service

	AllTraces int // of all tenants

	Trace      trace.ID // one of the traces
	TraceSpans int
	Request    string // a request.id that only this trace has
}

// span is a span before it is encoded.
type span struct {
	trace.Span
	tenant, service   int
	instance, message string
	resource          []trace.Attr // beside the usual attributes
}

func (s *span) add(key string, v trace.Value) { s.Attrs = append(s.Attrs, attr(key, v)) }

type generator struct {
	*rand.Rand
	shape       Shape
	start       time.Time
	made, total int
	words       []string
	truth       Truth
	withFirst   map[trace.ID]bool // traces with a span of the first service
	jobs        [40]*span         // roots of the long traces
	delayed     []*span
	pending     [][]*span // by tenant
	send        func(Export)
}

// Generate passes about that many spans to send. They start within the [Window] after start.
func (s Shape) Generate(spans int, seed uint64, start time.Time, send func(Export)) Truth {
	g := &generator{
		Rand: rand.New(rand.NewPCG(seed, 1)), shape: s, start: start, total: spans, send: send,
		withFirst: map[trace.ID]bool{}, pending: make([][]*span, s.tenants),
	}
	const consonants, vowels = "tnsrldmkpbgv", "eaoiu"
	for range 12_000 {
		var word []byte
		for range 1 + g.IntN(4) {
			word = append(word, consonants[g.zipf(len(consonants))], vowels[g.zipf(len(vowels))])
		}
		g.words = append(g.words, string(word))
	}
	for g.made < g.total {
		g.addTrace()
	}
	for _, s := range g.delayed {
		g.queue(s)
	}
	for tenant := range g.pending {
		g.flush(tenant)
	}
	g.truth.Traces = len(g.withFirst)
	return g.truth
}

// word returns one of the n most frequent words.
func (g *generator) word(n int) string { return g.words[g.zipf(n)] }

func (g *generator) prose(words int) string {
	var b strings.Builder
	for range words {
		b.WriteByte(' ')
		b.WriteString(g.word(len(g.words)))
	}
	return b.String()
}

func (g *generator) spanID() (id trace.SpanID) {
	binary.BigEndian.PutUint64(id[:], g.Uint64()|1)
	return id
}

func (g *generator) traceID() trace.ID {
	high, low := g.spanID(), g.spanID()
	return trace.ID(append(high[:], low[:]...))
}

// addTrace adds a new trace, or a step of a job.
func (g *generator) addTrace() {
	var tree []*span
	job := g.IntN(2 * len(g.jobs))
	isJob := g.shape.continues && job < len(g.jobs)
	if isJob && g.jobs[job] != nil {
		tree = append(tree, g.jobs[job])
	} else {
		root := &span{Span: trace.Span{TraceID: g.traceID()}, tenant: g.zipf(g.shape.tenants)}
		if g.truth.Trace.IsZero() && root.tenant == 0 && isJob == g.shape.continues {
			g.truth.Trace = root.TraceID
		}
		g.truth.AllTraces++
		g.addSpan(root)
		tree = append(tree, root)
	}
	if isJob {
		g.jobs[job] = tree[0]
	}
	for range 1 + g.IntN(18) {
		parent := tree[g.IntN(len(tree))]
		child := &span{Span: trace.Span{TraceID: parent.TraceID, ParentID: parent.SpanID}, tenant: parent.tenant}
		g.addSpan(child)
		tree = append(tree, child)
	}
}

// addSpan completes a span that has its place in a trace.
func (g *generator) addSpan(s *span) {
	s.SpanID, s.service, s.Kind = g.spanID(), g.zipf(g.shape.services), trace.SpanKindServer
	s.instance, s.message = fmt.Sprintf("pod-%d-%d", s.service, g.IntN(3)), g.prose(3)
	s.Name = fmt.Appendf(nil, "POST /%s", g.words[10*s.service+g.IntN(6)])
	elapsed := min(float64(g.made)/float64(g.total), 1) * float64(Window-time.Second)
	s.Start = uint64(g.start.UnixNano()) + 1 + uint64(elapsed)
	s.End = s.Start + uint64(g.ExpFloat64()*float64(30*time.Millisecond))
	g.made++
	request, failed := g.spanID().String(), g.IntN(40) == 0
	retried, timedOut := s.service == 7 && g.IntN(3) == 0, g.IntN(300) == 0
	s.add("request.id", text(request))
	s.add("customer", text(fmt.Sprint("c", g.zipf(80_000))))
	s.add("http.response.status_code", trace.IntValue(int64(200+g.zipf(5))))
	if failed {
		s.StatusCode = trace.StatusError
	}
	if retried {
		s.add("retry", trace.BoolValue(true))
	}
	if g.shape.vary != nil {
		g.shape.vary(g, s)
	}
	if timedOut {
		s.message = "Timeout: " + s.message
	}
	s.add("message", text(s.message))
	if s.tenant == 0 {
		g.count(s, request, retried, timedOut)
	}
	if g.shape.late && g.IntN(10) == 0 { // as from a device that was offline
		g.delayed = append(g.delayed, s)
	} else {
		g.queue(s)
	}
}

func (g *generator) count(s *span, request string, retried, timedOut bool) {
	t := &g.truth
	add := func(n *int, yes bool) {
		if yes {
			*n++
		}
	}
	t.Spans++
	add(&t.Errors, s.StatusCode == trace.StatusError)
	add(&t.Retries, retried)
	add(&t.Timeouts, timedOut)
	if s.service == 0 {
		g.withFirst[s.TraceID] = true
	}
	if s.TraceID == t.Trace {
		t.TraceSpans, t.Request = t.TraceSpans+1, request
	}
}

func (g *generator) queue(s *span) {
	g.pending[s.tenant] = append(g.pending[s.tenant], s)
	if len(g.pending[s.tenant]) == g.shape.export {
		g.flush(s.tenant)
	}
}

func (g *generator) flush(tenant int) {
	if len(g.pending[tenant]) == 0 {
		return
	}
	var b trace.Builder
	for _, s := range g.pending[tenant] {
		attrs := []trace.Attr{
			attr("service.name", text(fmt.Sprint("s", s.service))), attr("service.instance.id", text(s.instance)),
			attr("cloud.region", text("north")),
		}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: append(attrs, s.resource...)})})
		b.SetScope(&trace.Group{})
		b.AddSpan(&s.Span)
	}
	g.pending[tenant] = nil
	g.send(Export{fmt.Sprint("t", tenant), b.Append(nil)})
}
