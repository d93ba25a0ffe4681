package gen

import (
	"errors"
	"io"
	"testing"
	"time"

	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/protobuf/proto"
)

// The root spans of a steady load start shortly before their request is due, from the first request to the last.
func TestSteady(t *testing.T) {
	const spans, rate = 20_000, 500
	due, sent := time.Unix(1_800_000_000, 0), 0
	f := Steady(spans, 1, rate, due)
	for {
		r, err := f.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		var export coltrace.ExportTraceServiceRequest
		if err != nil || proto.Unmarshal(r.Body, &export) != nil {
			t.Fatalf("no request after %d spans: %v", sent, err)
		}
		for _, resource := range export.ResourceSpans {
			for _, s := range resource.ScopeSpans[0].Spans {
				age := due.Sub(time.Unix(0, int64(s.StartTimeUnixNano)))
				if len(s.ParentSpanId) == 0 && (age < 0 || age > 6*time.Second) {
					t.Fatalf("after %d spans, a root is %s old", sent, age)
				}
			}
		}
		sent, due = sent+r.Spans, due.Add(time.Duration(r.Spans)*time.Second/rate)
	}
	if err := f.Close(); err != nil || sent < spans {
		t.Errorf("got %d spans and %v, want %d", sent, err, spans)
	}
}
