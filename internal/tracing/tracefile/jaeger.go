package tracefile

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	jaeger "github.com/jaegertracing/jaeger-idl/model/v1"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/translator"
)

// The JSON of Jaeger's UI and of its /api/traces. Its Go types are internal to Jaeger. Times are in microseconds.
type (
	jaegerResponse struct {
		Data   []jaegerTrace
		Errors []struct{ Msg string }
	}
	jaegerTrace struct {
		Spans     []json.RawMessage
		Processes map[string]jaegerProcess
	}
	jaegerProcess struct {
		ServiceName string
		Tags        []jaegerTag
	}
	jaegerSpan struct {
		jaegerIDs
		ParentSpanID, OperationName string
		Flags                       uint32
		StartTime, Duration         translator.Micros
		References                  []struct {
			jaegerIDs
			RefType string
		}
		Tags []jaegerTag
		Logs []struct {
			Timestamp translator.Micros
			Fields    []jaegerTag
		}
		// A span has its process, or names one of its trace.
		Process   *jaegerProcess
		ProcessID string
	}
	jaegerIDs struct{ TraceID, SpanID string }
	jaegerTag struct {
		Key, Type string
		Value     json.RawMessage
	}
)

// fromJaegerResponse converts a list of traces.
func (d *decoder) fromJaegerResponse(ctx context.Context, document []byte) Record {
	var response jaegerResponse
	err := json.Unmarshal(document, &response) // after a value of the wrong type, it continues with the others
	hasSpans := func(t jaegerTrace) bool { return t.Spans != nil }
	if (err != nil || len(response.Data) > 0) && !slices.ContainsFunc(response.Data, hasSpans) {
		return Record{Damage: ErrFormat}
	}
	var r Record
	if err != nil {
		r.Damage = fmt.Errorf("invalid Jaeger trace: %w", translator.ExplainJSON(err))
	} else if len(response.Errors) > 0 {
		r.Damage = fmt.Errorf("Jaeger has reported an error: %s", response.Errors[0].Msg)
	}
	for _, t := range response.Data {
		d.addJaegerTrace(ctx, &r, t)
	}
	return r
}

// addJaegerTrace translates a trace as the requests that its processes would have sent.
func (d *decoder) addJaegerTrace(ctx context.Context, r *Record, t jaegerTrace) {
	const requestBatch, batchSpans, batchProcess = 1, 1, 2 // fields of jaeger.api_v2
	batches := map[string][]byte{}
	for _, text := range t.Spans {
		var s jaegerSpan
		var span []byte
		err := translator.ExplainJSON(json.Unmarshal(text, &s))
		if err != nil {
			_ = json.Unmarshal(text, &s.jaegerIDs) // for the message; the decoder may have stopped before them
		}
		if _, known := t.Processes[s.ProcessID]; err == nil && !known && s.Process == nil {
			err = fmt.Errorf("its trace has no process %q", s.ProcessID)
		}
		if err == nil {
			span, err = s.marshal()
		}
		if err != nil {
			r.Skipped.Add(1, fmt.Errorf("span %q of Jaeger: %w", s.SpanID, err))
			continue
		}
		batches[s.ProcessID] = appendField(batches[s.ProcessID], batchSpans, span)
	}
	for _, id := range slices.Sorted(maps.Keys(batches)) {
		batch := batches[id]
		if p, known := t.Processes[id]; known {
			process, _ := p.model().Marshal() // only times can be invalid
			batch = appendField(batch, batchProcess, process)
		}
		d.translate(ctx, r, translator.JaegerProto, appendField(nil, requestBatch, batch))
	}
}

func appendField(message []byte, number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(message, number, protowire.BytesType), value)
}

// marshal returns the span in protobuf.
func (s *jaegerSpan) marshal() ([]byte, error) {
	if s.StartTime < 0 || s.Duration < 0 {
		return nil, errors.New("its startTime or duration is negative")
	}
	own, err := s.ref()
	out := jaeger.Span{TraceID: own.TraceID, SpanID: own.SpanID, OperationName: s.OperationName,
		Flags: jaeger.Flags(s.Flags), Tags: jaegerTags(s.Tags),
		StartTime: time.UnixMicro(int64(s.StartTime)), Duration: time.Duration(s.Duration) * time.Microsecond}
	for _, reference := range s.References {
		ref, refErr := reference.ref()
		if reference.RefType == "FOLLOWS_FROM" {
			ref.RefType = jaeger.FollowsFrom
		}
		out.References, err = append(out.References, ref), cmp.Or(err, refErr)
	}
	if s.ParentSpanID != "" {
		parent, parentErr := jaeger.SpanIDFromString(s.ParentSpanID)
		out.References, err = jaeger.MaybeAddParentSpanID(out.TraceID, parent, out.References), cmp.Or(err, parentErr)
	}
	if err != nil {
		return nil, err
	}
	for _, l := range s.Logs {
		at := time.UnixMicro(int64(l.Timestamp))
		out.Logs = append(out.Logs, jaeger.Log{Timestamp: at, Fields: jaegerTags(l.Fields)})
	}
	if s.Process != nil {
		out.Process = s.Process.model()
	}
	return out.Marshal()
}

func (ids jaegerIDs) ref() (jaeger.SpanRef, error) {
	traceID, traceErr := jaeger.TraceIDFromString(ids.TraceID)
	spanID, spanErr := jaeger.SpanIDFromString(ids.SpanID)
	if errors.Join(traceErr, spanErr) != nil {
		return jaeger.SpanRef{}, fmt.Errorf("invalid IDs %q and %q", ids.TraceID, ids.SpanID)
	}
	return jaeger.NewChildOfRef(traceID, spanID), nil
}

func (p jaegerProcess) model() *jaeger.Process {
	return &jaeger.Process{ServiceName: p.ServiceName, Tags: jaegerTags(p.Tags)}
}

func jaegerTags(tags []jaegerTag) []jaeger.KeyValue {
	out := make([]jaeger.KeyValue, len(tags))
	for i, t := range tags {
		out[i] = t.model()
	}
	return out
}

// model returns the tag with its stated type. Jaeger quotes large integers, and some of its stores quote all values. A
// value that does not fit its type stays text.
func (t jaegerTag) model() jaeger.KeyValue {
	var text string
	if json.Unmarshal(t.Value, &text) != nil {
		text = string(t.Value)
	}
	switch strings.ToLower(t.Type) {
	case "bool":
		if v, err := strconv.ParseBool(text); err == nil {
			return jaeger.Bool(t.Key, v)
		}
	case "int64":
		if v, err := strconv.ParseInt(text, 10, 64); err == nil {
			return jaeger.Int64(t.Key, v)
		}
	case "float64":
		if v, err := strconv.ParseFloat(text, 64); err == nil {
			return jaeger.Float64(t.Key, v)
		}
	case "binary":
		if v, err := base64.StdEncoding.DecodeString(text); err == nil {
			return jaeger.Binary(t.Key, v)
		}
	}
	return jaeger.String(t.Key, text)
}
