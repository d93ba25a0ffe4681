package remotecache

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/bradfitz/gomemcache/memcache"
	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/node/rendezvous"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/security"
)

const (
	// maxRelativeTTL is the longest expiration that memcached takes for a duration and not for a date.
	maxRelativeTTL = 30 * 24 * time.Hour
	// lookupRetry is the pause after a failed lookup: the servers may be starting too.
	lookupRetry = 10 * time.Second
)

// memcached spreads items over a set of servers.
type memcached struct {
	*memcache.Client
	cfg     *MemcachedConfig
	servers atomic.Pointer[[]string] // sorted; never nil
}

func newMemcached(cfg *MemcachedConfig, secure security.Outgoing) *memcached {
	m := &memcached{cfg: cfg}
	m.servers.Store(new([]string))
	m.Client = memcache.NewFromSelector(m)
	m.Timeout, m.MaxIdleConns = cmp.Or(cfg.Timeout, 100*time.Millisecond), cmp.Or(cfg.MaxIdleConns, 16)
	m.DialContext = secure.Dialer(&net.Dialer{Timeout: cfg.ConnectTimeout})
	return m
}

func (m *memcached) get(_ context.Context, key string) ([]byte, error) {
	item, err := m.Get(key)
	switch {
	case errors.Is(err, memcache.ErrCacheMiss):
		return nil, errMiss
	case err != nil:
		return nil, err
	}
	return item.Value, nil
}

func (m *memcached) set(_ context.Context, key string, item []byte) error {
	ttl := cmp.Or(m.cfg.TTL, defaultTTL)
	expiration := max(int64(ttl/time.Second), 1)
	if ttl > maxRelativeTTL {
		expiration = min(time.Now().Add(ttl).Unix(), 1<<31-1)
	}
	return m.Set(&memcache.Item{Key: key, Value: item, Expiration: int32(expiration)})
}

// address is a server whose name is resolved when it is dialed.
type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

// PickServer implements memcache.ServerSelector.
func (m *memcached) PickServer(key string) (net.Addr, error) {
	switch servers := *m.servers.Load(); {
	case len(servers) == 0:
		return nil, memcache.ErrNoServers
	case m.cfg.ConsistentHash == nil || *m.cfg.ConsistentHash:
		return address(rendezvous.Owner(servers, key)), nil
	default:
		return address(servers[xxhash.Sum64String(key)%uint64(len(servers))]), nil
	}
}

// Each implements memcache.ServerSelector.
func (m *memcached) Each(f func(net.Addr) error) (err error) {
	for _, server := range *m.servers.Load() {
		err = errors.Join(err, f(address(server)))
	}
	return err
}

// discover updates the servers until ctx ends. They stay as they are while none can be found.
func (m *memcached) discover(ctx context.Context, log *slog.Logger) {
	for failing := false; ; {
		pause := max(cmp.Or(m.cfg.UpdateInterval, time.Minute), time.Second)
		servers, err := findServers(ctx, m.cfg.names())
		if len(servers) > 0 {
			m.servers.Store(&servers)
		}
		if err != nil && !failing && ctx.Err() == nil {
			log.Warn("cannot find memcached servers, retrying", "err", err)
		}
		if failing = err != nil; failing {
			pause = min(pause, lookupRetry)
		}
		if clock.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// findServers returns the servers of all names that resolve, and the errors of the others.
func findServers(ctx context.Context, names []string) (servers []string, failed error) {
	if len(names) == 0 {
		return nil, errors.New("neither addresses nor host is set")
	}
	for _, name := range names {
		found, err := gossip.Resolve(ctx, name)
		servers, failed = append(servers, found...), errors.Join(failed, err)
	}
	slices.Sort(servers)
	return slices.Compact(servers), failed
}

// names returns the servers in the notation of [gossip.Resolve].
func (c *MemcachedConfig) names() []string {
	if c.Addresses == "" && c.Host != "" && !strings.Contains(c.Host, ":") {
		return []string{"dnssrvnoa+_" + cmp.Or(c.Service, "memcached") + "._tcp." + c.Host}
	}
	names := splitList(cmp.Or(c.Addresses, c.Host))
	for i, name := range names {
		if !strings.Contains(name, ":") && !strings.HasPrefix(name, "dnssrv") {
			names[i] += ":11211"
		}
	}
	return names
}
