package wal

import (
	"sync"
	"time"
)

// The CPU time of S2 grows with the number of matches. Spans that mostly repeat their attributes have few, long ones,
// and shrink to a fraction. Prose, floats and IDs have a short match every few bytes: S2 only halves them, and takes
// several times the CPU time of writing the other half. That pays only if the disk is short of time or space. While
// it has both, [Log.SetSpareBytes] lets such records go to the log as they are.
const (
	// minSkipped is the size below which this rule does not apply, because a sync costs far more than S2 then.
	minSkipped = 16 << 10
	// poorShare calls a result poor if more than 1/poorShare of the record remains. It bounds how much more the disk has
	// to write for a load of one kind.
	poorShare = 3
	// maxSkips is the most records between two that are compressed to see whether the result is still poor.
	maxSkips = 31
	// maxDebt lets a disk that is mostly idle have a slow write now and then.
	maxDebt = 250 * time.Millisecond
)

// SetSpareBytes sets the size up to which the log may trade space for CPU time, by not compressing large records that
// compress poorly. The default is 0.
func (l *Log) SetSpareBytes(n int64) { l.spare.Store(n) }

// compression decides which records are compressed. Safe for concurrent use.
type compression struct {
	mu sync.Mutex
	// period grows with each poor result and ends with a good one. So if records of both kinds alternate, most of them
	// are compressed.
	period, skips int
	hasSpace      bool
	rested        time.Time // from then on, the disk has been idle for as long as it was writing
}

// isDue reports whether to compress a record of a size. If so, pass the result to compressed.
func (c *compression) isDue(size int) bool {
	if size < minSkipped {
		return size >= minCompress
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.skips == 0 || !c.hasSpace || time.Until(c.rested) > maxDebt {
		return true
	}
	c.skips--
	return false
}

// compressed notes the sizes of a record before and after compression.
func (c *compression) compressed(size, stored int) {
	if size < minSkipped {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if stored > size/poorShare {
		c.skips, c.period = c.period, min(2*c.period+1, maxSkips)
	} else {
		c.skips, c.period = 0, 0
	}
}

// wrote notes a write that has just ended, and whether the disk has space for larger ones.
func (c *compression) wrote(began time.Time, hasSpace bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	took := time.Since(began)
	debt := min(max(c.rested.Sub(began), 0), 2*maxDebt) // a long busy period is soon forgotten
	c.rested, c.hasSpace = began.Add(debt+2*took), hasSpace
}
