package security

import (
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var quiet = slog.New(slog.DiscardHandler)

// connect performs a TLS handshake and an exchange, and returns the error of either side.
func connect(t *testing.T, client, server *tls.Config) error {
	t.Helper()
	l, err := tls.Listen("tcp", "127.0.0.1:0", server)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	served := make(chan error, 1)
	go func() {
		conn, err := l.Accept()
		if err == nil {
			_, err = io.CopyN(conn, conn, 1)
			conn.Close()
		}
		served <- err
	}()
	conn, err := tls.Dial("tcp", l.Addr().String(), client)
	if err == nil {
		_, err = conn.Write([]byte{1})
		conn.CloseWrite() //nolint:errcheck // the server reports it
		_, _ = io.Copy(io.Discard, conn)
		conn.Close()
	}
	return errors.Join(err, <-served)
}

func open(t *testing.T, cfg Config) *Source {
	t.Helper()
	s, err := Open(cfg, quiet)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func certificates(t *testing.T, dir string) Config {
	t.Helper()
	cfg, err := WriteCertificates(dir, []string{"10.0.0.1", "tempod-0"})
	if err != nil {
		t.Fatal(err)
	}
	return cfg
}

func TestNodesAuthenticateEachOther(t *testing.T) {
	cfg := certificates(t, t.TempDir())
	node, stranger := open(t, cfg), open(t, certificates(t, t.TempDir()))
	if err := connect(t, node.Nodes(), node.Nodes()); err != nil {
		t.Errorf("two nodes: %v", err)
	}
	if err := connect(t, stranger.Nodes(), node.Nodes()); err == nil {
		t.Error("a node of another authority was accepted")
	}
	anonymous := node.Nodes().Clone()
	anonymous.Certificates, anonymous.ClientSessionCache = nil, nil
	if err := connect(t, anonymous, node.Nodes()); err == nil {
		t.Error("a node without certificate was accepted")
	}
	if err := connect(t, anonymous, node.Clients()); err != nil {
		t.Errorf("a client without certificate: %v", err)
	}
	cfg.ClientAuth = true
	if err := connect(t, anonymous, open(t, cfg).Clients()); err == nil {
		t.Error("a client without certificate was accepted although one is required")
	}
}

func TestSenderIsNoNode(t *testing.T) {
	cfg := certificates(t, t.TempDir())
	node := open(t, cfg)
	cfg.ServerName = "another-name"
	if err := connect(t, node.Nodes(), open(t, cfg).Nodes()); err == nil {
		t.Error("a certificate without the name of nodes was accepted")
	}
}

func TestSecretAuthenticatesNodes(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) Config {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return Config{SecretPath: path}
	}
	a, b := open(t, write("a", "a secret of the cluster\n")), open(t, write("b", "a secret of the cluster"))
	other := open(t, write("c", "a secret of another one"))
	if err := connect(t, a.Nodes(), b.Nodes()); err != nil {
		t.Errorf("same secret: %v", err)
	}
	if err := connect(t, other.Nodes(), a.Nodes()); err == nil {
		t.Error("another secret was accepted")
	}
	if a.Clients() != nil || a.Servers() != nil {
		t.Error("the secret applies to other clients or servers")
	}
	if _, err := Open(write("short", "short"), quiet); err == nil || !strings.Contains(err.Error(), "minimum") {
		t.Errorf("short secret: %v", err)
	}
}

func TestAReplacedSecretWorksUntilAllNodesHaveTheNewOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const oldSecret = "the secret that was there first"
		const newSecret = "the secret that replaces it"
		write := func(path, secret string) {
			if err := os.WriteFile(path, []byte(secret), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		nodeWith := func(secret string) *Source {
			path := filepath.Join(t.TempDir(), "secret")
			write(path, secret)
			return open(t, Config{SecretPath: path})
		}
		expect := func(what string, a, b *Source, want bool) {
			t.Helper()
			for _, err := range []error{connect(t, a.Nodes(), b.Nodes()), connect(t, b.Nodes(), a.Nodes())} {
				if (err == nil) != want {
					t.Errorf("%s: got %v, want a connection: %t", what, err, want)
				}
			}
		}
		rotating := nodeWith(oldSecret)
		idle := nodeWith(oldSecret)
		late := nodeWith(oldSecret)
		restarted := nodeWith(newSecret)
		write(rotating.cfg.SecretPath, newSecret)
		write(idle.cfg.SecretPath, newSecret)
		time.Sleep(checkInterval)
		expect("a node whose file is late", rotating, late, true)
		expect("a node that has restarted", rotating, restarted, true)
		expect("a stranger", rotating, nodeWith("a secret of another cluster"), false)
		time.Sleep(secretOverlap)
		expect("the old secret after the overlap", rotating, late, false)
		expect("the old secret at a node that was idle", idle, late, false)
		expect("the new secret after the overlap", rotating, idle, true)
	})
}

