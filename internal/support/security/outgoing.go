package security

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/credentials"
)

// Outgoing returns the current configuration for a connection to a server that is not a node, such as a bucket, Kafka
// or etcd. It returns the same pointer until a file changes. Nil stands for the defaults of the protocol.
//
// A [tls.Config] cannot follow a file of authorities by itself: its hook for the verification does not learn the IP
// address that was dialed. So each connection takes its configuration from here.
type Outgoing func() *tls.Config

// Follow loads the files, and follows their changes. While they cannot be loaded, the previous ones remain in use.
func Follow(c Config) (Outgoing, error) {
	c.Anonymous = true
	s := &Source{cfg: c, log: slog.Default(), checked: time.Now()}
	if err := s.load(); err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	return s.outgoing(func(nodes *tls.Config) *tls.Config {
		conf := nodes.Clone()
		conf.NextProtos = nil
		return conf
	}), nil
}

// Servers returns the authorities and the certificate of the nodes for connections to other servers, such as etcd and
// Consul, or nil for the defaults.
func (s *Source) Servers() Outgoing {
	if s == nil || s.cfg.SecretPath != "" {
		return nil
	}
	return s.outgoing(func(nodes *tls.Config) *tls.Config {
		return &tls.Config{MinVersion: nodes.MinVersion, RootCAs: nodes.RootCAs, Certificates: nodes.Certificates}
	})
}

// outgoing derives a configuration from each version of the files.
func (s *Source) outgoing(derive func(nodes *tls.Config) *tls.Config) Outgoing {
	var mu sync.Mutex
	var from, derived *tls.Config
	return func() *tls.Config {
		mu.Lock()
		defer mu.Unlock()
		if nodes := s.Nodes(); nodes != from {
			from, derived = nodes, derive(nodes)
		}
		return derived
	}
}

// Reloading returns conf, and later what reload returns, if that has other certificates. While reload fails, the
// previous ones remain in use. The result is nil if conf is nil, and never changes if reload is nil.
func Reloading(conf *tls.Config, reload func() (*tls.Config, error)) Outgoing {
	if conf == nil {
		return nil
	}
	var mu sync.Mutex
	checked := time.Now()
	return func() *tls.Config {
		mu.Lock()
		defer mu.Unlock()
		if reload != nil && time.Since(checked) >= checkInterval {
			if next, err := reload(); err == nil && next != nil && !sameCertificates(conf, next) {
				conf = next
			}
			checked = time.Now()
		}
		return conf
	}
}

func sameCertificates(a, b *tls.Config) bool {
	sameChain := func(a, b tls.Certificate) bool { return slices.EqualFunc(a.Certificate, b.Certificate, bytes.Equal) }
	return a.RootCAs.Equal(b.RootCAs) && slices.EqualFunc(a.Certificates, b.Certificates, sameChain)
}

// Current returns the configuration, or nil if o is nil.
func (o Outgoing) Current() *tls.Config {
	if o == nil {
		return nil
	}
	return o()
}

// Dialer returns a function that opens connections with d. They are plain if o is nil.
func (o Outgoing) Dialer(d *net.Dialer) func(ctx context.Context, network, addr string) (net.Conn, error) {
	if o == nil {
		return d.DialContext
	}
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		return (&tls.Dialer{NetDialer: d, Config: o()}).DialContext(ctx, network, addr)
	}
}

// Credentials returns the credentials for gRPC. o must not be nil.
func (o Outgoing) Credentials() credentials.TransportCredentials {
	return currentCredentials{credentials.NewTLS(o()), o}
}

type currentCredentials struct {
	credentials.TransportCredentials
	config Outgoing
}

// ClientHandshake implements credentials.TransportCredentials.
func (c currentCredentials) ClientHandshake(
	ctx context.Context, authority string, conn net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	return credentials.NewTLS(c.config()).ClientHandshake(ctx, authority, conn)
}

// Clone implements credentials.TransportCredentials.
func (c currentCredentials) Clone() credentials.TransportCredentials { return c.config.Credentials() }

// Transport returns t with the current configuration. It replaces t by a copy after each change, because a transport
// uses no custom TLS dialer behind a proxy.
func (o Outgoing) Transport(t *http.Transport) http.RoundTripper {
	if o == nil {
		return t
	}
	t.TLSClientConfig = o()
	return &currentTransport{config: o, transport: t}
}

type currentTransport struct {
	config Outgoing

	mu        sync.Mutex
	transport *http.Transport
}

func (c *currentTransport) current() *http.Transport {
	c.mu.Lock()
	defer c.mu.Unlock()
	if conf := c.config(); conf != c.transport.TLSClientConfig {
		c.transport.CloseIdleConnections()
		c.transport = c.transport.Clone()
		c.transport.TLSClientConfig = conf
	}
	return c.transport
}

// RoundTrip implements http.RoundTripper.
func (c *currentTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return c.current().RoundTrip(r)
}

// CloseIdleConnections serves [http.Client.CloseIdleConnections].
func (c *currentTransport) CloseIdleConnections() { c.current().CloseIdleConnections() }
