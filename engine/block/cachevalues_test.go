package block

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/columnar"
)

// cachedScan visits row groups of a block, and caches a value of each that has none.
type cachedScan struct {
	block, query string // without a query, the values are decoded columns
	groups       int
	size         int64
	after        time.Duration
}

func (s cachedScan) run(c *Cache) (hits int) {
	<-time.After(s.after)
	recall, remember := c.RecallResult, c.RememberResult
	if s.query == "" {
		recall, remember = c.Recall, c.Remember
	}
	for group := range s.groups {
		<-time.After(time.Millisecond)
		key := fmt.Sprint(s.query, columnar.RecallSeparator, group)
		if recall(s.block, group, key) != nil {
			hits++
		} else {
			remember(s.block, group, key, true, s.size-sizeEntry-int64(len(key)))
		}
	}
	return hits
}

func TestWhatScansLeaveInTheCache(t *testing.T) {
	const mb = 1 << 20
	panel := cachedScan{query: "rate", groups: 100, size: 8 << 10}
	single := cachedScan{query: "count", groups: 100, size: 1 << 10}
	manyPanels := cachedScan{query: "by service", groups: 5000, size: 50 << 10}
	columns := func(n int) cachedScan { return cachedScan{groups: n, size: mb} }
	compare := func(n int) cachedScan { return cachedScan{query: "compare", groups: n, size: mb} }
	otherFilter := cachedScan{query: "other", groups: 90, size: mb}
	otherRange := cachedScan{block: "other", query: "compare", groups: 90, size: mb, after: scanLife}
	goesOn := cachedScan{block: "next", query: "compare", groups: 40, size: mb, after: 2 * stepLife}
	muchLater := cachedScan{groups: 100, size: mb, after: resultLife}
	for _, c := range []struct {
		name  string
		scans []cachedScan
		want  int // hits of the last scan, in a cache of 100 MiB
	}{
		{"a panel outlasts columns", []cachedScan{panel, columns(500), panel}, 100},
		{"a panel outlasts large results", []cachedScan{panel, compare(500), otherFilter, panel}, 100},
		{"a single series outlasts panels", []cachedScan{single, manyPanels, single}, 100},
		{"large results keep half", []cachedScan{compare(80), columns(500), compare(80)}, 50},
		{"columns get the other half", []cachedScan{compare(500), columns(50), columns(50)}, 50},
		{"columns get all once results are unused", []cachedScan{panel, compare(50), muchLater, columns(100)}, 100},
		{"a scan keeps its start", []cachedScan{compare(150), compare(150)}, 100},
		{"it gives up columns that it has passed", []cachedScan{compare(60), columns(40), goesOn, goesOn}, 40},
		{"another query displaces it", []cachedScan{compare(150), otherFilter, otherFilter}, 90},
		{"so does a later range", []cachedScan{compare(150), otherRange, otherRange}, 90},
	} {
		synctest.Test(t, func(t *testing.T) {
			cache, got := NewCache(100*mb), 0
			for _, s := range c.scans {
				got = s.run(cache)
			}
			if got != c.want {
				t.Errorf("%s: got %d hits, want %d", c.name, got, c.want)
			}
		})
	}
}

func TestCacheKeepsItsLimitAndForgetsBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rand.New(rand.NewPCG(1, 1))
		for range 200 {
			limit := r.Int64N(4 << 20 >> r.IntN(16))
			cache := NewCache(limit)
			for range 20 {
				cachedScan{
					query: []string{"", "a", "b"}[r.IntN(3)], groups: r.IntN(40), size: sizeEntry + r.Int64N(1+limit/7),
					after: time.Hour >> r.IntN(20),
				}.run(cache)
				if got := cache.Bytes(); got > limit {
					t.Fatalf("got %d bytes, want at most %d", got, limit)
				}
			}
			cache.Forget("")
			if got := cache.Bytes(); got != 0 {
				t.Fatalf("got %d bytes after Forget, want 0", got)
			}
		}
	})
}
