package security

import (
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// A server is dialed by its IP address, while the file of authorities is replaced and then damaged.
func TestOutgoingConnectionsFollowTheAuthorities(t *testing.T) {
	former, next := certificates(t, t.TempDir()), certificates(t, t.TempDir())
	pair, err := LoadKeyPair(next.CertPath, next.KeyPath)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}, NextProtos: []string{"h2", "http/1.1"}}
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	server.StartTLS()
	defer server.Close()
	addr := server.Listener.Addr().String()

	file := filepath.Join(t.TempDir(), "ca.pem")
	replace := func(with string) {
		text, err := os.ReadFile(with)
		if err == nil {
			err = os.WriteFile(file, text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	replace(former.CAPath)
	source := open(t, Config{CAPath: file})
	outgoing := source.Servers()
	web, creds := &http.Client{Transport: outgoing.Transport(&http.Transport{})}, outgoing.Credentials().Clone()
	dial := outgoing.Dialer(new(net.Dialer))
	clients := map[string]func(context.Context) error{
		"TCP": func(ctx context.Context) error {
			conn, err := dial(ctx, "tcp", addr)
			if err != nil {
				return err
			}
			return conn.Close()
		},
		"HTTP": func(context.Context) error {
			response, err := web.Get(server.URL)
			if err != nil {
				return err
			}
			defer web.CloseIdleConnections()
			return response.Body.Close()
		},
		"gRPC": func(ctx context.Context) error {
			conn, err := net.Dial("tcp", addr)
			if err != nil {
				return err
			}
			defer conn.Close()
			_, _, err = creds.ClientHandshake(ctx, addr, conn)
			return err
		},
	}
	for _, step := range []struct {
		name, file string
		connects   bool
	}{
		{"another authority", former.CAPath, false}, {"the server's authority", next.CAPath, true},
		{"an empty file", os.DevNull, true}, {"the authority removed", former.CAPath, false},
	} {
		replace(step.file)
		source.checked = time.Time{}
		for protocol, connect := range clients {
			if err := connect(t.Context()); (err == nil) != step.connects {
				t.Errorf("%s with %s: got %v, want a connection: %t", protocol, step.name, err, step.connects)
			}
		}
	}
}

func TestReloadingKeepsAConfigurationUntilItsCertificatesChange(t *testing.T) {
	load := func(c Config) *tls.Config { return open(t, c).Nodes() }
	files := certificates(t, t.TempDir())
	first, same, renewed := load(files), load(files), load(certificates(t, t.TempDir()))
	synctest.Test(t, func(t *testing.T) {
		var next *tls.Config
		var err error
		current := Reloading(first, func() (*tls.Config, error) { return next, err })
		for i, step := range []struct {
			next, want *tls.Config
			err        error
		}{{same, first, nil}, {nil, first, io.EOF}, {renewed, renewed, nil}, {nil, renewed, io.EOF}} {
			next, err = step.next, step.err
			time.Sleep(checkInterval)
			if current() != step.want {
				t.Errorf("step %d: got another configuration", i)
			}
		}
	})
}
