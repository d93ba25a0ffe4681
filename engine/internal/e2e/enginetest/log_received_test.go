package enginetest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestLogReceivedSpans(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), "distributor: {log_received_spans: {enabled: true, include_all_attributes: true}}\n")
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "logged")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 1, 3); err != nil {
		t.Fatal(err)
	}
	until(t, "the span is in the log", func() error {
		want := "traceid=" + tr.acknowledged()[0].id + " span_service_name="
		if log := n.logText(); !strings.Contains(log, want) {
			return fmt.Errorf("got %s, want a line with %q", log, want)
		}
		return nil
	})
}
