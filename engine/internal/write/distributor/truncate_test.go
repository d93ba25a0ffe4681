package distributor

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestEachCutIsToldToTheSenderAndLoggedOnce(t *testing.T) {
	var log bytes.Buffer
	r := ring.New(instances(1, 1), ring.Config{ReplicationFactor: 1, HeartbeatTimeout: time.Minute})
	d := newDistributor(t, r, &replicaStub{spans: map[string]map[trace.ID]int{}}, func(_ *Config, deps *Deps) {
		deps.Log = slog.New(slog.NewTextHandler(&log, nil))
		limits := tenant.DefaultLimits()
		limits.Ingestion.MaxAttributeBytes = 2048
		deps.Limits = func(string) tenant.Limits { return limits }
	})
	long := `{"stringValue": "` + strings.Repeat("x", 3000) + `"}`
	otlp, err := trace.FromJSON(nil, fmt.Appendf(nil, `{"resourceSpans": [{"scopeSpans": [{"spans": [{
		"traceId": "%032x", "spanId": "%016[1]x", "attributes": [{"value": %s, "key": "prompt"},
		{"key": "stack", "value": {"kvlistValue": {"values": [{"key": "inner", "value": %[2]s}]}}}]}]}]}]}`, 1, long))
	if err != nil {
		t.Fatal(err)
	}
	const warning = `attribute "prompt" was truncated, ` +
		"because ingestion.max_attribute_bytes of tenant a is 2048"
	for _, want := range []string{warning, warning} {
		if out, err := d.Push(t.Context(), "a", otlp); out != (Outcome{Accepted: 1, Message: want}) || err != nil {
			t.Errorf("got %+v, %v, want one span and the message %q", out, err, want)
		}
	}
	for _, want := range []string{"attribute=prompt bytes=3000 limit=2048", "attribute=stack bytes=3000 limit=2048"} {
		if strings.Count(log.String(), want) != 1 {
			t.Errorf("got the log %q, want %q once", &log, want)
		}
	}
}
