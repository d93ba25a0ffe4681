package peer

import (
	"context"
	"crypto/tls"
	"net"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/ringctl/ringctl/internal/support/security"
)

// Credentials returns the credentials of connections between nodes, for clients and servers. conf returns the current
// TLS configuration of each new connection. Connections are plain if conf is nil or returns nil.
func Credentials(conf func() *tls.Config) credentials.TransportCredentials {
	if conf == nil || conf() == nil {
		return insecure.NewCredentials()
	}
	return reloading{credentials.NewTLS(conf()), conf}
}

type reloading struct {
	credentials.TransportCredentials
	conf func() *tls.Config
}

// ClientHandshake implements credentials.TransportCredentials.
func (r reloading) ClientHandshake(ctx context.Context, authority string, conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := credentials.NewTLS(r.conf()).ClientHandshake(ctx, authority, conn)
	return conn, info, security.ExplainHandshake(err)
}

// ServerHandshake implements credentials.TransportCredentials.
func (r reloading) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return credentials.NewTLS(r.conf()).ServerHandshake(conn)
}

// Clone implements credentials.TransportCredentials.
func (r reloading) Clone() credentials.TransportCredentials { return r }

// OrPlain returns credentials for a server that also accepts plain connections. startsTLS tells them apart, and returns the
// connection to use instead of its argument.
func OrPlain(secure credentials.TransportCredentials, startsTLS func(net.Conn) (net.Conn, bool, error)) credentials.TransportCredentials {
	return orPlain{secure, startsTLS}
}

type orPlain struct {
	credentials.TransportCredentials
	startsTLS func(net.Conn) (net.Conn, bool, error)
}

// ServerHandshake implements credentials.TransportCredentials.
func (o orPlain) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, secure, err := o.startsTLS(conn)
	switch {
	case err != nil:
		return nil, nil, err
	case secure:
		return o.TransportCredentials.ServerHandshake(conn)
	}
	return insecure.NewCredentials().ServerHandshake(conn)
}

// Clone implements credentials.TransportCredentials.
func (o orPlain) Clone() credentials.TransportCredentials { return o }
