package robustness

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// tracesPerExport is large enough for every replica to get some traces of most exports.
const tracesPerExport = 12

// newSpan adds a span to the model. Its ID follows from its place, so a saved history sends the same spans.
func (m *spanModel) newSpan(t *sentTrace, name string, start time.Time) *span {
	sum := sha256.Sum256(fmt.Append(nil, t.id, name, len(t.spans)))
	s := &span{trace: t, id: [8]byte(sum[:8]), name: name, start: start, made: time.Now()}
	s.expires = s.made.Add(m.retention)
	t.spans, m.spans = append(t.spans, s), append(m.spans, s)
	return s
}

// newTraces adds traces with a root and one child to the model. The traces of each tenant are numbered, and get their
// IDs from these numbers. So all tenants use the same IDs.
func (m *spanModel) newTraces(tenant, name string, n int, start time.Time) (spans []*span) {
	first := len(m.tracesIn(tenant))
	for i := range n {
		sum := sha256.Sum256(fmt.Append(nil, first+i))
		t := &sentTrace{tenant: tenant, id: trace.ID(sum[:16])}
		m.traces = append(m.traces, t)
		spans = append(spans, m.newSpan(t, name, start), m.newSpan(t, name, start))
	}
	return spans
}

// named returns the spans that an export has sent first.
func (m *spanModel) named(name string) []*span {
	return slices.DeleteFunc(slices.Clone(m.spans), func(s *span) bool { return s.name != name })
}

// tracesOf returns the traces that an export has begun.
func (m *spanModel) tracesOf(name string) []*sentTrace {
	return slices.DeleteFunc(slices.Clone(m.traces), func(t *sentTrace) bool { return t.spans[0].name != name })
}

// send takes the step "send NAME [OPTION…]". It sends one export with new traces. The options are:
//
//   - age=TIME makes the timestamps older, and traces=N changes the number of the traces.
//   - repeat=NAME adds the spans of an earlier export, or most of them with part=yes.
//   - continue=NAME sends a further span of each trace of an earlier export instead of new traces.
//   - tenant=NAME chooses the tenant, unless the export belongs to an earlier one.
//   - via=NODE chooses the entrance.
//   - await=no lets the next step interrupt the export.
func (w *world) send(s step) {
	age, _ := time.ParseDuration(s.option("age")) // 0 without the option
	name, start := s[1], time.Now().Add(-age-time.Second)
	var spans []*span
	for _, t := range w.model.tracesOf(s.option("continue")) {
		late := w.model.newSpan(t, name, start)
		late.late = true
		spans = append(spans, late)
	}
	if len(spans) == 0 {
		n, _ := strconv.Atoi(s.option("traces")) // 0 without the option
		spans = w.model.newTraces(w.tenantOf(s), name, cmp.Or(n, tracesPerExport), start)
	}
	repeated := w.model.named(s.option("repeat"))
	if s.option("part") != "" {
		repeated = repeated[:len(repeated)*3/4]
	}
	spans = append(spans, repeated...)
	entrance := w.users.nextEntrance(slices.DeleteFunc(w.entrances(), func(n *node) bool {
		return cmp.Or(s.option("via"), n.name) != n.name
	}))
	switch {
	case entrance == nil:
		w.note("  no process is ready")
	case s.option("await") == "no": // the next step interrupts the export
		p := entrance.process
		w.goroutines.Go(func() { w.inTurn(func() { w.export(entrance, p, spans) }) })
		w.sleep(2 * latency)
	default:
		if acknowledged, _ := w.export(entrance, entrance.process, spans); !acknowledged {
			w.note("  %s has not acknowledged the export", entrance.name)
		}
	}
}

// export sends spans of one tenant to a node. repeat is the result of [world.judgeOutcome].
func (w *world) export(n *node, p *process, spans []*span) (acknowledged, repeat bool) {
	r, generation := request{from: time.Now()}, w.stores["traces"]
	err := w.post(n, spans)
	r.to = time.Now()
	if err == nil && generation == w.stores["traces"] {
		w.counts["acknowledged exports"]++
		for _, s := range spans {
			if s.made.Before(r.from) {
				s.repeatExpires = r.from.Add(w.model.retention)
			}
		}
		stored(spans, r.to)
	}
	return err == nil, w.judgeOutcome(n, p, writes, "an export", r, err)
}

func (w *world) post(n *node, spans []*span) error {
	body, err := proto.Marshal(encode(spans))
	w.must(err)
	w.callAs(spans[0].trace.tenant, n, otlpPort, func(api *traceclient.Client) {
		var response *traceclient.Response
		response, err = api.Do(w.ctx, traceclient.Request{
			Method: http.MethodPost, Path: "/v1/traces", Body: body,
			ContentType: "application/x-protobuf", Accept: "application/x-protobuf",
		})
		if err == nil && len(response.Body) > 0 {
			err = fmt.Errorf("some spans were rejected: %q", response.Body)
		}
	})
	return err
}

func encode(spans []*span) *tracepb.TracesData {
	text := func(key, value string) []*commonpb.KeyValue {
		v := &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: value}}
		return []*commonpb.KeyValue{{Key: key, Value: v}}
	}
	scope := &tracepb.ScopeSpans{}
	for _, s := range spans {
		start := uint64(s.start.UnixNano())
		out := &tracepb.Span{
			TraceId: s.trace.id[:], SpanId: s.id[:], Name: s.name, Kind: tracepb.Span_SPAN_KIND_SERVER,
			StartTimeUnixNano: start, EndTimeUnixNano: start + uint64(time.Millisecond),
		}
		if root := s.trace.spans[0]; s != root {
			out.ParentSpanId, out.Kind = root.id[:], tracepb.Span_SPAN_KIND_INTERNAL
		}
		if s.late {
			out.Attributes = text("part", "late")
		}
		scope.Spans = append(scope.Spans, out)
	}
	return &tracepb.TracesData{ResourceSpans: []*tracepb.ResourceSpans{{
		Resource: &resourcepb.Resource{Attributes: text("service.name", "shop")}, ScopeSpans: []*tracepb.ScopeSpans{scope},
	}}}
}

// call is callAs for a request about the whole cluster.
func (w *world) call(n *node, port int, f func(*traceclient.Client)) {
	w.callAs(w.layout.tenantIDs()[0], n, port, f)
}

// callAs gives up the turn while f calls a port of a node for a tenant.
func (w *world) callAs(tenant string, n *node, port int, f func(*traceclient.Client)) {
	cfg := traceclient.Config{URLs: []string{n.url(port)}, Token: adminToken, Dial: w.outside.Dial}
	if w.layout.tenants {
		cfg.Tenant = tenant
	}
	api := traceclient.New(cfg)
	defer api.Close()
	w.blocking(func() { f(api) })
}
