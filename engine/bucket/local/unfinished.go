package local

import "time"

// RemoveUnfinished removes the files of interrupted writes that have not changed for some time, to free their space
// sooner than [Open] would. A Put that is still at work on such a file fails and leaves the old state.
func (b *Bucket) RemoveUnfinished(age time.Duration) error {
	return b.removeUnfinished(time.Now().Add(-age))
}
