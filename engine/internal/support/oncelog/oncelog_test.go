package oncelog

import (
	"strconv"
	"testing"
	"time"
)

func TestEachKeyIsDueOncePerPeriod(t *testing.T) {
	var f Filter
	start := time.Unix(1e9, 0)
	for _, step := range []struct {
		after      time.Duration
		keys, want int
	}{{0, 3, 3}, {time.Minute, 4, 1}, {period - 1, 10 * maxKeys, maxKeys - 4}, {period, 3, 3}} {
		got := 0
		for key := range step.keys {
			if f.Due(strconv.Itoa(key), start.Add(step.after)) {
				got++
			}
		}
		if got != step.want {
			t.Errorf("after %v: got %d of %d keys, want %d", step.after, got, step.keys, step.want)
		}
	}
}
