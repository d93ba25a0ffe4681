package trace

import (
	"testing"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// BenchmarkProtoUnmarshal is the baseline of BenchmarkWalkDecode: the generated decoder on the same requests.
func BenchmarkProtoUnmarshal(b *testing.B) {
	reqs, spans := load(b)
	b.ReportAllocs()
	for b.Loop() {
		for _, r := range reqs {
			if err := proto.Unmarshal(r, new(tracepb.TracesData)); err != nil {
				b.Fatal(err)
			}
		}
	}
	perSpan(b, spans)
}
