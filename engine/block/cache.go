package block

import (
	"runtime"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/block/parquet"
)

// Cache holds what readers of blocks would decode again, such as dictionaries and
// trace tables, up to a number of bytes. cachevalues.go says which are
// evicted first. It also pools decoders. Many blocks share one Cache. It is safe
// for concurrent use.
type Cache struct {
	limit int64

	mu     sync.Mutex
	values cacheValues
	brief  []cacheKey // see expireSoon; the oldest first

	scratch sync.Pool // of *scratch
}

type cacheKey struct {
	block string
	group int
	leaf  int    // column, or one of the negative constants
	text  string // of a value that a query remembers
}

// Cached values other than dictionaries.
const (
	cacheTraces = -1 - iota
	cacheStarts
	cacheEnds
	cacheOverflow
	cacheResources
	cacheResourceRun
	cacheOverflowReads
	cacheResult // of a query
)

// Offsets added to a column number for its decompressed pages, its values and its bloom filter.
const (
	cachePages   = 1 << 20
	cacheVectors = 2 << 20
	cacheBloom   = 3 << 20
)

// keepsPages reports whether decompressed pages of a chunk of n stored bytes are
// worth caching: decompression is half of a repeated query. Small caches are for
// callers that read everything once.
func (c *Cache) keepsPages(n int64) bool { return c.limit >= 16<<20 && n <= c.limit/256 }

// scratch is the memory of one read. It is pooled.
type scratch struct {
	dec  *parquet.Decoder
	vals parquet.Values
	buf  []byte
	run  byteRanges // see fetchRuns
}

// NewCache returns a cache of at most limit bytes.
func NewCache(limit int64) *Cache {
	return &Cache{limit: limit}
}

// Bytes returns about how much memory the cached values take.
func (c *Cache) Bytes() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.values.size()
}

func (c *Cache) get(k cacheKey) any {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.values.use(k)
}

// sizeEntry is the memory of an entry without the data of its value. With hundreds of columns, most values are smaller.
const sizeEntry = 320

// put adds v and reports whether it did. It refuses values larger than an eighth of
// the cache and keys that are present.
func (c *Cache) put(k cacheKey, v any, size int64) bool {
	return c.putUpTo(k, v, size, c.limit/largestShare)
}

// largestShare is the number of the largest values that fill a cache.
const largestShare = 8

// putUpTo is put with another limit for the size.
func (c *Cache) putUpTo(k cacheKey, v any, size, most int64) bool {
	if size > most {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.values.add(k, v, size+sizeEntry, c.limit)
}

// expireSoon removes the value of k once a few more have been passed here: as many as the threads of a query use.
func (c *Cache) expireSoon(k cacheKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.brief = append(c.brief, k)
	if len(c.brief) > runtime.GOMAXPROCS(0)+1 {
		c.values.remove(c.brief[0])
		c.brief = slices.Delete(c.brief, 0, 1)
	}
}

// remove deletes the value of k.
func (c *Cache) remove(k cacheKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values.remove(k)
}

// Forget removes everything that belongs to a block.
func (c *Cache) Forget(block string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values.removeBlock(block)
}

// getScratch returns a scratch from the pool. Return it with putScratch.
func (c *Cache) getScratch() (*scratch, error) {
	if s, ok := c.scratch.Get().(*scratch); ok {
		return s, nil
	}
	dec, err := parquet.NewDecoder()
	if err != nil {
		return nil, err
	}
	return &scratch{dec: dec}, nil
}

// maxPooled is the largest buffer that the pool retains.
const maxPooled = 8 << 20

func (c *Cache) putScratch(s *scratch) {
	if cap(s.buf) > maxPooled {
		s.buf = nil
	}
	if cap(s.vals.Plain.Arena) > maxPooled {
		s.vals = parquet.Values{}
	}
	s.vals.Reset()
	clear(s.run.parts) // its bytes may belong to another cache
	c.scratch.Put(s)
}
