package robustness

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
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
	t.spans, m.spans = append(t.spans, s), append(m.spans, s)
	return s
}

// newTraces adds traces with a root and one child to the model.
func (m *spanModel) newTraces(name string, n int, start time.Time) (spans []*span) {
	for i := range n {
		sum := sha256.Sum256(fmt.Append(nil, name, " ", i))
		t := &sentTrace{id: trace.ID(sum[:16])}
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

// send takes the step "send NAME [age=TIME] [repeat=NAME] [continue=NAME] [await=no]". It sends one export with new
// traces. With repeat, the export also has most spans of an earlier export. With continue, it has a further span of
// each trace of an earlier export instead of new traces.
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
		spans = w.model.newTraces(name, tracesPerExport, start)
	}
	repeated := w.model.named(s.option("repeat"))
	if s.option("part") != "" {
		repeated = repeated[:len(repeated)*3/4]
	}
	spans = append(spans, repeated...)
	entrance := w.users.nextEntrance(w.entrances())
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

// export sends spans to a node. repeat is the result of [world.judgeOutcome].
func (w *world) export(n *node, p *process, spans []*span) (acknowledged, repeat bool) {
	body, err := proto.Marshal(encode(spans))
	w.must(err)
	r, generation := request{from: time.Now()}, w.stores["traces"]
	w.call(n, otlpPort, func(api *traceclient.Client) {
		var response *traceclient.Response
		response, err = api.Do(w.ctx, traceclient.Request{
			Method: http.MethodPost, Path: "/v1/traces", Body: body,
			ContentType: "application/x-protobuf", Accept: "application/x-protobuf",
		})
		if err == nil && len(response.Body) > 0 {
			err = fmt.Errorf("some spans were rejected: %q", response.Body)
		}
	})
	r.to = time.Now()
	if err == nil && generation == w.stores["traces"] {
		w.counts["acknowledged exports"]++
		stored(spans, r.to)
	}
	return err == nil, w.judgeOutcome(n, p, writes, "an export", r, err)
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

// call gives up the turn while f calls a port of a node.
func (w *world) call(n *node, port int, f func(*traceclient.Client)) {
	api := traceclient.New(traceclient.Config{URLs: []string{n.url(port)}, Token: adminToken, Dial: w.outside.Dial})
	defer api.Close()
	w.blocking(func() { f(api) })
}
