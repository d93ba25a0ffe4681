package recent

import (
	"fmt"
	"maps"
	"slices"
)

// trimLog removes the log segments whose spans are all in blocks.
func (s *Store) trimLog() error {
	s.cutting.RLock()
	defer s.cutting.RUnlock()
	if s.isClosed() {
		return nil
	}
	floor := s.oldestSegment()
	if err := s.wal.RemoveBefore(floor); err != nil {
		return fmt.Errorf("trim WAL: %w", err)
	}
	s.trimTimes(floor)
	return nil
}

// oldestSegment returns the first log segment with spans that are in no block.
func (s *Store) oldestSegment() uint64 {
	floor := s.segment.Load()
	s.mu.Lock()
	tenants := slices.Collect(maps.Values(s.tenants)) // allTenants would sort them after each block
	s.mu.Unlock()
	for _, t := range tenants {
		t.mu.Lock()
		if t.head.rows > 0 {
			floor = min(floor, t.floor)
		}
		for _, c := range t.cuts {
			floor = min(floor, c.floor)
		}
		t.mu.Unlock()
	}
	return floor
}
