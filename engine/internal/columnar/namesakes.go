package columnar

import (
	"context"
	"math/bits"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// This file tells spans apart when a faulty sender has given one ID to many of a trace.
//
// The stored [trace.Content] has 32 bits. That is enough for a few spans with one ID, but the chance of a collision
// grows with the number of pairs: among 75,000 it is one half. Their starts usually differ, so a [NamesakeKey]
// separates them.
// A trace that is still [Crowded] is compared by [ContentNumbers], which come from its whole spans.

// FewNamesakes is the most spans with one ID that are compared by their stored hashes. It is well above the copies that
// replication and retries make, which must not cost a read of all columns.
const FewNamesakes = 32

// keySpread is odd, so that multiplying by it loses no bits.
const keySpread = 0x9E3779B97F4A7C15

// NamesakeKey combines the ID and the start of a span, in both of which its copies agree.
func NamesakeKey(id uint64, start int64) uint64 { return id + uint64(start)*keySpread }

// Crowded reports whether more than [FewNamesakes] of the n spans of a trace have one ID or [NamesakeKey]. It counts by
// a hash, so in rare cases it is true although they differ, which only costs time.
func Crowded(n int, id func(i int) uint64) bool {
	if n <= FewNamesakes {
		return false
	}
	size := bits.Len(uint(n))
	counts := make([]uint8, 1<<size)
	for i := range n {
		count := &counts[id(i)*keySpread>>(64-size)]
		if *count++; *count > FewNamesakes {
			return true
		}
	}
	return false
}

// ContentNumbers gives equal numbers to equal results of [trace.Origin.Hash], and to no others. They take the place of
// [trace.Content] in one comparison, and are never stored. The zero value is ready. Safe for concurrent use.
type ContentNumbers struct {
	mu     sync.Mutex
	byHash map[uint64]trace.Content
}

// Of returns the number of a hash. It is never 0.
func (n *ContentNumbers) Of(hash uint64) trace.Content {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.byHash == nil {
		n.byHash = map[uint64]trace.Content{}
	}
	number, ok := n.byHash[hash]
	if !ok {
		number = trace.Content(len(n.byHash) + 1)
		n.byHash[hash] = number
	}
	return number
}

// ContentReader is [Contents] or [ContentNumbers.Contents].
type ContentReader func(ctx context.Context, seg Segment, rows []uint32) ([]trace.Content, error)

// Contents is [Contents] with numbers instead of hashes.
func (n *ContentNumbers) Contents(ctx context.Context, seg Segment, rows []uint32) ([]trace.Content, error) {
	out := make([]trace.Content, len(rows))
	return out, EachHash(ctx, seg, rows, func(row uint32, hash uint64) {
		i, _ := slices.BinarySearch(rows, row)
		out[i] = n.Of(hash)
	})
}
