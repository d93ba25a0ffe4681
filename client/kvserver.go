package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/kv"
	"github.com/ringctl/ringctl/engine/kv/consulkv"
	"github.com/ringctl/ringctl/engine/kv/etcdkv"
)

// kvServer is an etcd or Consul. Credentials come from the variables that their own command lines read.
type kvServer struct {
	kind   string   // "etcd" or "consul"
	addrs  []string // host:port
	secure bool
	tls    *tls.Config // used if secure; nil is the default
	// anonymous withholds the credentials from a server that the user has not named.
	anonymous bool
}

// newKVServer takes addresses with or without a scheme. Without one, a TLS configuration selects https.
func newKVServer(kind string, addrs []string, conf *tls.Config) kvServer {
	s := kvServer{kind: kind, tls: conf}
	for _, addr := range addrs {
		addr, plain := strings.CutPrefix(addr, "http://")
		addr, secure := strings.CutPrefix(addr, "https://")
		s.addrs, s.secure = append(s.addrs, strings.TrimSuffix(addr, "/")), s.secure || secure || conf != nil && !plain
	}
	return s
}

func (s kvServer) String() string { return s.kind + "://" + strings.Join(s.addrs, ",") }

func (s kvServer) getenv(name string) string {
	if s.anonymous {
		return ""
	}
	return os.Getenv(name)
}

func (s kvServer) urls() []string {
	urls := make([]string, len(s.addrs))
	for i, addr := range s.addrs {
		if urls[i] = "http://" + addr; s.secure {
			urls[i] = "https://" + addr
		}
	}
	return urls
}

// session is a connection to a server.
type session interface {
	kv.Store
	Close() error
}

// use connects for the duration of f.
func (s kvServer) use(ctx context.Context, f func(kv.Store) error) error {
	open := s.openEtcd
	if s.kind == "consul" {
		open = s.openConsul
	}
	timeout := defaultTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = max(time.Until(deadline), time.Millisecond)
	}
	store, err := open(timeout)
	if err != nil {
		return err
	}
	defer store.Close() //nolint:errcheck // f has the result
	return f(store)
}

// update replaces a value by compare-and-swap. f returns nil for no change.
func (s kvServer) update(ctx context.Context, key string, f func([]byte) ([]byte, error)) error {
	return s.use(ctx, func(store kv.Store) error {
		if _, err := store.Get(ctx, key); err != nil { // a compare-and-swap would retry it until the timeout
			return err
		}
		return store.CAS(ctx, key, func(in []byte) ([]byte, bool, error) {
			out, err := f(in)
			return out, false, err
		})
	})
}

func (s kvServer) openConsul(timeout time.Duration) (session, error) {
	cfg := consulkv.DefaultConfig()
	cfg.Host, cfg.ConsistentReads, cfg.TLS, cfg.HTTPClientTimeout = s.urls()[0], true, s.tls, timeout
	if cfg.ACLToken = s.getenv("CONSUL_HTTP_TOKEN"); s.anonymous {
		cfg.ACLToken = "anonymous" // without a token, Consul's client reads the variables itself
	}
	if file := s.getenv("CONSUL_HTTP_TOKEN_FILE"); file != "" {
		token, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("CONSUL_HTTP_TOKEN_FILE: %w", err)
		}
		cfg.ACLToken = strings.TrimSpace(string(token))
	}
	return consulkv.Open(cfg, slog.New(slog.DiscardHandler))
}

func (s kvServer) openEtcd(timeout time.Duration) (session, error) {
	cfg := etcdkv.DefaultConfig()
	cfg.Endpoints, cfg.DialTimeout = s.urls(), timeout
	cfg.CAPath, cfg.CertPath, cfg.KeyPath = s.getenv("ETCDCTL_CACERT"), s.getenv("ETCDCTL_CERT"), s.getenv("ETCDCTL_KEY")
	if s.secure {
		cfg.TLS, cfg.TLSEnabled = s.tls, s.tls == nil || cfg.CAPath != "" || cfg.CertPath != ""
	}
	cfg.Username, cfg.Password, _ = strings.Cut(s.getenv("ETCDCTL_USER"), ":")
	cfg.Password = cmp.Or(s.getenv("ETCDCTL_PASSWORD"), cfg.Password)
	return etcdkv.Open(cfg, slog.New(slog.DiscardHandler))
}
