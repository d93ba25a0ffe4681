package enginetest

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// rotations counts the replacements of the certificates.
const rotations = 3

// TestCertificatesRotateUnderLoad replaces the certificates of a cluster with mutual TLS while senders write over new
// connections. No write may fail.
func TestCertificatesRotateUnderLoad(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	certs := filepath.Join(c.dir, "certs")
	cfg, err := security.WriteCertificates(certs, nil)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(c.config)
	if err != nil {
		t.Fatal(err)
	}
	text = fmt.Appendf(text, "tls: {cert_path: %q, key_path: %q, ca_path: %q, server_name: %s}\n", cfg.CertPath, cfg.KeyPath, cfg.CAPath, cfg.ServerName)
	if err := os.WriteFile(c.config, text, 0o600); err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	if ca, err := os.ReadFile(cfg.CAPath); err != nil || !roots.AppendCertsFromPEM(ca) {
		t.Fatal("no authority", err)
	}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}, Timeout: patience}
	for _, zone := range []string{"a", "b", "c"} {
		c.add("all", "node-"+zone, zone)
	}
	for _, n := range c.nodes {
		until(t, n.name+" writes", func() error {
			return errorOf(client.Get("https://" + n.addr("http") + "/ready"))
		})
	}
	until(t, "the first write", func() error { return write(client, c.nodes[0]) })

	var senders sync.WaitGroup
	var stop atomic.Bool
	var written atomic.Int64
	for _, n := range c.nodes {
		senders.Go(func() {
			for !stop.Load() {
				if err := write(client, n); err != nil {
					t.Errorf("write to %s: %v", n.name, err)
					return
				}
				written.Add(1)
			}
		})
	}
	defer senders.Wait()
	defer stop.Store(true)
	for range rotations {
		if _, err := security.WriteCertificates(certs, nil); err != nil {
			t.Fatal(err)
		}
		want, err := tls.LoadX509KeyPair(cfg.CertPath, cfg.KeyPath)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range c.nodes {
			until(t, n.name+" uses the new certificate", func() error {
				if got, err := serial(n.addr("http"), roots); err != nil || got.Cmp(want.Leaf.SerialNumber) != 0 {
					return fmt.Errorf("certificate %v, want %v: %w", got, want.Leaf.SerialNumber, err)
				}
				return nil
			})
		}
	}
	before := written.Load()
	until(t, "writes with the last certificate", func() error {
		if n := written.Load(); n < before+10 && !t.Failed() {
			return fmt.Errorf("%d writes", n-before)
		}
		return nil
	})
	t.Logf("%d writes during %d rotations", written.Load(), rotations)
}

// write sends one span over a new connection.
func write(client *http.Client, n *node) error {
	return writeTo(client, "https://"+n.addr("otlp-http"))
}

func writeTo(client *http.Client, receiver string) error {
	span := `{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"0102030405060708090a0b0c0d0e0f10","spanId":"0102030405060708","name":"x"}]}]}]}`
	req, err := http.NewRequest(http.MethodPost, receiver+"/v1/traces", strings.NewReader(span))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("X-Scope-OrgID", byRing)
	return errorOf(client.Do(req))
}

// errorOf returns an error unless the response has status 200.
func errorOf(resp *http.Response, err error) error {
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("status %d: %s", resp.StatusCode, text)
	}
	return err
}

// serial returns the serial number of the certificate that a server uses.
func serial(addr string, roots *x509.CertPool) (*big.Int, error) {
	conn, err := tls.Dial("tcp", addr, &tls.Config{RootCAs: roots})
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.ConnectionState().PeerCertificates[0].SerialNumber, nil
}

// Kubernetes brings a changed Secret to each pod at its own time, and a new pod has it at once.
func TestTheClusterSecretRotatesNodeByNode(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	shared, err := os.ReadFile(c.config)
	must(t, err)
	giveSecret := func(name, secret string) {
		must(t, os.WriteFile(filepath.Join(c.dir, name+".secret"), []byte(secret), 0o600))
	}
	for _, zone := range []string{"a", "b", "c"} {
		name := "node-" + zone
		giveSecret(name, "the secret that was there first")
		c.config = filepath.Join(c.dir, name+".yaml")
		text := fmt.Sprintf("%stls: {cluster_secret_file: %q}\n", shared, filepath.Join(c.dir, name+".secret"))
		must(t, os.WriteFile(c.config, []byte(text), 0o600))
		c.add("all", name, zone)
	}
	for _, n := range c.nodes {
		n.ready()
	}
	rotate := func(n *node) {
		giveSecret(n.name, "the secret that replaces it")
		until(t, n.name+" has read the new secret", func() error {
			if !strings.Contains(n.logText(), "reloaded certificates") {
				return errors.New("its log does not say so")
			}
			return nil
		})
	}
	restart := func(n *node) { // it needs new connections to both other nodes
		n.stop()
		c.launch(n)
		n.ready()
		for _, entrance := range c.nodes {
			until(t, entrance.name+" knows all nodes", func() error { return ringComplete(entrance, "/ingester/ring", 3) })
			must(t, writeTo(http.DefaultClient, "http://"+entrance.addr("otlp-http")))
		}
	}
	rotate(c.nodes[0])
	rotate(c.nodes[1])
	restart(c.nodes[2]) // with the old secret
	rotate(c.nodes[2])
	restart(c.nodes[0]) // with only the new secret
}
