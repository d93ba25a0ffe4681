package tracefile

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"unicode/utf8"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/translator"
)

// jaegerV3 matches the result in a response of Jaeger's API v3, which is OTLP.
var jaegerV3 = regexp.MustCompile(`^\{\s*("resource(Spans|_spans)"|\})`)

// decoder converts single documents and messages. Jaeger's and Zipkin's spans pass through the translator of tempod's
// receivers, so an import stores what a sender would have.
type decoder struct {
	translator *translator.Translator
	zstd       *zstd.Decoder // nil until a message needs it
}

func (d *decoder) close() {
	if d.zstd != nil {
		d.zstd.Close()
	}
}

// fromJSON converts an object, whose keys tell its format.
func (d *decoder) fromJSON(ctx context.Context, document []byte) Record {
	if bytes.HasPrefix(document, exportStart) {
		return fromOTLPJSON(document)
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(document, &fields); err != nil {
		return Record{Damage: err}
	}
	has := func(keys ...string) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return fields[key] != nil })
	}
	isObject := func(key string) bool { return bytes.HasPrefix(fields[key], []byte("{")) }
	switch {
	case len(fields) == 0, has("resourceSpans", "resource_spans", "batches"), isObject("trace"):
		return fromOTLPJSON(document)
	case has("resourceLogs", "resourceMetrics", "resourceProfiles", "resource_logs", "resource_metrics"):
		return Record{OtherSignal: true}
	case isObject("result") && len(fields) == 1 && jaegerV3.Match(fields["result"]):
		return fromOTLPJSON(fields["result"])
	case has("data"):
		return d.fromJaegerResponse(ctx, document)
	case has("spans") && has("processes", "traceID"):
		return d.fromJaegerResponse(ctx, slices.Concat([]byte(`{"data":[`), document, []byte("]}")))
	case has("traceId") && has("id"):
		format := translator.ZipkinJSON
		if has("binaryAnnotations") || bytes.Contains(fields["annotations"], []byte(`"endpoint"`)) {
			format = translator.ZipkinV1JSON
		}
		var r Record
		d.translate(ctx, &r, format, slices.Concat([]byte("["), document, []byte("]")))
		return r
	}
	return Record{Damage: ErrFormat}
}

func fromOTLPJSON(document []byte) Record {
	otlp, skipped, err := trace.FromJSONSkipping(nil, document)
	if err != nil {
		return Record{Damage: err}
	}
	return Record{OTLP: otlp, Skipped: skipped}
}

// translate adds the spans of a message to a record.
func (d *decoder) translate(ctx context.Context, r *Record, format translator.Format, message []byte) {
	otlp, skipped, err := d.translator.Translate(ctx, format, message, trace.MaxBatchBytes)
	if err != nil {
		r.Damage = err
		return
	}
	r.OTLP = append(r.OTLP, otlp...)
	r.Skipped.Add(skipped.Spans, skipped.First)
}

// fromMessage converts a message in JSON or protobuf, which may be compressed.
func (d *decoder) fromMessage(ctx context.Context, message []byte) Record {
	if bytes.HasPrefix(message, zstdMagic) {
		var err error
		if d.zstd == nil {
			d.zstd, err = newZstd(nil)
		}
		if err == nil {
			message, err = d.zstd.DecodeAll(message, nil)
		}
		if err != nil {
			return Record{Damage: fmt.Errorf("it cannot be decompressed: %w", err)}
		}
	}
	if bytes.HasPrefix(message, []byte("{")) {
		return d.fromJSON(ctx, message)
	}
	var found signal
	if !found.scan(message, 1, 2, 2) {
		return Record{Damage: errors.New("it is not valid protobuf")}
	}
	if found.items > 0 && !found.spans {
		return Record{OtherSignal: true}
	}
	if err := new(trace.Batch).ResetChecked(message); err != nil {
		return Record{Damage: err}
	}
	return Record{OTLP: message}
}

// signal tells spans from logs, metrics and profiles. In protobuf all four are resources with scopes with items, under
// the same field numbers, and a file does not say which it holds.
type signal struct {
	items int
	spans bool
}

// scan visits the items at the end of a path of field numbers, and reports whether the message is well-formed.
func (s *signal) scan(message []byte, path ...protowire.Number) bool {
	if len(path) == 0 {
		s.items++
	}
	for len(message) > 0 {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return false
		}
		var value []byte
		if kind == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(message)
			value, _ = protowire.ConsumeBytes(message[tag:])
		}
		if len(path) == 0 {
			s.spans = s.spans || isSpanField(number, kind, value)
		} else if number == path[0] && (kind != protowire.BytesType || !s.scan(value, path[1:]...)) {
			return false
		}
		message = message[size:]
	}
	return true
}

// isSpanField recognizes the fields that only a span has: its times, whose numbers have other types in the other
// signals, and an ID that is no text. A metric has its description under that number.
func isSpanField(number protowire.Number, kind protowire.Type, value []byte) bool {
	const spanID, start, end = 2, 7, 8
	if number == spanID {
		return len(value) == len(trace.SpanID{}) && (!utf8.Valid(value) || value[0] == 0)
	}
	return (number == start || number == end) && kind == protowire.Fixed64Type
}
