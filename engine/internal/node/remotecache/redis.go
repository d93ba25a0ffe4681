package remotecache

import (
	"cmp"
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/ringctl/ringctl/internal/support/security"
)

type redisServer struct {
	redis.UniversalClient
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
	client := redis.NewUniversalClient(&redis.UniversalOptions{
		Addrs: addrs, MasterName: cfg.MasterName, DB: cfg.DB,
		Dialer:        secure.Dialer(&net.Dialer{Timeout: 5 * time.Second}),
		IsClusterMode: cfg.SingleNode != nil && !*cfg.SingleNode,
		Username:      cfg.Username, Password: string(cfg.Password),
		SentinelUsername: cfg.SentinelUsername, SentinelPassword: string(cfg.SentinelPassword),
		PoolSize: max(cfg.PoolSize, 0), MinIdleConns: cfg.MinIdleConns,
		ConnMaxIdleTime: cmp.Or(cfg.IdleTimeout, cfg.ConnMaxIdleTime),
		ConnMaxLifetime: cmp.Or(cfg.MaxConnectionAge, cfg.ConnMaxLifetime),
		MaxRedirects:    cfg.MaxRedirects, ReadOnly: cfg.ReadOnly,
		RouteByLatency: cfg.RouteByLatency, RouteRandomly: cfg.RouteRandomly,
		ContextTimeoutEnabled: true, MaxRetries: -1, DialerRetries: 1, // the bucket is the second attempt
	})
	return redisServer{client, cmp.Or(cfg.Timeout, 500*time.Millisecond), cmp.Or(cfg.TTL, cfg.Expiration, defaultTTL)}, nil
}

func (r redisServer) get(ctx context.Context, key string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	item, err := r.Get(ctx, key).Bytes()
	if errors.Is(err, redis.Nil) {
		return nil, errMiss
	}
	return item, err
}

func (r redisServer) set(ctx context.Context, key string, item []byte) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	return r.Set(ctx, key, item, r.ttl).Err()
}
