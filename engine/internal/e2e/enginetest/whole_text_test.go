package enginetest

import (
	"bytes"
	"net/http"
	"strings"
	"testing"
	"time"

	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
)

// sendText sends one span of the trace 0707… with an attribute, and returns the number of rejected spans.
func sendText(t *testing.T, n *node, serial byte, value string) int64 {
	t.Helper()
	now := uint64(time.Now().UnixNano())
	s := &otlp.Span{
		TraceId: bytes.Repeat([]byte{7}, 16), SpanId: bytes.Repeat([]byte{serial}, 8), Name: "report",
		StartTimeUnixNano: now, EndTimeUnixNano: now + 5,
	}
	s.Attributes = append(s.Attributes, text("statement", value))
	resp, err := dialOTLP(t, n.addr("otlp-grpc")).Export(t.Context(), export(s))
	if err != nil {
		t.Fatal(err)
	}
	return resp.GetPartialSuccess().GetRejectedSpans()
}

var textTrace = "/api/v2/traces/" + strings.Repeat("07", 16)

func TestLongTextAndLargeTracesAreWholeByDefault(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), "")
	n.launch()
	n.ready()
	for serial := range byte(7) {
		if rejected := sendText(t, n, serial+1, strings.Repeat("x", 1<<20)+"the cause"); rejected != 0 {
			t.Fatalf("export %d: got %d rejected spans, want none", serial, rejected)
		}
	}
	code, body, err := n.get(textTrace)
	whole := strings.Count(body, `the cause"`)
	if code != http.StatusOK || whole != 7 || strings.Contains(body, "PARTIAL") {
		t.Errorf("got %d with %d whole values and the error %v, want a complete trace with 7", code, whole, err)
	}
}

// The marks must outlast a crash, and the removal of the limits.
func TestLimitsLeaveMarks(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, "ingester: {trace_idle_period: 1h, max_block_duration: 1h}\n"+
		"overrides: {defaults: {ingestion: {max_attribute_bytes: 3000}, global: {max_bytes_per_trace: 5000}}}\n")
	n.launch()
	n.ready()
	first, second := sendText(t, n, 1, strings.Repeat("x", 4000)), sendText(t, n, 2, strings.Repeat("y", 4000))
	if first != 0 || second != 1 {
		t.Fatalf("got %d and %d rejected spans, want 0 and 1", first, second)
	}
	check := func(when string) {
		t.Helper()
		_, body, err := n.get(textTrace)
		for _, want := range []string{"PARTIAL", "refused on arrival", "x…[truncated]"} {
			if !strings.Contains(body, want) {
				t.Errorf("%s: got a lookup without %q, and the error %v", when, want, err)
			}
		}
		resp, err := http.Get(n.http() + "/api/search?q={}")
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		warning := resp.Header.Get("Warning")
		if resp.StatusCode != http.StatusOK || !strings.Contains(warning, "refused") {
			t.Errorf("%s: got %d and the warning %q, want a search with a refusal", when, resp.StatusCode, warning)
		}
	}
	check("at once")
	n.kill()
	n = single(t, dir, "")
	n.launch()
	n.ready()
	check("after a crash")
}
