package backoff

import (
	"math"
	"testing"
	"time"
)

func TestDelay(t *testing.T) {
	for _, c := range []struct {
		policy Policy
		retry  int
		want   time.Duration
	}{
		{Policy{First: 10, Max: 100}, 0, 10},
		{Policy{First: 10, Max: 100}, 3, 80},
		{Policy{First: 10, Max: 100}, 4, 100},
		{Policy{First: 10, Max: 100, Factor: 3}, 2, 90},
		{Policy{First: 200, Max: 100}, 0, 100},
		{Policy{First: 0, Max: 100}, math.MaxInt, 0},
		{Policy{First: 3, Max: math.MaxInt64}, math.MaxInt, math.MaxInt64},
	} {
		if got := c.policy.Delay(c.retry); got != c.want {
			t.Errorf("%+v, retry %d: got %d, want %d", c.policy, c.retry, got, c.want)
		}
	}
}

func TestJitter(t *testing.T) {
	seen := map[time.Duration]bool{}
	for range 100 {
		d := Policy{First: time.Second, Max: time.Minute, Jitter: 0.25}.Delay(2)
		if d < 3*time.Second || d > 4*time.Second {
			t.Fatalf("got %v, want 3s to 4s", d)
		}
		seen[d] = true
	}
	if len(seen) < 50 {
		t.Errorf("got %d different delays of 100, want nearly all to differ", len(seen))
	}
}
