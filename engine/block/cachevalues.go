package block

import (
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/lru"
)

// A cache evicts what was used least recently, with two exceptions for scans that are larger than it. Such a scan would
// displace everything, and find nothing when it is repeated.
//
//   - Results of queries take far more work for each byte than decoded columns, so those in use keep a share of the
//     cache. Small ones, as of dashboards, have a part of that share that the large ones of compare() cannot take.
//   - A scan does not displace its own first results. It gives up the columns that it has passed, and then its latest
//     result.
const (
	// Results keep 1/resultShare of the cache, and the small ones among them 1/smallShare.
	resultShare, smallShare = 2, 8
	maxSmallResult          = 64 << 10
	// resultLife is how long a result counts as in use: twice the refresh of a slow dashboard.
	resultLife = 10 * time.Minute
	// scanLife is how long a result counts as one of the current scan. Older ones may be of another time range.
	scanLife = 30 * time.Second
	// stepLife is about how long a scan stays at a row group.
	stepLife = 500 * time.Millisecond
)

type cacheEntry struct {
	value any
	used  time.Time
}

type cacheQueue struct{ lru.Map[cacheKey, *cacheEntry] }

// lastUse returns when the oldest value was used. The queue must not be empty.
func (q *cacheQueue) lastUse() time.Time { return q.Peek(q.Oldest()).used }

// cacheValues holds the values of a [Cache], and chooses which to evict.
type cacheValues struct{ decoded, small, large cacheQueue }

func (c *cacheValues) size() int64 { return c.decoded.Size() + c.small.Size() + c.large.Size() }

// queueOf returns the queue that has a key, if any has it.
func (c *cacheValues) queueOf(k cacheKey) *cacheQueue {
	switch {
	case k.leaf != cacheResult:
		return &c.decoded
	case c.large.Has(k):
		return &c.large
	}
	return &c.small
}

// use returns the value of a key, or nil.
func (c *cacheValues) use(k cacheKey) any {
	e, ok := c.queueOf(k).Use(k)
	if !ok {
		return nil
	}
	e.used = time.Now()
	return e.value
}

// add adds a value unless its key is present, and evicts values until at most limit bytes remain.
func (c *cacheValues) add(k cacheKey, v any, size, limit int64) (added bool) {
	q, now := c.queueOf(k), time.Now()
	if q.Has(k) {
		return false
	}
	if k.leaf == cacheResult && size > maxSmallResult {
		q = &c.large
	}
	q.Put(k, &cacheEntry{v, now}, size)
	for c.size() > limit {
		c.remove(c.victim(now, limit))
	}
	return true
}

// victim returns the key to evict from more than limit bytes.
func (c *cacheValues) victim(now time.Time, limit int64) cacheKey {
	from := &c.decoded
	consider := func(results *cacheQueue, withinShare bool) {
		if results.Len() == 0 || (withinShare && now.Sub(results.lastUse()) < resultLife) {
			return
		}
		if from.Len() == 0 || results.lastUse().Before(from.lastUse()) {
			from = results
		}
	}
	allFit := c.small.Size()+c.large.Size() <= limit/resultShare
	consider(&c.large, allFit)
	consider(&c.small, allFit || c.small.Size() <= limit/smallShare)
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

func (c *cacheValues) remove(k cacheKey) { c.queueOf(k).Remove(k) }

func (c *cacheValues) removeBlock(id string) {
	for _, q := range []*cacheQueue{&c.decoded, &c.small, &c.large} {
		for k := range q.All() {
			if k.block == id {
				q.Remove(k)
			}
		}
	}
}
