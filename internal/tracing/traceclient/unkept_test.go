package traceclient

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestAnImportNamesWhatIsNotKept(t *testing.T) {
	now, im := time.Unix(1_800_000_000, 0), new(Importer)
	for id, age := range map[trace.ID]time.Duration{{1}: 0, {2}: 2 * time.Hour, {3}: 2 * time.Hour} {
		at := uint64(now.Add(-age).UnixNano())
		spans := []*tracepb.Span{{TraceId: id[:], SpanId: id[:8], StartTimeUnixNano: at, EndTimeUnixNano: at}}
		otlp, err := proto.Marshal(&tracepb.TracesData{
			ResourceSpans: []*tracepb.ResourceSpans{{ScopeSpans: []*tracepb.ScopeSpans{{Spans: spans}}}}})
		if err := errors.Join(err, im.Add(t.Context(), otlp, 0), im.Flush(t.Context())); err != nil {
			t.Fatal(err)
		}
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"deleted_trace_ids": [%q, %q], "retention_seconds": 3600}`, trace.ID{3}, trace.ID{4})
	}))
	defer server.Close()
	api := New(Config{URLs: []string{server.URL}})
	defer api.Close()
	err := im.CheckKept(t.Context(), api)
	if got := im.Done.Missing; err != nil || len(got) != 1 || !strings.Contains(got[0], "trace 03") {
		t.Errorf("got %q and %v, want only the deletion of trace 03", got, err)
	}
}
