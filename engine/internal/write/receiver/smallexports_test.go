package receiver

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/spans/auth"
)

// Each export of a connection has its own token, tenant, encoding and result.
func TestSmallExportsOfOneConnection(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens.yaml")
	const text = "- {token: sender-of-team-a-0000, tenants: [a], access: [write]}\n" +
		"- {token: sender-of-team-b-0000, tenants: [b], access: [write]}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	tokens, err := auth.Open(auth.Config{File: file, MultiTenant: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	sink := &sinkStub{answer: Outcome{Accepted: 1}}
	r := startReceiver(t, Config{MultiTenant: true, Tokens: tokens}, sink.push)
	client := http.Client{Transport: &http.Transport{MaxConnsPerHost: 1}}
	defer client.CloseIdleConnections()
	for i := range 200 {
		c := []struct {
			token, encoding, tenant string
			status                  int
		}{
			{"a", "identity", "a", http.StatusOK}, {"b", "gzip", "b", http.StatusOK},
			{"c", "gzip", "", http.StatusUnauthorized}, {"a", "unknown", "", http.StatusBadRequest},
		}[i/3%4]
		export := sampleExport()
		export.ResourceSpans[0].SchemaUrl = fmt.Sprint(i * i)
		body, _ := proto.Marshal(export)
		if c.encoding == "gzip" {
			body = compressed(t, c.encoding, body)
		}
		url := fmt.Sprintf("http://%s/v1/traces", r.Addr(OTLPHTTP))
		req, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(body))
		req.Header.Set("Content-Type", typeProtobuf)
		req.Header.Set("Content-Encoding", c.encoding)
		req.Header.Set("Authorization", "Bearer sender-of-team-"+c.token+"-0000")
		response, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		reason, _ := io.ReadAll(response.Body)
		sink.mu.Lock()
		tenant, isStored := sink.tenant, len(sink.got) == 1 && proto.Equal(sink.got[0], export)
		sink.tenant, sink.got = "", nil
		sink.mu.Unlock()
		if response.StatusCode != c.status || tenant != c.tenant || isStored != (c.tenant != "") {
			t.Fatalf("export %d: got status %d %q, tenant %q, stored: %v; want %+v",
				i, response.StatusCode, reason, tenant, isStored, c)
		}
	}
}
