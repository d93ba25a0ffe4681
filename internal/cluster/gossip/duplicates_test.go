package gossip

import (
	"testing"
	"time"
)

func TestRecent(t *testing.T) {
	r := newDuplicateFilter()
	began := time.Unix(1000, 0)
	for _, step := range []struct {
		msg   string
		after time.Duration
		again bool
	}{
		{"a", 0, false}, {"b", 0, false}, {"a", 0, true}, {"a", duplicateWindow/2 - 1, true},
		{"a", duplicateWindow / 2, true}, {"c", duplicateWindow / 2, false}, {"a", duplicateWindow - 1, true},
		{"a", duplicateWindow, false}, {"c", duplicateWindow, true},
		{"a", 3 * duplicateWindow, false}, {"c", 3 * duplicateWindow, false}, {"c", 3 * duplicateWindow, true},
	} {
		if got := r.seenBefore([]byte(step.msg), began.Add(step.after)); got != step.again {
			t.Errorf("%s after %s: again %v", step.msg, step.after, got)
		}
	}
}
