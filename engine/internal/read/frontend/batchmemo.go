package frontend

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// tracesPerResponse bounds the new batches that a replica lists at once, to 8 MB.
	tracesPerResponse = 1 << 19
	// maxMemoBytes bounds a batchMemo. A batch takes sizeBatch and its open traces.
	maxMemoBytes, sizeBatch = 64 << 20, 128
)

// batchMemo remembers in which blocks the batches of recent traces were looked up, and what was found. Neither a batch
// nor a block ever changes, so an entry cannot become wrong, and forgetting one only costs another lookup.
type batchMemo struct {
	perResponse int // tracesPerResponse, except in tests

	mu      sync.Mutex
	tenants map[string]map[uint64]checkedBatch // by [query.TraceBatch.Place]
	sets    map[uint64]*blockSet               // by their hash, so that batches share equal sets
	bytes   int
	swept   time.Time
}

// checkedBatch holds the result of the lookups of a batch.
type checkedBatch struct {
	checkedBlocks
	key  uint64
	open []trace.ID // that one of the blocks has, ascending
	at   time.Time  // of the last lookup
}

// checkedBlocks identifies the batches that need the same lookup.
type checkedBlocks struct {
	blocks  *blockSet
	inBlock bool
}

func (b *checkedBatch) size() int { return sizeBatch + len(b.open)*len(trace.ID{}) }

// blockSet has the ascending IDs of some blocks. It is immutable, and nil is empty.
type blockSet struct{ ids []string }

// lacking returns the given blocks that are not in the set.
func (s *blockSet) lacking(blocks []Block) (out []Block) {
	if s == nil {
		return blocks
	}
	for _, b := range blocks {
		if _, has := slices.BinarySearch(s.ids, b.ID); !has {
			out = append(out, b)
		}
	}
	return out
}

// union returns a set with further blocks.
func (m *batchMemo) union(s *blockSet, more []Block) *blockSet {
	ids := blockIDs(more)
	if s != nil {
		ids = append(ids, s.ids...)
	}
	slices.Sort(ids)
	hash := xxhash.New()
	for _, id := range ids {
		_, _ = hash.WriteString(id + "\n") // cannot fail
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.sets[hash.Sum64()]; known != nil && slices.Equal(known.ids, ids) {
		return known
	}
	if m.sets == nil {
		m.sets = map[uint64]*blockSet{}
	}
	m.sets[hash.Sum64()] = &blockSet{ids}
	return m.sets[hash.Sum64()]
}

// of returns the batches of a tenant by their keys.
func (m *batchMemo) of(tenantID string) map[uint64]checkedBatch {
	m.mu.Lock()
	defer m.mu.Unlock()
	byKey := make(map[uint64]checkedBatch, len(m.tenants[tenantID]))
	for _, b := range m.tenants[tenantID] {
		byKey[b.key] = b
	}
	return byKey
}

// add remembers batches by their places, as far as there is room. It forgets those that are too old to be recent.
func (m *batchMemo) add(tenantID string, batches map[uint64]checkedBatch, now time.Time, recentAge time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if now.Sub(m.swept).Abs() > time.Minute {
		m.sweep(now, recentAge)
	}
	if m.tenants == nil {
		m.tenants = map[string]map[uint64]checkedBatch{}
	}
	for place, b := range batches {
		grows := b.size()
		if before, ok := m.tenants[tenantID][place]; ok {
			grows -= before.size()
		}
		if m.bytes+grows > maxMemoBytes {
			continue
		}
		if m.tenants[tenantID] == nil {
			m.tenants[tenantID] = map[uint64]checkedBatch{}
		}
		b.at = now
		m.tenants[tenantID][place] = b
		m.bytes = m.bytes + grows
	}
}

func (m *batchMemo) sweep(now time.Time, maxAge time.Duration) {
	m.swept = now
	m.sets = nil
	maps.DeleteFunc(m.tenants, func(_ string, batches map[uint64]checkedBatch) bool {
		for place, b := range batches {
			if now.Sub(b.at).Abs() > maxAge {
				m.bytes -= b.size()
				delete(batches, place)
			}
		}
		return len(batches) == 0
	})
}
