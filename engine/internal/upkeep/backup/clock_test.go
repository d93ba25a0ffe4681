package backup

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
)

// Both buckets are disks of one machine, so their times jump with its clock.
func TestAJumpOfTheOnlyClockExpiresNothing(t *testing.T) {
	w := withLostBlock(t)
	w.must(retention.NewClock(w.src, quiet).Update(t.Context(), w.now))
	w.now = w.now.Add(year)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	if p, err := w.copy().Prune(t.Context(), Rule{Within: time.Hour}, w.now, false); err != nil || p.Kept != 3 {
		t.Errorf("got %+v and %v, want all three backups kept", p, err)
	}
	w.prune()
	w.want(1, 2)
}
