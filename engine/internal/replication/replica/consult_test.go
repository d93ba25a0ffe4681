package replica

import (
	"slices"
	"testing"
	"time"
)

func TestOnlyTheFirstCoordinatorIsLeftOutForBeingSlow(t *testing.T) {
	const quick, slow = time.Millisecond, time.Second
	for _, c := range []struct {
		latencies []time.Duration
		leftOut   int
	}{
		{nil, 0},
		{[]time.Duration{quick, slow}, 0},
		{[]time.Duration{slow}, 1},
		{[]time.Duration{slow, quick, slow}, 1},
		{[]time.Duration{slow, slow, quick}, 0}, // an overload, in which a third coordinator would add surveys
	} {
		all := make([]*conn, len(c.latencies))
		for n, latency := range c.latencies {
			all[n] = new(conn)
			all[n].latency.Store(int64(latency))
		}
		if got := withoutSlowFirst(all, slowFrom); !slices.Equal(got, all[c.leftOut:]) {
			t.Errorf("latencies %v: got %d coordinators, want the last %d", c.latencies, len(got), len(all)-c.leftOut)
		}
	}
}
