package traceclient

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestAnImportWithACutIsPartial(t *testing.T) {
	const warning = `attribute "statement" was truncated`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		partial := protowire.AppendString(protowire.AppendTag(nil, 2, protowire.BytesType), warning)
		w.Header().Set("Content-Type", typeOTLP)
		_, _ = w.Write(protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), partial))
	}))
	defer server.Close()
	im := &Importer{Client: New(Config{URLs: []string{server.URL}})}
	defer im.Client.Close()
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}})
	err := errors.Join(im.Add(t.Context(), b.Append(nil), 0), im.Flush(t.Context()))
	if got := im.Done; err != nil || got.Spans != 1 || !got.Partial || !strings.Contains(got.Missing[0], warning) {
		t.Errorf("got %+v and %v, want one span in a partial import that names the cut", got, err)
	}
}