// TestReload replaces the certificates of a running process, first with damaged files, which it must ignore.
func TestReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(30 * 365 * 24 * time.Hour) // synctest starts in the year 2000
		dir := t.TempDir()
		s := open(t, certificates(t, dir))
		first := s.Nodes()
		good, err := os.ReadFile(filepath.Join(dir, "node.pem"))
		if err != nil {
			t.Fatal(err)
		}
		replace := func(b []byte) {
			if err := os.WriteFile(filepath.Join(dir, "node.pem"), b, 0o600); err != nil {
				t.Fatal(err)
			}
			time.Sleep(checkInterval)
		}
		replace([]byte("damaged"))
		if s.Nodes() != first {
			t.Error("a damaged certificate is in use")
		}
		replace(good)
		certificates(t, dir)
		time.Sleep(checkInterval)
		if s.Nodes() == first {
			t.Error("the new certificate is not in use")
		}
	})
}

// TestListenerHasItsOwnCertificates overrides the certificates of the process for one listener.
func TestListenerHasItsOwnCertificates(t *testing.T) {
	all, own := certificates(t, t.TempDir()), certificates(t, t.TempDir())
	l := &ListenerConfig{CertFile: own.CertPath, KeyFile: own.KeyPath, ClientCAFile: own.CAPath}
	client := open(t, own).Nodes()
	anonymous := client.Clone()
	anonymous.Certificates, anonymous.ClientSessionCache = nil, nil
	if err := connect(t, client, open(t, l.Over(all)).Clients()); err != nil {
		t.Errorf("a client of the listener's authority: %v", err)
	}
	if err := connect(t, anonymous, open(t, l.Over(all)).Clients()); err == nil {
		t.Error("a client without certificate was accepted, although there is a client_ca_file")
	}
	l.ClientAuth = "NoClientCert"
	if err := connect(t, anonymous, open(t, l.Over(all)).Nodes()); err != nil {
		t.Errorf("a client without certificate: %v", err)
	}
	for _, l := range []ListenerConfig{{CertFile: "x"}, {ClientCAFile: "x"}, {CertFile: "x", KeyFile: "y", ClientAuth: "Require"}, {CertFile: "x", KeyFile: "y", ClientAuth: "RequireClientCert"}} {
		if l.Validate() == nil {
			t.Errorf("%+v is valid", l)
		}
	}
	if (*ListenerConfig)(nil).Over(all) != all {
		t.Error("a listener without settings does not use those of the process")
	}
}

func TestValidate(t *testing.T) {
	for _, cfg := range []Config{{CertPath: "x"}, {ClientAuth: true}, {CertPath: "x", KeyPath: "y", SecretPath: "z"}, {MinVersion: "1.4"}, {CipherSuites: "x"}} {
		if cfg.Validate() == nil {
			t.Errorf("%+v is valid", cfg)
		}
	}
	if err := (Config{CertPath: "x", KeyPath: "y", CAPath: "z", MinVersion: "VersionTLS13"}).Validate(); err != nil {
		t.Error(err)
	}
}
