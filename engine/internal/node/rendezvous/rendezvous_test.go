package rendezvous

import (
	"strconv"
	"testing"
)

func TestNewServerTakesOnlyItsShare(t *testing.T) {
	moved := 0
	for i := range 4000 {
		before, after := Owner([]string{"a", "b", "c"}, strconv.Itoa(i)), Owner([]string{"c", "d", "b", "a"}, strconv.Itoa(i))
		if after == "d" {
			moved++
		} else if after != before {
			t.Fatalf("key %d moved from %s to %s, want it to stay or move to d", i, before, after)
		}
	}
	if moved < 900 || moved > 1100 {
		t.Errorf("%d of 4000 keys moved, want about 1000", moved)
	}
}
