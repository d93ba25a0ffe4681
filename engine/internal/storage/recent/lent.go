package recent

import (
	"slices"
	"sync"
	"time"
	"weak"
)

// A query keeps the heads that it began with in memory, although they have long become blocks. Under load, a dozen slow
// queries hold a dozen generations of heads, and more than the store itself. So while memory is scarce, the store takes
// no spans as long as these exceed half of its limit. Sources are never closed, so weak pointers track them.

// maxLent bounds the time for which a head counts, so that a query without an end cannot stop ingest.
const maxLent = time.Minute

// snapshots lists the segments of a head that may be in use.
type snapshots []weak.Pointer[segment]

func isGone(p weak.Pointer[segment]) bool { return p.Value() == nil }

func (l snapshots) with(s *segment) snapshots {
	return append(slices.DeleteFunc(l, isGone), weak.Make(s))
}

// lentHeads lists the heads that have a block, and that queries may still hold. It is safe for concurrent use.
type lentHeads struct {
	mu    sync.Mutex
	heads []lentHead
}

type lentHead struct {
	snapshots
	bytes int64
	since time.Time
}

// add records a cut that has been replaced with its block.
func (l *lentHeads) add(c *cutHead, now time.Time) {
	if !c.shared || c.bytes <= smallCut {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sum(now) // forgets those that are gone
	l.heads = append(l.heads, lentHead{c.head.lent.with(c.seg), c.bytes, now})
}

// bytes returns the size of the heads that were still in use at the last garbage collection.
func (l *lentHeads) bytes(now time.Time) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sum(now)
}

func (l *lentHeads) sum(now time.Time) (bytes int64) {
	inUse := func(p weak.Pointer[segment]) bool { return !isGone(p) }
	l.heads = slices.DeleteFunc(l.heads, func(h lentHead) bool {
		return now.Sub(h.since).Abs() > maxLent || !slices.ContainsFunc(h.snapshots, inUse)
	})
	for _, h := range l.heads {
		bytes += h.bytes
	}
	return bytes
}
