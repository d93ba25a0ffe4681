package transport

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/consulkv"
	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
	"github.com/ringctl/ringctl/internal/support/loopback"
	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// KVServer is an etcd or Consul. Credentials come from the variables that their own command lines read.
type KVServer struct {
	Kind   string   // "etcd" or "consul"
	Addrs  []string // host:port
	Secure bool
	TLS    security.Outgoing // used if Secure; nil is the default
	// AllowPlainText says that the user has asked for HTTP, so that credentials may travel without TLS.
	AllowPlainText bool
	// Anonymous withholds the credentials from a server that the user has not named.
	Anonymous bool
}

// NewKVServer takes addresses with or without a scheme. Without one, a TLS configuration selects https.
func NewKVServer(kind string, addrs []string, conf security.Outgoing) KVServer {
	s := KVServer{Kind: kind, TLS: conf}
	for _, addr := range addrs {
		addr, plain := strings.CutPrefix(addr, "http://")
		addr, secure := strings.CutPrefix(addr, "https://")
		s.Addrs = append(s.Addrs, strings.TrimSuffix(addr, "/"))
		s.Secure = s.Secure || secure || (conf != nil && !plain)
		s.AllowPlainText = s.AllowPlainText || plain
	}
	return s
}

func (s KVServer) String() string { return s.Kind + "://" + strings.Join(s.Addrs, ",") }

func (s KVServer) getenv(name string) string {
	if s.Anonymous {
		return ""
	}
	return os.Getenv(name)
}

func (s KVServer) urls() []string {
	urls := make([]string, len(s.Addrs))
	for i, addr := range s.Addrs {
		urls[i] = "http://" + addr
		if s.Secure {
			urls[i] = "https://" + addr
		}
	}
	return urls
}

// checkPlainText returns an error if a credential would travel in plain text, although the user has not asked for that.
func (s KVServer) checkPlainText(credential string) error {
	remote := loopback.FirstRemote(s.Addrs...)
	isProtected := s.Secure || remote == ""
	if credential == "" || s.Anonymous || s.AllowPlainText || isProtected {
		return nil
	}
	return fmt.Errorf("the credential in the environment would travel to %s in plain text; begin the address with "+
		"https://, or with http:// to accept that (in --lease-store: %s+https:// or %[2]s+http://)", remote, s.Kind)
}

// session is a connection to a server.
type session interface {
	kv.Store
	Close() error
}

// Use connects for the duration of f.
func (s KVServer) Use(ctx context.Context, f func(kv.Store) error) error {
	open := s.openEtcd
	if s.Kind == "consul" {
		open = s.openConsul
	}
	timeout := DefaultTimeout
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

// Update replaces a value by compare-and-swap. f returns nil for no change.
func (s KVServer) Update(ctx context.Context, key string, f func([]byte) ([]byte, error)) error {
	return s.Use(ctx, func(store kv.Store) error {
		if _, err := store.Get(ctx, key); err != nil { // a compare-and-swap would retry it until the timeout
			return err
		}
		return store.CAS(ctx, key, func(in []byte) ([]byte, bool, error) {
			out, err := f(in)
			return out, false, err
		})
	})
}

func (s KVServer) openConsul(timeout time.Duration) (session, error) {
	cfg := consulkv.DefaultConfig()
	cfg.Host, cfg.ConsistentReads, cfg.HTTPClientTimeout = s.urls()[0], true, timeout
	cfg.TLS = s.TLS
	cfg.ACLToken = s.getenv("CONSUL_HTTP_TOKEN")
	if s.Anonymous {
		cfg.ACLToken = "anonymous" // without a token, Consul's client reads the variables itself
	}
	if file := s.getenv("CONSUL_HTTP_TOKEN_FILE"); file != "" {
		token, err := textfile.Read(file)
		if err != nil {
			return nil, fmt.Errorf("CONSUL_HTTP_TOKEN_FILE: %w", err)
		}
		cfg.ACLToken = strings.TrimSpace(string(token))
	}
	if err := s.checkPlainText(cfg.ACLToken); err != nil {
		return nil, err
	}
	return consulkv.Open(cfg, slog.New(slog.DiscardHandler))
}

func (s KVServer) openEtcd(timeout time.Duration) (session, error) {
	cfg := etcdkv.DefaultConfig()
	cfg.Endpoints, cfg.DialTimeout = s.urls(), timeout
	cfg.CAPath, cfg.CertPath, cfg.KeyPath = s.getenv("ETCDCTL_CACERT"), s.getenv("ETCDCTL_CERT"),
		s.getenv("ETCDCTL_KEY")
	if s.Secure {
		cfg.TLS, cfg.TLSEnabled = s.TLS, s.TLS == nil || cfg.CAPath != "" || cfg.CertPath != ""
	}
	cfg.Username, cfg.Password, _ = strings.Cut(s.getenv("ETCDCTL_USER"), ":")
	cfg.Password = cmp.Or(s.getenv("ETCDCTL_PASSWORD"), cfg.Password)
	if err := s.checkPlainText(cfg.Password); err != nil {
		return nil, err
	}
	return etcdkv.Open(cfg, slog.New(slog.DiscardHandler))
}
