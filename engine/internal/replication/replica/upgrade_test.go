package replica_test

import (
	"fmt"
	"testing"
	"time"
)

// During an upgrade, a count compares directly with each replica of the earlier release. It begins with two of these
// comparisons, and must not need one round trip for every two replicas.
func TestACountInAHalfUpgradedRingTakesFewRoundTrips(t *testing.T) {
	const size, roundTrip = 60, 20 * time.Millisecond
	withFleet(t, size, func(f *fleet) {
		for n := range size {
			id := fmt.Sprint("n", n)
			f.members[id].delay.Store(int64(roundTrip))
			if n%3 != 0 {
				f.kill(id)
				f.members[id].released = true
				f.start(id)
			}
		}
		f.load(6)
		if got, want := f.count(), 10*roundTrip; got > want {
			f.t.Errorf("got a confirmation after %s, want at most %s", got, want)
		}
	})
}
