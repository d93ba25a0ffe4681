// Package virtual lets a test replace the network and the object storage of a process.
package virtual

import (
	"context"
	"net"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// Environment replaces the network and the object storage of a process, so that the robustness test can run whole
// clusters in virtual time. It carries gossip, the calls between nodes, the HTTP API and the receivers over TCP.
type Environment interface {
	Listen(ctx context.Context, addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
	OpenBucket(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error)
}

type environmentKey struct{}

// WithEnvironment returns a context with which a process and the commands on buckets use env instead of the real
// network and the real buckets.
func WithEnvironment(ctx context.Context, env Environment) context.Context {
	return context.WithValue(ctx, environmentKey{}, env)
}

// EnvironmentOf returns nil if the process runs in the real environment.
func EnvironmentOf(ctx context.Context) Environment {
	env, _ := ctx.Value(environmentKey{}).(Environment)
	return env
}

// Listen opens a TCP port in env, or in the real network if env is nil.
func Listen(env Environment, addr string) (net.Listener, error) {
	if env != nil {
		return env.Listen(context.Background(), addr)
	}
	return net.Listen("tcp", addr)
}

// Dialer returns nil for the real network, for which each client has settings of its own.
func Dialer(env Environment) func(ctx context.Context, addr string) (net.Conn, error) {
	if env == nil {
		return nil
	}
	return env.Dial
}
