package block

import (
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/support/lru"
)

// Cache holds what readers of blocks would decode or compute again, up to a number of bytes. It also pools decoders.
// Many blocks share one Cache. It is safe for concurrent use.
type Cache struct {
	limit            int64
	columns, results *lru.Cache[cacheKey, any]
	scratch          sync.Pool // of *scratch
}

// NewCache returns a cache of at most limit bytes.
func NewCache(limit int64) *Cache { return NewCacheIn(lru.NewPool(limit), limit) }

// NewCacheIn returns a cache that shares a pool, of which it can expect about some bytes.
func NewCacheIn(pool *lru.Pool, bytes int64) *Cache {
	return &Cache{
		limit:   bytes,
		columns: lru.NewCache[cacheKey, any](pool, lru.Columns, nil),
		results: lru.NewCache[cacheKey, any](pool, lru.Results, nil),
	}
}

// Bytes returns about how much memory the cached values take.
func (c *Cache) Bytes() int64 { return c.columns.Stats().Bytes + c.results.Stats().Bytes }

// Forget removes everything that belongs to a block.
func (c *Cache) Forget(block string) {
	ofBlock := func(k cacheKey, _ any) bool { return k.block == block }
	c.columns.RemoveIf(ofBlock)
	c.results.RemoveIf(ofBlock)
}

// cached is a kind of value of the type V.
type cached[V any] uint8

// The kinds. Those from cachedResult on take far more work for each byte than decoding does, and stay longer.
const (
	cachedDict        cached[*columnar.Dict]   = iota
	cachedRead        cached[struct{}]         = iota // the column was read before
	cachedVector      cached[*columnar.Vector] = iota
	cachedBloom       cached[parquet.Bloom]    = iota
	cachedTraces      cached[*columnar.Traces] = iota
	cachedTimes       cached[[]int64]          = iota // the starts or the ends of traces
	cachedOverflow    cached[*OverflowList]    = iota
	cachedResources   cached[*columnar.Table]  = iota
	cachedOtherFormat cached[any]              = iota // see Cache.Remember

	cachedResult   cached[any]  = iota // see columnar.Recaller
	cachedExcluded cached[bool] = iota // a bloom filter rules out a text
)

type cacheKey struct {
	block       string
	group, leaf int32
	kind        uint8
	text        string
}

// slot is the place of one value in a cache.
type slot[V any] struct {
	cache  *Cache
	values *lru.Cache[cacheKey, any]
	key    cacheKey
}

func (k cached[V]) in(c *Cache, block ID, group, leaf int, text string) slot[V] {
	values := c.columns
	if uint8(k) >= uint8(cachedResult) {
		values = c.results
	}
	return slot[V]{c, values, cacheKey{block, int32(group), int32(leaf), uint8(k), text}}
}

// of returns the slot for a column of a row group.
func (k cached[V]) of(s *segment, leaf int) slot[V] { return k.named(s, leaf, "") }

// named is of for a value that depends on a text.
func (k cached[V]) named(s *segment, leaf int, text string) slot[V] {
	return k.in(s.b.cache, s.b.meta.ID, s.group, leaf, text)
}

func (s slot[V]) get() (value V, ok bool) {
	v, ok := s.values.Get(s.key)
	value, _ = v.(V)
	return value, ok
}

func (s slot[V]) has() bool { return s.values.Has(s.key) }

// put adds or replaces the value, unless it is too large, and reports whether it did.
func (s slot[V]) put(v V, size int64) bool {
	fits := s.cache.CanRemember(size)
	if fits {
		s.putLarge(v, size)
	}
	return fits
}

// sizeEntry is the memory of an entry without the data of its value. With hundreds of columns, most values are smaller.
const sizeEntry = 320

func (s slot[V]) putLarge(v V, size int64) {
	s.values.Put(s.key, v, size+sizeEntry+int64(len(s.key.text)))
}

// CanRemember returns false for a size that the cache never keeps, because a few such values would fill it.
func (c *Cache) CanRemember(size int64) bool { return size <= c.limit/8 }

// Remember keeps a value of a row group of a block that another package reads, as long as the cache has space.
func (c *Cache) Remember(block ID, group int, key string, value any, size int64) {
	cachedOtherFormat.in(c, block, group, 0, key).put(value, size)
}

// Recall returns the value that Remember kept, or nil.
func (c *Cache) Recall(block ID, group int, key string) any {
	value, _ := cachedOtherFormat.in(c, block, group, 0, key).get()
	return value
}

// RememberResult is Remember for the result of a query, which stays longer than decoded values.
func (c *Cache) RememberResult(block ID, group int, key string, value any, size int64) {
	cachedResult.in(c, block, group, 0, key).put(value, size)
}

// RecallResult returns the value that RememberResult kept, or nil.
func (c *Cache) RecallResult(block ID, group int, key string) any {
	value, _ := cachedResult.in(c, block, group, 0, key).get()
	return value
}
