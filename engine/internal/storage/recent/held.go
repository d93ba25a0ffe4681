package recent

import "time"

// Held returns a range that covers the timestamps of the spans that are not in the bucket, or were uploaded less than
// visible ago. Both times are multiples of ten minutes. They are zero if the store has no such span.
func (s *Store) Held(visible time.Duration) (from, to time.Time) {
	var held timeRange
	now := s.cfg.Now()
	for _, t := range s.allTenants() {
		t.mu.Lock()
		held = held.union(t.head.timesFrom(0))
		for _, c := range t.cuts {
			if info := c.seg.Info(); info.Rows > 0 {
				held = held.union(rangeOf(info.Start, info.End))
			}
		}
		for _, b := range t.blocks {
			if b.uploaded.IsZero() || now.Sub(b.uploaded) < visible {
				held = held.union(rangeOf(b.meta.Start.UnixNano(), b.meta.End.UnixNano()))
			}
		}
		t.mu.Unlock()
	}
	if held == (timeRange{}) {
		return from, to
	}
	return time.Unix(held.From, 0), time.Unix(held.To, 0)
}
