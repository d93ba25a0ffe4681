// Package remotecache keeps values in memcached or Redis, where all processes of a cluster find them.
//
// Start with [Open] and [Caches.ForRole]. A [Cache] has no errors: a server that is down, slow or
// returns other bytes causes a miss.
package remotecache

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

// defaultTTL keeps the data of deleted blocks from staying in a cache for long.
const defaultTTL = 24 * time.Hour

// Caches holds the configured caches.
type Caches struct {
	all     []*Cache
	byRole  map[string]*Cache
	writers int // of each cache
}

// Open returns the caches of a valid configuration without connecting to them. Call Run, and then Close.
func Open(cfg Config, log *slog.Logger, reg prometheus.Registerer) (*Caches, error) {
	requests := metric.NewCounterVec(prometheus.CounterOpts{
		Name: "tempod_remote_cache_requests_total",
		Help: "Reads from memcached or Redis by result: hit, miss, damaged, failed or skipped.",
	}, []string{"roles", "result"})
	reg.MustRegister(requests)
	set := &Caches{byRole: map[string]*Cache{}, writers: cmp.Or(cfg.Background.Goroutines, 10)}
	for i, one := range cfg.Caches {
		server, err := connect(&one)
		if err != nil {
			return nil, fmt.Errorf("cache.caches[%d]: %w", i, errors.Join(err, set.Close()))
		}
		name := strings.Join(one.Roles, ",")
		c := &Cache{
			server:   server,
			itemSize: min(cmp.Or(one.client().MaxItemSize, maxItem), maxItem),
			breaker:  newBreaker(one.client(), log.With("roles", name)),
			requests: requests.MustCurryWith(prometheus.Labels{"roles": name}),
			writes:   make(chan write, cmp.Or(cfg.Background.Buffer, 10_000)),
		}
		set.all = append(set.all, c)
		for _, role := range one.Roles {
			set.byRole[role] = c
		}
	}
	return set, nil
}

func connect(cfg *CacheConfig) (server, error) {
	secure, err := cfg.client().tlsConfig()
	switch {
	case err != nil:
		return nil, err
	case cfg.Redis != nil:
		return newRedis(cfg.Redis, secure)
	}
	return newMemcached(cfg.Memcached, secure), nil
}

// ForRole returns the cache of the first role that has one, or nil.
func (s *Caches) ForRole(roles ...string) *Cache {
	for _, role := range roles {
		if c := s.byRole[role]; c != nil {
			return c
		}
	}
	return nil
}

// Run writes values and finds servers until ctx ends.
func (s *Caches) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	for _, c := range s.all {
		if m, ok := c.server.(*memcached); ok {
			wg.Go(func() { m.discover(ctx, c.breaker.log) })
		}
		for range s.writers {
			wg.Go(func() { c.writeLoop(ctx) })
		}
	}
	<-ctx.Done()
	wg.Wait()
	return nil
}

// Close closes the connections.
func (s *Caches) Close() (err error) {
	for _, c := range s.all {
		err = errors.Join(err, c.server.Close())
	}
	return err
}
