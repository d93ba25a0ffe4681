package catalog

import (
	"testing"
	"time"
)

func TestOneSlowListingDoesNotDelayTheNext(t *testing.T) {
	var cost ListCost
	for _, step := range []struct{ took, want time.Duration }{
		{2 * time.Second, 2 * time.Second}, {time.Hour, 2 * time.Second},
		{time.Minute, time.Minute}, {time.Second, time.Second},
	} {
		cost.Note(step.took)
		if got := cost.Usual(); got != step.want {
			t.Errorf("after a listing of %s: got %s, want %s", step.took, got, step.want)
		}
	}
}
