package remotecache

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// memoryServer is a server in memory.
type memoryServer struct {
	items map[string][]byte
	err   error
	gets  int
}

func (m *memoryServer) get(_ context.Context, key string) ([]byte, error) {
	if m.gets++; m.err == nil && m.items[key] == nil {
		return nil, errMiss
	}
	return bytes.Clone(m.items[key]), m.err
}

func (m *memoryServer) set(_ context.Context, key string, item []byte) error {
	m.items[key] = item
	return nil
}

func (*memoryServer) Close() error { return nil }

func open(t *testing.T, cfg CacheConfig) *Cache {
	t.Helper()
	cfg.Roles = []string{RoleBloom}
	set, err := Open(Config{Caches: []CacheConfig{cfg}}, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	return set.ForRole(RoleBloom)
}

func inMemory(t *testing.T) (*Cache, *memoryServer) {
	c, server := open(t, CacheConfig{Memcached: &MemcachedConfig{}}), &memoryServer{items: map[string][]byte{}}
	c.server = server
	return c, server
}

func realServer(t *testing.T, variable string) string {
	addr := os.Getenv(variable)
	if addr == "" {
		t.Skipf("set %s to the address of a server", variable)
	}
	return addr
}

func TestMemory(t *testing.T) {
	c, _ := inMemory(t)
	testValues(t, c)
}

func TestMemcached(t *testing.T) {
	addr := realServer(t, "RINGCTL_TEST_MEMCACHED")
	c := open(t, CacheConfig{Memcached: &MemcachedConfig{ClientConfig: ClientConfig{Timeout: time.Minute, TTL: 2 * maxRelativeTTL}}})
	c.server.(*memcached).servers.Store(&[]string{addr})
	testValues(t, c)
}

func TestRedis(t *testing.T) {
	addr := realServer(t, "RINGCTL_TEST_REDIS")
	testValues(t, open(t, CacheConfig{Redis: &RedisConfig{ClientConfig: ClientConfig{Timeout: time.Minute}, Endpoint: addr}}))
}

func testValues(t *testing.T, c *Cache) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, key := t.Context(), "any text\r\nflush_all "+strings.Repeat("x", 300)
	if got, ok := c.Get(ctx, "absent"); ok {
		t.Errorf("absent key: %q, want a miss", got)
	}
	must(c.store(ctx, "other", []byte("value")))
	other, err := c.server.get(ctx, itemKey("other", 0))
	must(err)
	for _, size := range []int{0, 1, maxItem - headerSize, maxItem, 3 * maxItem} {
		value := bytes.Repeat([]byte("abcdefg"), size/7+1)[:size]
		for _, damage := range [][]byte{{}, []byte("junk"), bytes.Repeat([]byte{255}, 100), other} {
			must(c.store(ctx, key, value))
			if got, ok := c.Get(ctx, key); !ok || !bytes.Equal(got, value) {
				t.Errorf("got %d bytes, hit %t; want the %d stored bytes", len(got), ok, size)
			}
			must(c.server.set(ctx, itemKey(key, size/maxItem), damage))
			if got, ok := c.Get(ctx, key); ok {
				t.Errorf("%d bytes with the last item %q: got %d bytes, want a miss", size, damage, len(got))
			}
		}
	}
}

func TestFailingServerIsSkippedUntilItWorks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, server := inMemory(t)
		for _, phase := range []struct {
			err  error
			gets int
		}{{errors.New("down"), 10}, {errors.New("down"), 1}, {nil, 100}} {
			server.err, server.gets = phase.err, 0
			for range 100 {
				c.Get(t.Context(), "key")
			}
			if server.gets != phase.gets {
				t.Errorf("server error %v: %d of 100 reads were sent, want %d", phase.err, server.gets, phase.gets)
			}
			<-time.After(c.breaker.pause)
		}
	})
}

func TestNamesOfServers(t *testing.T) {
	for want, cfg := range map[string]MemcachedConfig{
		"a:1 b:11211 dns+c:11211 dnssrv+d": {Addresses: "a:1, b,dns+c,dnssrv+d", Host: "unused"},
		"dnssrvnoa+_memcached._tcp.a":      {Host: "a"},
		"dnssrvnoa+_client._tcp.a":         {Host: "a", Service: "client"},
		"a:1":                              {Host: "a:1"},
		"":                                 {},
	} {
		if got := cfg.names(); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("names %q, want %q", got, want)
		}
	}
}

func TestValidate(t *testing.T) {
	redis, bloom := &RedisConfig{Endpoint: "localhost:1"}, []string{RoleBloom}
	for want, caches := range map[string][]CacheConfig{
		"roles is empty":                {{Redis: redis}},
		`unknown role "blom"`:           {{Roles: []string{"blom"}, Redis: redis}},
		"assigned twice":                {{Roles: bloom, Redis: redis}, {Roles: bloom, Redis: redis}},
		"set either memcached or redis": {{Roles: bloom}},
	} {
		if err := (&Config{Caches: caches}).Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}
