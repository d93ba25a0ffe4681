package block

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/lru"
)

// A cache evicts what was used least recently, with two exceptions for scans that are larger than it. Such a scan would
// displace everything, and find nothing when it is repeated.
//
//   - Results of queries take far more work for each byte than decoded columns, so those in use keep a share of the
//     cache. Smaller ones take about the same work as larger ones, so they keep a part of that share for themselves.
//   - A scan does not displace its own first results. It gives up the columns that it has passed, and then its latest
//     result.
const (
	// resultLife is how long a result counts as in use: twice the refresh of a slow dashboard.
	resultLife = 10 * time.Minute
	// scanLife is how long a result counts as one of the current scan. Older ones may be of another time range.
	scanLife = 30 * time.Second
	// stepLife is about how long a scan stays at a row group.
	stepLife = 500 * time.Millisecond
)

// resultClasses divides results by their size. Those up to each size together keep 1/share of the cache.
var resultClasses = [...]struct{ size, share int64 }{
	{2 << 10, 16},      // a few series
	{64 << 10, 4},      // matching rows, or series by service
	{math.MaxInt64, 2}, // histograms by service, and the rows of compare()
}

type cacheEntry struct {
	value any
	used  time.Time
}

type cacheQueue struct{ lru.Map[cacheKey, *cacheEntry] }

// lastUse returns when the oldest value was used. The queue must not be empty.
func (q *cacheQueue) lastUse() time.Time { return q.Peek(q.Oldest()).used }

func (q *cacheQueue) removeBlock(id string) {
	for k := range q.All() {
		if k.block == id {
			q.Remove(k)
		}
	}
}

// cacheValues holds the values of a [Cache], and chooses which to evict.
type cacheValues struct {
	decoded cacheQueue
	results [len(resultClasses)]cacheQueue
}

func (c *cacheValues) size() int64 {
	size := c.decoded.Size()
	for i := range c.results {
		size += c.results[i].Size()
	}
	return size
}

// queueOf returns the queue that has a key, or else the one for a value of a size.
func (c *cacheValues) queueOf(k cacheKey, size int64) (q *cacheQueue) {
	if k.leaf != cacheResult {
		return &c.decoded
	}
	for i, class := range resultClasses {
		if c.results[i].Has(k) {
			return &c.results[i]
		}
		if q == nil && size <= class.size {
			q = &c.results[i]
		}
	}
	return q
}

// use returns the value of a key, or nil.
func (c *cacheValues) use(k cacheKey) any {
	e, ok := c.queueOf(k, 0).Use(k)
	if !ok {
		return nil
	}
	e.used = time.Now()
	return e.value
}

// add adds a value unless its key is present, and evicts values until at most limit bytes remain.
func (c *cacheValues) add(k cacheKey, v any, size, limit int64) (added bool) {
	q, now := c.queueOf(k, size), time.Now()
	if q.Has(k) {
		return false
	}
	q.Put(k, &cacheEntry{v, now}, size)
	for c.size() > limit {
		c.remove(c.victim(now, limit))
	}
	return true
}

// stalest returns the queue with the oldest value, apart from results that are in use and within their share.
func (c *cacheValues) stalest(now time.Time, limit int64) *cacheQueue {
	from, upToClass, fit := &c.decoded, c.size()-c.decoded.Size(), false
	for i, class := range slices.Backward(resultClasses[:]) {
		q := &c.results[i]
		fit = fit || upToClass <= limit/class.share
		upToClass -= q.Size()
		if q.Len() == 0 || (fit && now.Sub(q.lastUse()) < resultLife) {
			continue
		}
		if from.Len() == 0 || q.lastUse().Before(from.lastUse()) {
			from = q
		}
	}
	return from
}

// victim returns the key to evict from more than limit bytes.
func (c *cacheValues) victim(now time.Time, limit int64) cacheKey {
	from := c.stalest(now, limit)
	oldest, newest := from.Oldest(), from.Newest()
	switch {
	case from == &c.decoded || now.Sub(from.lastUse()) >= scanLife || queryOf(oldest) != queryOf(newest):
		return oldest
	case c.decoded.Len() > 0 && from.Peek(newest).used.Sub(c.decoded.lastUse()) > stepLife:
		return c.decoded.Oldest()
	}
	return newest
}

// queryOf returns the part of a result's key that is the same for all row groups.
func queryOf(k cacheKey) string {
	query, _, _ := strings.Cut(k.text, columnar.RecallSeparator)
	return query
}

func (c *cacheValues) remove(k cacheKey) { c.queueOf(k, 0).Remove(k) }

func (c *cacheValues) removeBlock(id string) {
	c.decoded.removeBlock(id)
	for i := range c.results {
		c.results[i].removeBlock(id)
	}
}
