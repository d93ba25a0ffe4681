package remotecache

import (
	"cmp"
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/ringctl/ringctl/internal/support/security"
)

type redisServer struct {
	configured redis.UniversalClient
	// cluster takes over when a server that was taken for a single one turns out to be part of a cluster. It is nil if
	// the configuration leaves no doubt.
	cluster      redis.UniversalClient
	isCluster    atomic.Bool
	timeout, ttl time.Duration
}

// silenceRedis stops the library from printing each failure; the breaker logs them.
var silenceRedis = sync.OnceFunc(logging.Disable)

func newRedis(cfg *RedisConfig, secure security.Outgoing) (server, error) {
	addrs := splitList(cfg.Endpoint)
	switch {
	case len(addrs) == 0:
		return nil, errors.New("redis.endpoint is empty")
	case len(addrs) > 1 && cfg.SingleNode != nil && *cfg.SingleNode:
		return nil, errors.New("redis.single_node needs a single endpoint")
	}
	silenceRedis()
	dial := secure.Dialer(&net.Dialer{Timeout: 5 * time.Second})
	options := redis.UniversalOptions{
		Addrs: addrs, MasterName: cfg.MasterName, DB: cfg.DB,
		Dialer: func(ctx context.Context, network, addr string) (net.Conn, error) {
			if err := cfg.checkPlainText(addr); err != nil { // sentinels and clusters name further servers
				return nil, err
			}
			return dial(ctx, network, addr)
		},
		IsClusterMode: cfg.SingleNode != nil && !*cfg.SingleNode,
		Username:      cfg.Username, Password: string(cfg.Password),
		SentinelUsername: cfg.SentinelUsername, SentinelPassword: string(cfg.SentinelPassword),
		PoolSize: max(cfg.PoolSize, 0), MinIdleConns: cfg.MinIdleConns,
		ConnMaxIdleTime: cmp.Or(cfg.IdleTimeout, cfg.ConnMaxIdleTime),
		ConnMaxLifetime: cmp.Or(cfg.MaxConnectionAge, cfg.ConnMaxLifetime),
		MaxRedirects:    cfg.MaxRedirects, ReadOnly: cfg.ReadOnly,
		RouteByLatency: cfg.RouteByLatency, RouteRandomly: cfg.RouteRandomly,
		ContextTimeoutEnabled: true, MaxRetries: -1, DialerRetries: 1, // the bucket is the second attempt
	}
	r := &redisServer{configured: redis.NewUniversalClient(&options),
		timeout: cmp.Or(cfg.Timeout, 500*time.Millisecond), ttl: cmp.Or(cfg.TTL, cfg.Expiration, defaultTTL)}
	if len(addrs) == 1 && cfg.SingleNode == nil && cfg.MasterName == "" {
		r.cluster = redis.NewClusterClient(options.Cluster())
	}
	return r, nil
}

// do runs a command. Only a node of a cluster responds with MOVED, for a key that another node has.
func (r *redisServer) do(ctx context.Context, command func(context.Context, redis.UniversalClient) error) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	if !r.isCluster.Load() {
		err := command(ctx, r.configured)
		if r.cluster == nil || !redis.HasErrorPrefix(err, "MOVED ") {
			return err
		}
		r.isCluster.Store(true)
	}
	return command(ctx, r.cluster)
}

func (r *redisServer) get(ctx context.Context, key string) (item []byte, err error) {
	err = r.do(ctx, func(ctx context.Context, client redis.UniversalClient) error {
		item, err = client.Get(ctx, key).Bytes()
		return err
	})
	if errors.Is(err, redis.Nil) {
		return nil, errMiss
	}
	return item, err
}

func (r *redisServer) set(ctx context.Context, key string, item []byte) error {
	return r.do(ctx, func(ctx context.Context, client redis.UniversalClient) error {
		return client.Set(ctx, key, item, r.ttl).Err()
	})
}

// Close closes all connections.
func (r *redisServer) Close() error {
	if r.cluster == nil {
		return r.configured.Close()
	}
	return errors.Join(r.configured.Close(), r.cluster.Close())
}
