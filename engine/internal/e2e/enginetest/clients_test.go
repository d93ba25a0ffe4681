package enginetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const everyReceiver = `
distributor:
  receivers:
    otlp: {protocols: {http: {cors: {allowed_origins: ["http://shop.test:*"], allowed_headers: ["*"]}}}}
    jaeger:
      protocols: {grpc: {endpoint: "127.0.0.1:0"}, thrift_http: {endpoint: "127.0.0.1:0"}, thrift_compact: {endpoint: "127.0.0.1:0"}, thrift_binary: {endpoint: "127.0.0.1:0"}}
    zipkin: {endpoint: "127.0.0.1:0"}
`

// TestClientsOfOtherProtocols sends with the real clients of OTLP, Jaeger and Zipkin in Go, JavaScript and Python.
// RINGCTL_TEST_CLIENTS is the folder in which .ci/run installs them.
func TestClientsOfOtherProtocols(t *testing.T) {
	t.Parallel()
	dir := os.Getenv("RINGCTL_TEST_CLIENTS")
	if dir == "" {
		t.Skip("RINGCTL_TEST_CLIENTS is not set")
	}
	sources, err := filepath.Abs("../../../../interop/clients")
	if err != nil {
		t.Fatal(err)
	}
	n := single(t, t.TempDir(), calm+everyReceiver)
	n.launch()
	n.ready()
	var args []string
	for _, protocol := range []string{"otlp-grpc", "otlp-http", "jaeger-grpc", "jaeger-http", "jaeger-compact", "jaeger-binary", "zipkin"} {
		args = append(args, protocol+"="+n.addr(protocol))
	}
	for name, c := range map[string]struct {
		command []string
		clients string
	}{
		"Go": {[]string{filepath.Join(dir, "clients")}, `go-otel-jaeger-http go-otel-jaeger-udp go-otel-zipkin go-jaeger-client-udp go-jaeger-client-http
			go-zipkin-json go-zipkin-protobuf go-jaeger-grpc`},
		"browser": {[]string{"node", filepath.Join(sources, "browser.mjs")}, "browser-shop.test"},
		"JavaScript": {[]string{"node", filepath.Join(sources, "clients.mjs")}, `js-otel-json js-otel-protobuf js-otel-grpc js-otel-zipkin
			js-jaeger-client-udp js-jaeger-client-http js-zipkin-v1 js-zipkin-v2`},
		"Python": {[]string{filepath.Join(dir, "venv/bin/python"), filepath.Join(sources, "clients.py")}, "python-otel-grpc python-otel-http python-zipkin-json"},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), c.command[0], append(c.command[1:], args...)...)
			cmd.Dir = dir
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			for client := range strings.FieldsSeq(c.clients) {
				until(t, client, func() error { // packets have no acknowledgement
					found, err := api{base: n.http}.search(fmt.Sprintf(`{ resource.service.name = %q && span.client = %q && name =~ "(?i)get /" }`, client, client))
					if err == nil && len(found.Traces) != 1 {
						err = fmt.Errorf("%d traces found, want 1\n%s", len(found.Traces), n.logText())
					}
					return err
				})
			}
		})
	}
}
