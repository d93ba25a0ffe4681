package kube

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"

	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// tempod's chart mounts the cluster secret as a volume of this name, from this key of a Secret.
const (
	secretVolume = "cluster-secret"
	secretKey    = "token"
)

// clusterSecrets holds the TLS configurations for the Secrets that have been read, by their names.
type clusterSecrets struct {
	unused atomic.Bool
	mu     slowlock.Mutex
	read   map[string]*tls.Config
}

// UseOwnTLS tells the cluster that its caller starts TLS itself, so that Dial returns plain connections.
func (c *Cluster) UseOwnTLS() { c.secrets.unused.Store(true) }

// clusterSecret returns the name of the Secret with which a pod authenticates other nodes, or "".
func (p *pod) clusterSecret() string {
	for _, volume := range p.Spec.Volumes {
		if secret, ok := volume["secret"].(map[string]any); ok && volume["name"] == secretVolume {
			name, _ := secret["secretName"].(string)
			return name
		}
	}
	return ""
}

// authenticate starts TLS on a connection to the gossip port of a pod with a cluster secret. It decides for each pod,
// because the pods of a running cluster get their secret one after the other. p may be nil.
func (c *Cluster) authenticate(ctx context.Context, conn net.Conn, p *pod, port string) (net.Conn, error) {
	if p == nil || p.clusterSecret() == "" || c.secrets.unused.Load() {
		return conn, nil
	}
	if _, gossip := p.gossip(); port != strconv.Itoa(gossip) {
		return conn, nil
	}
	conf, err := c.secretTLS(ctx, p.clusterSecret())
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	secure := tls.Client(conn, conf)
	if err := secure.HandshakeContext(ctx); err != nil {
		if _, isOtherSecret := errors.AsType[*tls.CertificateVerificationError](err); isOtherSecret {
			c.forgetSecret(ctx, p.clusterSecret())
		}
		return nil, errors.Join(err, conn.Close())
	}
	return secure, nil
}

// secretTLS reads a Secret once.
func (c *Cluster) secretTLS(ctx context.Context, name string) (*tls.Config, error) {
	if err := c.secrets.mu.LockContext(ctx); err != nil {
		return nil, err
	}
	defer c.secrets.mu.Unlock()
	if conf := c.secrets.read[name]; conf != nil {
		return conf, nil
	}
	secret, err := c.Secret(ctx, name)
	if err != nil {
		return nil, fmt.Errorf("%w; get the permission to read it, or pass the secret with --tls-cluster-secret", err)
	}
	conf, err := security.FromSecret(secret[secretKey])
	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}
	if c.secrets.read == nil {
		c.secrets.read = map[string]*tls.Config{}
	}
	c.secrets.read[name] = conf
	return conf, nil
}

// forgetSecret makes the next connection read a Secret again, because the cluster may have been installed anew.
func (c *Cluster) forgetSecret(ctx context.Context, name string) {
	if c.secrets.mu.LockContext(ctx) == nil {
		delete(c.secrets.read, name)
		c.secrets.mu.Unlock()
	}
}
