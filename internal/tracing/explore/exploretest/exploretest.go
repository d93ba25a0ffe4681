// Package exploretest runs tempod for a test, and generates traffic with a cause to find.
package exploretest

import (
	"bufio"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

const config = `multitenancy_enabled: true
server:
  {http_listen_address: 127.0.0.1, http_listen_port: 0, grpc_listen_address: 127.0.0.1, grpc_listen_port: 0,
   admin_listen_address: ""}
memberlist: {bind_addr: [127.0.0.1], bind_port: 0}
distributor: {receivers: {otlp: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, http: {endpoint: "127.0.0.1:0"}}}}}
`

// Server has the base URLs of a server with tenants.
type Server struct {
	API, OTLP string
	// GRPC is the address of OTLP over gRPC.
	GRPC string
	PID  int
}

// Start runs tempod until the test ends. settings are further lines of its configuration.
func Start(t testing.TB, settings ...string) Server {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "tempod.yaml")
	if err := os.WriteFile(file, []byte(config+strings.Join(settings, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(testbin.EvenIfShort(t, "tempod"), "--config.file="+file, "--data.dir="+filepath.Join(dir, "data"),
		"--stop-on-stdin-eof")
	var log strings.Builder
	cmd.Stderr = &log
	stdin, inErr := cmd.StdinPipe()
	stdout, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(stdin.Close(), cmd.Wait()); err != nil {
			t.Errorf("tempod failed: %v\n%s", err, &log)
		}
	})
	ready, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatalf("got %q and the error %v, want the ready line", ready, err)
	}
	urls := map[string]string{}
	for field := range strings.FieldsSeq(ready) {
		name, address, _ := strings.Cut(field, "=")
		urls[name] = "http://" + address
	}
	s := Server{API: urls["http"], OTLP: urls["otlp-http"], GRPC: strings.TrimPrefix(urls["otlp-grpc"], "http://")}
	s.PID = cmd.Process.Pid
	api := s.Client(t, "")
	await.Until(t, "tempod is ready", func() error {
		_, err := api.Do(t.Context(), traceclient.Request{Path: "/ready"})
		return err
	})
	return s
}

// Client returns a client of the query API.
func (s Server) Client(t testing.TB, tenant string) *traceclient.Client {
	c := traceclient.New(traceclient.Config{URLs: []string{s.API}, Tenant: tenant})
	t.Cleanup(c.Close)
	return c
}

// Push sends an encoded TracesData message.
func (s Server) Push(t testing.TB, tenant string, otlp []byte) {
	t.Helper()
	c := traceclient.New(traceclient.Config{URLs: []string{s.OTLP}, Tenant: tenant})
	defer c.Close()
	r := traceclient.Request{Method: http.MethodPost, Path: "/v1/traces", Body: otlp}
	r.ContentType = "application/x-protobuf"
	if _, err := c.Do(t.Context(), r); err != nil {
		t.Fatal(err)
	}
}
