// Package exploretest runs tempod in the process of a test, and generates traffic with a cause to find.
package exploretest

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine"
	"github.com/ringctl/ringctl/internal/await"
	"github.com/ringctl/ringctl/internal/traceclient"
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
}

// Start runs tempod until the test ends. settings are further lines of its configuration.
func Start(t testing.TB, settings ...string) Server {
	t.Helper()
	cfg := engine.Default(engine.TargetAll, t.TempDir())
	if err := engine.ParseConfig(&cfg, []byte(config+strings.Join(settings, "\n"))); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	t.Cleanup(cancel)
	e, err := engine.Open(ctx, cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error)
	go func() { done <- e.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("tempod failed: %v", err)
		}
	})
	urls := map[string]string{}
	for field := range strings.FieldsSeq(e.ReadyLine()) {
		name, address, _ := strings.Cut(field, "=")
		urls[name] = "http://" + address
	}
	s := Server{API: urls["http"], OTLP: urls["otlp-http"], GRPC: strings.TrimPrefix(urls["otlp-grpc"], "http://")}
	api := s.Client(t, "")
	await.Until(t, "tempod is ready", func() error {
		_, err := api.Do(ctx, traceclient.Request{Path: "/ready"})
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
