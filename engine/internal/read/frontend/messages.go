package frontend

import (
	"encoding/hex"
	"math"
	"strings"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The functions below convert results to the messages of the streaming API.

func (r *result) searchMetrics(st *eval.Stats) *tempopb.SearchMetrics {
	return &tempopb.SearchMetrics{InspectedTraces: uint32(st.Traces), InspectedBytes: uint64(st.Bytes), InspectedSpans: uint64(st.Spans),
		TotalBlocks: uint32(r.blocks), TotalBlockBytes: uint64(r.blockBytes), TotalJobs: uint32(r.jobs), CompletedJobs: uint32(r.completedJobs)}
}

func (r *result) metadataMetrics(st *eval.Stats) *tempopb.MetadataMetrics {
	return &tempopb.MetadataMetrics{InspectedBytes: uint64(st.Bytes), TotalBlocks: uint32(r.blocks), TotalBlockBytes: uint64(r.blockBytes),
		TotalJobs: uint32(r.jobs), CompletedJobs: uint32(r.completedJobs)}
}

func traceMessage(t *search.Trace, padID bool) *tempopb.TraceSearchMetadata {
	id := hex.EncodeToString(t.ID[:])
	if !padID {
		id = string(appendShortHex(nil, t.ID[:]))
	}
	m := &tempopb.TraceSearchMetadata{TraceID: id, RootServiceName: noRoot, StartTimeUnixNano: uint64(max(t.Start, 0)), DurationMs: durationMs(t)}
	if t.HasRoot {
		m.RootServiceName = validText(shortName(t.RootService))
		m.RootTraceName = validText(shortName(t.RootName))
	}
	for i := range t.Sets {
		set := &t.Sets[i]
		out := &tempopb.SpanSet{Matched: uint32(set.Matched), Attributes: keyValues(withPlainValues(set.Attrs))}
		for k := range set.Spans {
			span := &set.Spans[k]
			out.Spans = append(out.Spans, &tempopb.Span{SpanID: hex.EncodeToString(span.ID[:]),
				Name:              validText(shortName(span.Name)),
				StartTimeUnixNano: uint64(max(span.Start, 0)), DurationNanos: uint64(span.Duration),
				Attributes: keyValues(withPlainValues(span.Attrs))})
		}
		m.SpanSets = append(m.SpanSets, out)
	}
	if len(m.SpanSets) > 0 {
		m.SpanSet = m.SpanSets[0]
	}
	if len(t.Services) > 0 {
		m.ServiceStats = make(map[string]*tempopb.ServiceStats, len(t.Services))
	}
	for _, s := range t.Services {
		name := validText(shortName(s.Name))
		m.ServiceStats[name] = &tempopb.ServiceStats{SpanCount: uint32(s.Spans), ErrorCount: uint32(s.Errors)}
	}
	return m
}

// validText replaces invalid UTF-8, which protobuf refuses.
func validText(s string) string { return strings.ToValidUTF8(s, "\ufffd") }

func keyValues(attrs []eval.Attribute) []*commonpb.KeyValue {
	var out []*commonpb.KeyValue
	for i := range attrs {
		out = append(out, &commonpb.KeyValue{Key: validText(attrs[i].Key), Value: anyValue(&attrs[i].Value)})
	}
	return out
}

// anyValue converts a scalar; results have no other values.
func anyValue(v *trace.Value) *commonpb.AnyValue {
	switch v.Kind {
	case trace.KindString:
		return &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: validText(string(v.Bytes))}}
	case trace.KindInt:
		return &commonpb.AnyValue{Value: &commonpb.AnyValue_IntValue{IntValue: v.Int}}
	case trace.KindBool:
		return &commonpb.AnyValue{Value: &commonpb.AnyValue_BoolValue{BoolValue: v.Bool()}}
	case trace.KindDouble:
		return &commonpb.AnyValue{Value: &commonpb.AnyValue_DoubleValue{DoubleValue: v.Float()}}
	case trace.KindBytes:
		return &commonpb.AnyValue{Value: &commonpb.AnyValue_BytesValue{BytesValue: v.Bytes}}
	}
	return &commonpb.AnyValue{}
}

func (m *metricsResult) status() (tempopb.PartialStatus, string) {
	if len(m.missing) == 0 {
		return tempopb.PartialStatus_COMPLETE, ""
	}
	return tempopb.PartialStatus_PARTIAL, validText(strings.Join(m.missing, "; "))
}

// sendRange sends the series in messages of up to maxPacket, or of one series. It builds one message after the other,
// because a sample takes several times as much memory there as in the result.
func (m *metricsResult) sendRange(send func(*tempopb.QueryRangeResponse) error) error {
	newMessage := func() *tempopb.QueryRangeResponse {
		out := &tempopb.QueryRangeResponse{Metrics: m.searchMetrics(&m.SeriesSet.Stats), Step: uint64(m.Step)}
		out.Status, out.Message = m.status()
		return out
	}
	out := newMessage()
	size := 0
	for i := range m.Series {
		series := m.seriesMessage(&m.Series[i])
		n := 1 + protowire.SizeBytes(proto.Size(series))
		if size+n > maxPacket && size > 0 {
			if err := send(out); err != nil {
				return err
			}
			out = newMessage()
			size = 0
		}
		out.Series = append(out.Series, series)
		size = size + n
	}
	return send(out)
}

func (m *metricsResult) seriesMessage(series *metrics.Series) *tempopb.TimeSeries {
	to := &tempopb.TimeSeries{Labels: keyValues(series.Labels)}
	for step, v := range series.Values {
		if !math.IsNaN(v) {
			to.Samples = append(to.Samples, &tempopb.Sample{TimestampMs: m.Stamp(step) / 1e6, Value: v})
		}
	}
	for _, e := range series.Exemplars {
		id := []eval.Attribute{{Key: "trace:id", Value: trace.StringValue(appendShortHex(nil, e.Trace[:]))}}
		exemplar := &tempopb.Exemplar{Labels: keyValues(id), Value: e.Value, TimestampMs: e.Time / 1e6}
		to.Exemplars = append(to.Exemplars, exemplar)
	}
	return to
}

// maxMessage is the size of a message that gRPC clients accept by default, as Grafana does.
const maxMessage = 4 << 20

// sendInstant sends one message or fails. Grafana shows only the last message of an instant query, so it would take
// the last part of a divided result for the whole.
func (m *metricsResult) sendInstant(send func(*tempopb.QueryInstantResponse) error) error {
	out := m.instantMessage()
	if size := proto.Size(out); size > maxMessage {
		return badRequest("the result has %d series in %.1f MiB, but a streamed instant result must fit into %d MiB; "+
			"group by fewer or shorter attributes, add topk(), or query without streaming",
			len(out.Series), float64(size)/(1<<20), maxMessage>>20)
	}
	return send(out)
}

func (m *metricsResult) instantMessage() *tempopb.QueryInstantResponse {
	out := &tempopb.QueryInstantResponse{Metrics: m.searchMetrics(&m.SeriesSet.Stats)}
	out.Status, out.Message = m.status()
	for i := range m.Series {
		if v := m.Series[i].Values; len(v) > 0 && !math.IsNaN(v[0]) {
			out.Series = append(out.Series, &tempopb.InstantSeries{Labels: keyValues(m.Series[i].Labels), Value: v[0]})
		}
	}
	return out
}
