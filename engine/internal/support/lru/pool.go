package lru

import (
	"sync"
)

// Kind is the kind of values in a [Cache].
type Kind uint8

// The kinds.
const (
	Columns Kind = iota // decoded parts of blocks
	Ranges              // bytes as they were fetched from a bucket
	Results             // what queries have derived from row groups
	Blocks              // the metadata of open blocks
	Kinds               // their number
)

// kinds has the name of each kind, and how many times as long as a column its values stay. That follows the work of
// getting a byte again. A query may read more columns than fit, and must not displace the results of a whole dashboard.
var kinds = [Kinds]struct {
	name string
	life int64
}{Columns: {"columns", 1}, Ranges: {"ranges", 4}, Results: {"results", 16}, Blocks: {"blocks", 16}}

// String returns the name of the kind in metrics.
func (k Kind) String() string { return kinds[k].name }

// Stats describes the caches of one kind.
type Stats struct {
	Values                         int
	Bytes, Hits, Misses, Evictions int64
}

// Pool is memory that caches share. It has one rule: while it is over its limit, the value with the greatest age goes.
// The age of a value is the bytes that were added since its last use, divided by the life of its kind.
//
// It is safe for concurrent use.
type Pool struct {
	*shared
	parent       *Pool
	limit, bytes int64
	caches       []evicter // also those of its parts
}

// shared holds what a pool has in common with its parts.
type shared struct {
	mu    sync.Mutex // guards all pools and their caches
	added int64
}

// evicter is a [Cache] of any type.
type evicter interface {
	greatestAge() int64 // -1 if it is empty
	evictOldest() (notify func())
	addStats(*[Kinds]Stats)
}

// NewPool returns a pool of at most limit bytes.
func NewPool(limit int64) *Pool { return &Pool{shared: new(shared), limit: limit} }

// Part returns a pool with a limit of its own whose values also count for p, which may be nil.
func (p *Pool) Part(limit int64) *Pool {
	if p == nil {
		return NewPool(limit)
	}
	return &Pool{shared: p.shared, parent: p, limit: limit}
}

// SetLimit changes the limit, and evicts what exceeds it.
func (p *Pool) SetLimit(limit int64) {
	p.mu.Lock()
	p.limit = limit
	p.evictAndUnlock()
}

// Usage returns the bytes of all values, and the limit.
func (p *Pool) Usage() (bytes, limit int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.bytes, p.limit
}

// Stats returns the sums over all caches by kind.
func (p *Pool) Stats() (stats [Kinds]Stats) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.caches {
		c.addStats(&stats)
	}
	return stats
}

func (p *Pool) grow(bytes int64) {
	for ; p != nil; p = p.parent {
		p.bytes += bytes
	}
}

// evictAndUnlock tells the owners of the evicted values after it has unlocked, because they take locks too.
func (p *Pool) evictAndUnlock() {
	var notify []func()
	for pool := p; pool != nil; pool = pool.parent {
		for pool.bytes > max(pool.limit, 0) {
			oldest := pool.caches[0]
			for _, c := range pool.caches[1:] {
				if c.greatestAge() > oldest.greatestAge() {
					oldest = c
				}
			}
			if f := oldest.evictOldest(); f != nil {
				notify = append(notify, f)
			}
		}
	}
	p.mu.Unlock()
	for _, f := range notify {
		f()
	}
}

// Cache holds values in a [Pool]. It is safe for concurrent use.
type Cache[K comparable, V any] struct {
	pool    *Pool
	kind    Kind
	evicted func(K)
	values  Map[K, *aged[V]]
	stats   Stats
}

type aged[V any] struct {
	value V
	used  int64 // shared.added at the time
}

// NewCache adds a cache to a pool for good. evicted may be nil. Any call that changes the pool may call it, so callers
// of Put must not hold a lock that it takes.
func NewCache[K comparable, V any](p *Pool, kind Kind, evicted func(K)) *Cache[K, V] {
	c := &Cache[K, V]{pool: p, kind: kind, evicted: evicted}
	p.mu.Lock()
	defer p.mu.Unlock()
	for pool := p; pool != nil; pool = pool.parent {
		pool.caches = append(pool.caches, c)
	}
	return c
}

// Get returns a value, and counts a hit or a miss.
func (c *Cache[K, V]) Get(key K) (value V, ok bool) {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	if v := c.use(key); v != nil {
		c.stats.Hits++
		return v.value, true
	}
	c.stats.Misses++
	return value, false
}

// Has reports whether there is a value, for a caller that will rely on it. It counts as a use, but not as a hit.
func (c *Cache[K, V]) Has(key K) bool {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	return c.use(key) != nil
}

func (c *Cache[K, V]) use(key K) *aged[V] {
	v, ok := c.values.Use(key)
	if ok {
		v.used = c.pool.added
	}
	return v
}

// Put adds or replaces a value, and reports whether it did. It refuses one that would displace all others.
func (c *Cache[K, V]) Put(key K, value V, size int64) bool {
	c.pool.mu.Lock()
	for p := c.pool; p != nil; p = p.parent {
		if size > p.limit {
			c.pool.mu.Unlock()
			return false
		}
	}
	if c.use(key) == nil {
		c.pool.added += size
	}
	c.resize(func() { c.values.Put(key, &aged[V]{value, c.pool.added}, size) })
	c.pool.evictAndUnlock()
	return true
}

// Remove removes a value, if there is one.
func (c *Cache[K, V]) Remove(key K) {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	c.resize(func() { c.values.Remove(key) })
}

// RemoveIf removes the values that match. match must not use the pool.
func (c *Cache[K, V]) RemoveIf(match func(K, V) bool) {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	c.resize(func() {
		for key, v := range c.values.All() {
			if match(key, v.value) {
				c.values.Remove(key)
			}
		}
	})
}

// Stats describes the cache.
func (c *Cache[K, V]) Stats() Stats {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	var stats [Kinds]Stats
	c.addStats(&stats)
	return stats[c.kind]
}

// resize accounts for a change of the values.
func (c *Cache[K, V]) resize(change func()) {
	before := c.values.Size()
	change()
	c.pool.grow(c.values.Size() - before)
}

func (c *Cache[K, V]) greatestAge() int64 {
	if c.values.Len() == 0 {
		return -1
	}
	return (c.pool.added - c.values.Peek(c.values.Oldest()).used) / kinds[c.kind].life
}

func (c *Cache[K, V]) evictOldest() (notify func()) {
	key := c.values.Oldest()
	c.resize(func() { c.values.Remove(key) })
	c.stats.Evictions++
	if c.evicted == nil {
		return nil
	}
	return func() { c.evicted(key) }
}

func (c *Cache[K, V]) addStats(all *[Kinds]Stats) {
	sum := &all[c.kind]
	sum.Values += c.values.Len()
	sum.Bytes += c.values.Size()
	sum.Hits += c.stats.Hits
	sum.Misses += c.stats.Misses
	sum.Evictions += c.stats.Evictions
}
