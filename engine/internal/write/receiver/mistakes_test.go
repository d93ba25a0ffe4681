package receiver

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/emptypb"
)

// sharedLog is a log that a test reads while servers write it.
type sharedLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *sharedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

// take returns the lines since its last call.
func (l *sharedLog) take() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.text.Reset()
	return l.text.String()
}

// request returns a sender that reports the body of the response, or the error.
func request(method, url, body string, header ...string) func(*testing.T) string {
	return func(t *testing.T) string {
		req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Content-Type", typeProtobuf)
		for i := 0; i < len(header); i += 2 {
			req.Header.Set(header[i], header[i+1])
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err.Error()
		}
		defer resp.Body.Close()
		text, _ := io.ReadAll(resp.Body)
		return string(text)
	}
}

// call returns a sender that reports the error of a gRPC call.
func call(addr, method string) func(*testing.T) string {
	return func(t *testing.T) string {
		conn, err := grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		return fmt.Sprint(conn.Invoke(t.Context(), method, sampleExport(), new(emptypb.Empty)))
	}
}

func TestMistakesAreExplainedAndLoggedOnce(t *testing.T) {
	withCertificate := httptest.NewTLSServer(nil)
	withCertificate.Close()
	const anyPort = "127.0.0.1:0"
	log := &sharedLog{}
	r, err := Open(Config{MaxMessage: 1000, Endpoints: []Endpoint{
		{Protocol: OTLPGRPC, Address: anyPort},
		{Protocol: OTLPHTTP, Address: anyPort, CORS: CORS{AllowedOrigins: []string{"https://shop.test"}}},
		{Protocol: Zipkin, Address: anyPort, HTTP: HTTPOptions{MaxBody: 10}},
		{Protocol: JaegerGRPC, Address: anyPort, TLS: &tls.Config{Certificates: withCertificate.TLS.Certificates}},
	}}, new(sinkStub).push, slog.New(slog.NewTextHandler(log, nil)), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = r.Run(ctx) })
	defer running.Wait()
	defer cancel()

	at := func(protocol string) string { return r.Addr(protocol).String() }
	post := func(protocol, path, body string) func(*testing.T) string {
		return request("POST", "http://"+at(protocol)+path, body)
	}
	preflight := func(protocol, origin string) func(*testing.T) string {
		return request("OPTIONS", "http://"+at(protocol)+"/v1/traces", "", "Origin", origin,
			"Access-Control-Request-Method", "POST", "Access-Control-Request-Headers", "x-scope-orgid")
	}
	const export = "/" + traceService + "/Export"
	for _, c := range []struct {
		send    func(*testing.T) string
		want    string
		onlyLog bool
	}{
		{send: call(at(OTLPHTTP), export), want: "OTLP/gRPC is received at " + at(OTLPGRPC)},
		{send: post(OTLPGRPC, "/v1/traces", "x"), want: "OTLP/HTTP is received at " + at(OTLPHTTP)},
		{send: post(OTLPHTTP, "/", "x"), want: "send spans to /v1/traces"},
		{send: post(OTLPHTTP, "/v1/metrics", "x"), want: "OTEL_METRICS_EXPORTER=none"},
		{send: call(at(OTLPGRPC), "/opentelemetry.proto.collector.logs.v1.LogsService/Export"), want: "not logs"},
		{send: post(OTLPHTTP, "/api/v2/spans", "x"), want: "Zipkin is received at " + at(Zipkin)},
		{send: post(OTLPHTTP, "/api/traces", "x"), want: "jaeger.protocols.thrift_http.endpoint is not set"},
		{send: post(Zipkin, "/v1/traces", "x"), want: "OTLP/HTTP is received at " + at(OTLPHTTP)},
		{send: call(at(OTLPGRPC), "/tempopb.StreamingQuerier/Search"), want: "server.http_listen_port"},
		{send: call(at(JaegerGRPC), export), want: "this port requires TLS"},
		{send: request("POST", "https://"+at(OTLPHTTP), "x"), want: "the sender speaks TLS", onlyLog: true},
		{send: preflight(Zipkin, "https://shop.test"), want: "zipkin.cors.allowed_origins, which is []"},
		{send: preflight(OTLPHTTP, "https://other.test"), want: "http.cors.allowed_origins, which is ["},
		{send: preflight(OTLPHTTP, "https://shop.test"), want: "http.cors.allowed_headers, which is []"},
		{send: post(OTLPHTTP, "/v1/traces", strings.Repeat("x", 1001)), want: "max_message_bytes is 1000"},
		{send: post(Zipkin, "/api/v2/spans", strings.Repeat("x", 11)), want: "zipkin.max_request_body_size is 10"},
	} {
		for range 2 {
			if got := c.send(t); !c.onlyLog && !strings.Contains(got, c.want) {
				t.Errorf("got the response %q, want %q", got, c.want)
			}
		}
		if got := log.take(); strings.Count(got, c.want) != 1 {
			t.Errorf("got the log %q, want one line with %q", got, c.want)
		}
	}
}
