package enginetest

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Grafana sends streaming queries to the HTTP port, other clients to the gRPC port.
func TestStreamingOnBothPorts(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), "")
	n.launch()
	n.ready()
	testStreaming(t, n, http.DefaultClient, "http://", insecure.NewCredentials(), "http", "grpc")
}

// With certificates, streaming queries reach the HTTP port through TLS.
func TestStreamingOverTLS(t *testing.T) {
	t.Parallel()
	c, err := security.WriteCertificates(t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	ca, err := os.ReadFile(c.CAPath)
	if err != nil {
		t.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(ca)
	conf := &tls.Config{RootCAs: trusted, MinVersion: tls.VersionTLS13}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: conf.Clone()}}
	n := single(t, t.TempDir(), fmt.Sprintf("tls: {cert_path: %q, key_path: %q, ca_path: %q, server_name: %q}", c.CertPath, c.KeyPath, c.CAPath, c.ServerName))
	n.launch()
	until(t, "ready", func() error {
		resp, err := client.Get("https://" + n.addr("http") + "/ready")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("status %d", resp.StatusCode)
		}
		return nil
	})
	testStreaming(t, n, client, "https://", credentials.NewTLS(conf), "http")
}

// testStreaming sends a span and searches for it through streams to the ports.
func testStreaming(t *testing.T, n *node, client *http.Client, scheme string, creds credentials.TransportCredentials, ports ...string) {
	t.Helper()
	now := time.Now().UnixNano()
	span := fmt.Sprintf(`{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"%032x","spanId":"%016x","name":"pay","startTimeUnixNano":"%d","endTimeUnixNano":"%d"}]}]}]}`, 7, 8, now, now+1e6)
	resp, err := client.Post(scheme+n.addr("otlp-http")+"/v1/traces", "application/json", strings.NewReader(span))
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	for _, port := range ports {
		cc, err := grpc.NewClient(n.addr(port), grpc.WithTransportCredentials(creds))
		if err != nil {
			t.Fatal(err)
		}
		stream, err := tempopb.NewStreamingQuerierClient(cc).Search(t.Context(), &tempopb.SearchRequest{Query: `{ name = "pay" }`})
		if err != nil {
			t.Fatalf("%s port: %v", port, err)
		}
		found, err := stream.Recv()
		if err != nil || len(found.GetTraces()) != 1 || found.GetTraces()[0].GetTraceID() != "7" {
			t.Errorf("%s port: %v %v", port, found, err)
		}
		if err := cc.Close(); err != nil {
			t.Error(err)
		}
	}
}
