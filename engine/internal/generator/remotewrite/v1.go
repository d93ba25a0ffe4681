package remotewrite

import (
	"math"

	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	"google.golang.org/protobuf/encoding/protowire"
)

// Prometheus' small client library has the messages of remote write 2.0 only. Those of 1.0 are few:
//
//	WriteRequest { repeated TimeSeries timeseries = 1; }
//	TimeSeries   { repeated Label labels = 1; repeated Sample samples = 2; repeated Exemplar exemplars = 3; repeated Histogram histograms = 4; }
//	Label        { string name = 1; string value = 2; }
//	Sample       { double value = 1; int64 timestamp = 2; }
//	Exemplar     { repeated Label labels = 1; double value = 2; int64 timestamp = 3; }
//
// Histogram is the same message in both versions.

// marshalV1 encodes a request as remote write 1.0 has it.
func marshalV1(r *writev2.Request) ([]byte, error) {
	var out, series []byte
	for _, ts := range r.Timeseries {
		series = appendLabels(series[:0], ts.LabelsRefs, r.Symbols)
		for _, s := range ts.Samples {
			series = appendMessage(series, 2, appendValue(nil, 1, s.Value, s.Timestamp))
		}
		for _, x := range ts.Exemplars {
			series = appendMessage(series, 3, appendValue(appendLabels(nil, x.LabelsRefs, r.Symbols), 2, x.Value, x.Timestamp))
		}
		for _, h := range ts.Histograms {
			b, err := h.MarshalVT()
			if err != nil {
				return nil, err
			}
			series = appendMessage(series, 4, b)
		}
		out = appendMessage(out, 1, series)
	}
	return out, nil
}

func appendLabels(dst []byte, refs []uint32, symbols []string) []byte {
	for i := 0; i+1 < len(refs); i += 2 {
		l := appendMessage(nil, 1, []byte(symbols[refs[i]]))
		dst = appendMessage(dst, 1, appendMessage(l, 2, []byte(symbols[refs[i+1]])))
	}
	return dst
}

func appendMessage(dst []byte, num protowire.Number, b []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(dst, num, protowire.BytesType), b)
}

// appendValue appends a value as field num and its time as the field after it.
func appendValue(dst []byte, num protowire.Number, v float64, millis int64) []byte {
	dst = protowire.AppendFixed64(protowire.AppendTag(dst, num, protowire.Fixed64Type), math.Float64bits(v))
	return protowire.AppendVarint(protowire.AppendTag(dst, num+1, protowire.VarintType), uint64(millis))
}

// encoded is a marshalled request, for a client that wants to marshal it.
type encoded []byte

// SizeVT implements the interface of messages that marshal themselves.
func (e encoded) SizeVT() int { return len(e) }

// MarshalToSizedBufferVT implements the interface of messages that marshal themselves.
func (e encoded) MarshalToSizedBufferVT(b []byte) (int, error) { return copy(b, e), nil }
