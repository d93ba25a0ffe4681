package security

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/support/textfile"
)

// checkInterval is the interval between checks for changed files. They happen when a connection is opened.
const checkInterval = 5 * time.Second

// secretOverlap is the time for which a process goes on accepting the cluster secret that its file had before.
// Kubernetes takes up to two minutes to update the file in all pods.
const secretOverlap = 5 * time.Minute

// maxSessions is the number of nodes whose TLS sessions are kept.
const maxSessions = 4096

// Source provides TLS configurations with current certificates. A nil Source provides none. It is safe for concurrent
// use.
type Source struct {
	cfg Config
	log *slog.Logger

	mu      sync.Mutex
	checked time.Time
	files   [][]byte // content of the loaded files
	nodes   *tls.Config
	clients *tls.Config
	calls   callConfigs
	former  formerSecret
}

// formerSecret is a cluster secret that has been replaced. The zero value is none.
type formerSecret struct {
	text  string
	until time.Time
}

// formerSecretBeside returns the secret that is accepted beside the one that the file has now. The overlap counts from
// the last check, because a process without new connections may notice the change much later.
func (s *Source) formerSecretBeside(secret []byte) formerSecret {
	former := s.former
	if s.files != nil && !bytes.Equal(secret, s.files[secretFile]) {
		former = formerSecret{string(s.files[secretFile]), s.checked.Add(secretOverlap)}
	}
	if time.Now().After(former.until) {
		return formerSecret{}
	}
	return former
}

// secretFile is the index of the cluster secret in [Source].files.
const secretFile = 3

// Open loads the files. The Source is nil if cfg names none.
func Open(cfg Config, log *slog.Logger) (*Source, error) {
	if cfg.CertPath == "" && cfg.CAPath == "" && cfg.SecretPath == "" {
		return nil, nil
	}
	s := &Source{cfg: cfg, log: log, checked: time.Now()}
	if err := s.load(); err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	return s, nil
}

// Nodes returns the configuration for both sides of connections between nodes, or nil for plain connections.
func (s *Source) Nodes() *tls.Config {
	if s == nil {
		return nil
	}
	nodes, _ := s.current()
	return nodes
}

// Clients returns the configuration of listeners for other clients, or nil for plain connections.
func (s *Source) Clients() *tls.Config {
	if s == nil {
		return nil
	}
	if _, clients := s.current(); clients == nil {
		return nil
	}
	return &tls.Config{NextProtos: []string{"h2", "http/1.1"}, GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		_, clients := s.current()
		return clients, nil
	}}
}

// current returns the configurations, after reloading changed files. If that fails, the previous ones remain in use.
func (s *Source) current() (nodes, clients *tls.Config) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); now.Sub(s.checked) >= checkInterval {
		if err := s.load(); err != nil {
			s.log.Error("failed to reload certificates, the previous ones remain in use", "err", err)
		}
		s.checked = now
	}
	return s.nodes, s.clients
}

// load reads the files and replaces the configurations if their content has changed.
func (s *Source) load() error {
	paths := []string{s.cfg.CertPath, s.cfg.KeyPath, s.cfg.CAPath, s.cfg.SecretPath,
		s.cfg.Calls.CertPath, s.cfg.Calls.KeyPath, s.cfg.Calls.CAPath}
	files := make([][]byte, len(paths))
	for i, path := range paths {
		if path == "" {
			continue
		}
		var err error
		if files[i], err = textfile.Read(path); err != nil {
			return err
		}
	}
	former := s.formerSecretBeside(files[secretFile])
	if slices.EqualFunc(files, s.files, bytes.Equal) && former == s.former {
		return nil
	}
	nodes, clients, err := s.build(files[0], files[1], files[2], files[secretFile], former)
	if err != nil {
		return err
	}
	nodes.ClientSessionCache = tls.NewLRUClientSessionCache(maxSessions)
	calls, err := s.cfg.Calls.build(nodes, files[4], files[5], files[6])
	if err != nil {
		return err
	}
	if s.files != nil {
		s.log.Info("reloaded certificates")
	}
	s.files, s.nodes, s.clients, s.calls = files, nodes, clients, calls
	s.former = former
	return nil
}

func (s *Source) build(cert, key, ca, secret []byte, former formerSecret) (nodes, clients *tls.Config, err error) {
	if former.text != "" {
		nodes, err = fromTwoSecrets(secret, []byte(former.text))
		return nodes, nil, err
	}
	if s.cfg.SecretPath != "" {
		nodes, err = FromSecret(secret)
		return nodes, nil, err
	}
	if nodes, err = s.cfg.base(); err != nil {
		return nil, nil, err
	}
	if s.cfg.CertPath != "" {
		pair, err := KeyPair(cert, key)
		if err != nil {
			return nil, nil, fmt.Errorf("certificate %s and key %s: %w", s.cfg.CertPath, s.cfg.KeyPath, err)
		}
		nodes.Certificates = []tls.Certificate{pair}
	}
	if s.cfg.CAPath != "" {
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(ca) {
			return nil, nil, fmt.Errorf("%s contains no certificate", s.cfg.CAPath)
		}
		nodes.RootCAs, nodes.ClientCAs = pool, pool
	}
	if s.cfg.CertPath != "" {
		clients = nodes.Clone()
		if s.cfg.ClientAuth {
			clients.ClientAuth = tls.RequireAndVerifyClientCert
		} else if s.cfg.CAPath != "" {
			clients.ClientAuth = tls.VerifyClientCertIfGiven
		}
	}
	if s.cfg.CAPath != "" && !s.cfg.Anonymous {
		nodes.ClientAuth = tls.RequireAndVerifyClientCert
		nodes.VerifyConnection = verifyNode(s.cfg.ServerName)
	}
	return nodes, clients, nil
}

// verifyNode refuses certificates without the name that all nodes have, such as those of senders. Servers need it,
// because TLS verifies the names of servers only.
func verifyNode(name string) func(tls.ConnectionState) error {
	if name == "" {
		return nil
	}
	return func(c tls.ConnectionState) error {
		if len(c.PeerCertificates) == 0 {
			return errors.New("the node has no certificate")
		}
		return c.PeerCertificates[0].VerifyHostname(name)
	}
}
