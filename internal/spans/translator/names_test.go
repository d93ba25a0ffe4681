package translator

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	jaegerthrift "github.com/jaegertracing/jaeger-idl/thrift-gen/jaeger"
	"go.opentelemetry.io/collector/pdata/ptrace"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// describe translates a message and returns a line for each span: resource, attributes, status, flags and events.
func describe(t *testing.T, f Format, message []byte) (lines string, skipped int) {
	t.Helper()
	otlp, left, err := New().Translate(t.Context(), f, message, 1<<20)
	traces, err2 := new(ptrace.ProtoUnmarshaler).UnmarshalTraces(otlp)
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	for _, r := range traces.ResourceSpans().All() {
		for _, s := range spansOf(r).All() {
			lines += fmt.Sprint(r.Resource().Attributes().AsRaw(), s.Attributes().AsRaw(), s.Status().Code(), s.Flags()&trace.FlagSharedID != 0)
			for _, e := range s.Events().All() {
				lines += fmt.Sprint(" ", e.Name(), e.Attributes().AsRaw())
			}
			lines += "\n"
		}
	}
	return lines, left.Spans
}

// TestZipkinKeepsTags fails with translators that rename attributes.
func TestZipkinKeepsTags(t *testing.T) {
	message := strings.ReplaceAll(`[
		{$, "tags": {"http.status_code": "503", "host.name": "a"}, "remoteEndpoint": {"serviceName": "bank", "ipv4": "10.0.0.1"}},
		{$, "duration": "long"},
		{$, "kind": "SERVER", "shared": true, "tags": {"otel.scope.name": "lib", "host.name": "b"}},
		{$, "annotations": [{"timestamp": 1, "value": "ls | sort | uniq"}, {"timestamp": 1, "value": "retry|{\"n\":2}|0"}]}
	]`, "$", `"traceId": "7", "id": "1", "timestamp": 1, "localEndpoint": {"serviceName": "shop"}`)
	want := `map[host.name:a service.name:shop] map[http.status_code:503 net.peer.ip:10.0.0.1 peer.service:bank] Unset false
map[host.name:b service.name:shop] map[otel.scope.name:lib] Unset true
map[service.name:shop] map[] Unset false ls | sort | uniqmap[] retrymap[n:2]
`
	if got, skipped := describe(t, ZipkinJSON, []byte(message)); got != want || skipped != 1 {
		t.Errorf("got %d skipped and\n%swant 1 and\n%s", skipped, got, want)
	}
	first, _, _ := New().Translate(t.Context(), ZipkinJSON, []byte(message), 1<<20)
	for range 20 {
		if again, _, _ := New().Translate(t.Context(), ZipkinJSON, []byte(message), 1<<20); !bytes.Equal(first, again) {
			t.Fatal("the same message gives different bytes")
		}
	}
}

func TestJaegerKeepsTags(t *testing.T) {
	batch := jaegerThriftBatch(2)
	for i, key := range []string{"http.status_code", "http.response.status_code"} {
		batch.Spans[i].Tags = []*jaegerthrift.Tag{{Key: key, VType: jaegerthrift.TagType_LONG, VLong: new(int64(503))}}
	}
	want := `map[host:shop service.name:shop] map[http.status_code:503] Error false
map[host:shop service.name:shop] map[http.response.status_code:503] Unset false
`
	if got, _ := describe(t, JaegerThrift, encodeThrift(t, binaryTo, batch.Write)); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
