package engine_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/engine"
)

// freePorts lets the system choose every port. Without it, tempod uses 3200, 4317, 4318, 7946 and 9095.
const freePorts = `
server: {http_listen_address: 127.0.0.1, http_listen_port: 0, grpc_listen_port: 0, admin_listen_address: "127.0.0.1:0"}
memberlist: {bind_port: 0}
distributor: {receivers: {otlp: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, http: {endpoint: "127.0.0.1:0"}}}}}
`

// This program embeds tempod, sends it a span, finds the trace, and reads the ring with package client.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "tempod")
	check(err)
	defer func() { check(os.RemoveAll(dir)) }()

	cfg := engine.Default(engine.TargetAll, dir)
	cfg.Instance.ID = "embedded"
	check(engine.ParseConfig(&cfg, []byte(freePorts)))
	tempod, err := engine.Start(ctx, cfg, slog.New(slog.DiscardHandler))
	check(err)
	defer func() { check(tempod.Stop()) }()

	const id = "0102030405060708090a0b0c0d0e0f10"
	export := fmt.Sprintf(`{"resourceSpans": [{"scopeSpans": [{"spans": [{"traceId": %q, "spanId": "0102030405060708",
		"name": "checkout", "startTimeUnixNano": "%[2]d", "endTimeUnixNano": "%[2]d"}]}]}]}`, id, time.Now().UnixNano())
	fmt.Println("export:", call(ctx, http.MethodPost, tempod.Addr("otlp-http")+"/v1/traces", export))
	fmt.Println("lookup:", call(ctx, http.MethodGet, tempod.Addr("http")+"/api/traces/"+id, ""))

	c, err := client.New(client.Config{Seeds: []string{tempod.Addr("gossip")}, Label: "tempod"})
	check(err)
	snapshot, err := c.Snapshot(ctx)
	check(err)
	ring, _ := snapshot.Ring("ingester")
	fmt.Println("ingester:", ring.Instances[0].ID)
	// Output:
	// export: 200 OK
	// lookup: 200 OK
	// ingester: embedded
}

func call(ctx context.Context, method, url, body string) (status string) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+url, strings.NewReader(body))
	check(err)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	check(err)
	check(response.Body.Close())
	return response.Status
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
