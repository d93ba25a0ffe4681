package recent

import "time"

// Backlog returns the arrival of the oldest span that is not in the bucket, or the zero time if there is no such span.
// usual is the age at which spans are normally cut into a block and uploaded.
//
// Backlog looks at every place where a span can wait, so the result does not depend on which step fails or hangs.
func (s *Store) Backlog() (oldest time.Time, usual time.Duration) {
	note := func(arrival int64) {
		if at := time.Unix(0, arrival); oldest.IsZero() || at.Before(oldest) {
			oldest = at
		}
	}
	for _, t := range s.allTenants() {
		t.mu.Lock()
		if t.head.rows > 0 {
			note(t.head.oldest)
		}
		for _, c := range t.cuts {
			if c.cols.Rows > 0 {
				note(c.head.oldest)
			}
		}
		for _, b := range t.blocks {
			if b.uploaded.IsZero() && s.cfg.Upload != nil {
				note(b.oldest)
			}
		}
		t.mu.Unlock()
	}
	return oldest, s.cfg.MaxAge
}
