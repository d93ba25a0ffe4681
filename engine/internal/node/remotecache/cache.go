package remotecache

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/prometheus/client_golang/prometheus"
)

// A value is stored behind a header with its length and a checksum of its key and bytes, in as many
// items as that takes.
const (
	headerSize = 4 + 8
	minItem    = 1 << 10
	maxItem    = 1000_000 // memcached's default limit is 1 MiB, including the key
	maxItems   = 64       // of a value
	// maxQueued bounds the bytes that wait to be written to one cache.
	maxQueued = 64 << 20
)

var (
	errMiss    = errors.New("not in the cache")
	errDamaged = errors.New("damaged value")
)

// server stores items. Its calls end within the configured timeout.
type server interface {
	get(ctx context.Context, key string) ([]byte, error) // errMiss if there is no such item
	set(ctx context.Context, key string, item []byte) error
	Close() error
}

// Cache is one memcached or Redis. It is safe for concurrent use.
type Cache struct {
	server   server
	itemSize int
	breaker  *breaker
	requests *prometheus.CounterVec // result
	writes   chan write
	queued   atomic.Int64 // bytes in writes
}

type write struct {
	key   string
	value []byte
}

// Get returns the value of a key, which may be any text.
func (c *Cache) Get(ctx context.Context, key string) ([]byte, bool) {
	if !c.breaker.allows() {
		c.requests.WithLabelValues("skipped").Inc()
		return nil, false
	}
	value, err := c.load(ctx, key)
	result, failure := "hit", error(nil)
	switch {
	case ctx.Err() != nil:
		return nil, false
	case errors.Is(err, errMiss):
		result = "miss"
	case errors.Is(err, errDamaged):
		result = "damaged"
	case err != nil:
		result, failure = "failed", err
	}
	c.breaker.record(failure)
	c.requests.WithLabelValues(result).Inc()
	return value, err == nil
}

func (c *Cache) load(ctx context.Context, key string) ([]byte, error) {
	first, err := c.server.get(ctx, itemKey(key, 0))
	if err != nil {
		return nil, err
	}
	if len(first) < headerSize {
		return nil, errDamaged
	}
	size, sum, value := int(binary.LittleEndian.Uint32(first)), binary.LittleEndian.Uint64(first[4:]), first[headerSize:]
	if size > maxItems*maxItem {
		return nil, errDamaged
	}
	for i := 1; len(value) < size && i < maxItems; i++ {
		item, err := c.server.get(ctx, itemKey(key, i))
		if err != nil {
			return nil, err
		}
		value = append(value, item...)
	}
	if len(value) != size || checksum(key, value) != sum {
		return nil, errDamaged
	}
	return value, nil
}

// Put stores a value in the background, unless it is too large or too many wait. The value must not
// change afterwards.
func (c *Cache) Put(key string, value []byte) {
	n := int64(len(value))
	if headerSize+len(value) > maxItems*c.itemSize || c.queued.Load()+n > maxQueued {
		return
	}
	select {
	case c.writes <- write{key, value}:
		c.queued.Add(n)
	default:
	}
}

func (c *Cache) writeLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case w := <-c.writes:
			if c.breaker.allows() {
				c.breaker.record(c.store(ctx, w.key, w.value))
			}
			c.queued.Add(-int64(len(w.value)))
		}
	}
}

func (c *Cache) store(ctx context.Context, key string, value []byte) error {
	header := binary.LittleEndian.AppendUint32(nil, uint32(len(value)))
	header = binary.LittleEndian.AppendUint64(header, checksum(key, value))
	items := slices.Collect(slices.Chunk(append(header, value...), c.itemSize))
	for i, item := range slices.Backward(items) { // readers begin with the first
		if err := c.server.set(ctx, itemKey(key, i), item); err != nil {
			return err
		}
	}
	return nil
}

// itemKey returns a key that both protocols accept, and that no Tempo on the same servers uses.
func itemKey(key string, item int) string {
	return fmt.Sprintf("tempod1:%x:%d", sha256.Sum256([]byte(key)), item)
}

func checksum(key string, value []byte) uint64 {
	d := xxhash.NewWithSeed(xxhash.Sum64String(key))
	_, _ = d.Write(value) // cannot fail
	return d.Sum64()
}
