package assembly

import (
	"log/slog"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestLogReceivedSpans(t *testing.T) {
	field := func(number protowire.Number, message []byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), message)
	}
	s := trace.Span{TraceID: trace.ID{15: 7}, SpanID: trace.SpanID{7: 1}, Name: []byte("pay"), Start: 1e9, End: 3e9,
		Attrs: []trace.Attr{{Key: []byte("http.code"), Value: trace.IntValue(503)}}}
	spans := field(2, trace.AppendSpan(nil, &s))
	s.StatusCode = trace.StatusError
	spans = append(spans, field(2, trace.AppendSpan(nil, &s))...)
	resource := trace.AppendAttr(nil, 1, &trace.Attr{Key: []byte("zone"), Value: trace.StringValue([]byte("a"))})
	otlp := field(1, append(field(1, resource), field(2, spans)...))

	const ids = "tenant=team spanid=0000000000000001 traceid=00000000000000000000000000000007"
	for _, tt := range []struct {
		cfg   config.LogSpansConfig
		lines int
		end   string
	}{
		{config.LogSpansConfig{}, 2, ids},
		{config.LogSpansConfig{OnlyErrors: true, AllAttributes: true}, 1, ids + " span_zone=a span_http_code=503 " +
			"span_name=pay span_duration_seconds=2 span_kind=SPAN_KIND_UNSPECIFIED span_status=STATUS_CODE_ERROR"},
	} {
		var out strings.Builder
		logReceived(slog.New(slog.NewTextHandler(&out, nil)), tt.cfg, "team", otlp)
		if got := out.String(); strings.Count(got, "\n") != tt.lines || !strings.HasSuffix(got, tt.end+"\n") {
			t.Errorf("%+v: got\n%swant %d lines that end in %s", tt.cfg, got, tt.lines, tt.end)
		}
	}
}
