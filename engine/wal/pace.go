package wal

import "time"

// A sync costs the same for one small record as for fifty, in CPU time and in the operations that a disk may do each
// second. On a fast disk, groups that follow each other at once stay small. So with [Options.MaxPause], a group of
// several small records makes the next one wait for more. A single writer never waits, nor do large records.
const (
	// pausePerRecord still allows 4,000 records a second, however few the writers are.
	pausePerRecord = 250 * time.Microsecond
	// largeGroup is the size from which writing a group costs more than its sync.
	largeGroup = 128 << 10
)

// pauseAfter returns the least time from the start of a group's write to that of the next one. On a slow disk, it has
// passed when the sync returns.
func (l *Log) pauseAfter(g *group) time.Duration {
	if len(g.sums) < 2 || len(*g.drafts) >= largeGroup {
		return 0
	}
	return min(time.Duration(len(g.sums))*pausePerRecord, l.opt.MaxPause)
}
