package replica_test

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// After an outage of the network all pairs must compare themselves. If these calls overload what the replicas share,
// they time out, and repeating them at once would keep the overload alive.
func TestAnOverloadEnds(t *testing.T) {
	const size = 36
	withFleet(t, size, func(f *fleet) {
		for _, m := range f.members {
			m.delay.Store(int64(time.Hour))
		}
		time.Sleep(time.Minute)
		f.setBottleneck(7 * time.Millisecond) // the calls of a healthy ring with spans take half of it
		for _, m := range f.members {
			m.delay.Store(0)
		}
		began := time.Now()
		for perSecond := int64(math.MaxInt); perSecond > size; {
			if time.Since(began) > 5*time.Minute {
				f.t.Fatalf("got %d calls a second after 5 minutes, want at most one for each of %d replicas", perSecond, size)
			}
			calls := f.calls.Load()
			time.Sleep(6 * time.Second)
			perSecond = (f.calls.Load() - calls) / 6
		}
		f.t.Logf("quiet after %s", time.Since(began))
		f.count()
	})
}

// After the restart of a zone, more than half of all pairs must compare themselves, and every count needs that too.
func TestCountsDoNotKeepAnOverloadAlive(t *testing.T) {
	testsize.OnlyLong(t)
	const size = 60
	withFleet(t, size, func(f *fleet) {
		f.setBottleneck(2500 * time.Microsecond)
		for n := 0; n < size; n += 3 {
			f.kill(fmt.Sprint("n", n))
		}
		f.load(10)
		for n := 0; n < size; n += 3 {
			f.start(fmt.Sprint("n", n))
			time.Sleep(300 * time.Millisecond)
		}
		began := time.Now()
		// Like a querier, a count tries the zones in turn. The test ends when the restarted zone answers.
		for slices.IndexFunc([]string{"0", "1", "2"}, func(zone string) bool { return f.confirm(zone) == nil }) != 0 {
			if time.Since(began) > 5*time.Minute {
				f.t.Fatalf("five minutes after the restart: got %v, want a confirmation", f.confirm("0"))
			}
			f.push(size, "")
			time.Sleep(4 * time.Second)
		}
		f.t.Logf("confirmed after %s", time.Since(began))
	})
}

// The count needs the slow replica, and must not spend its time on the replicas that hang.
func TestACountUsesASlowReplicaWhileAZoneHangs(t *testing.T) {
	const size = 36
	for _, zone := range []int{1, 2} { // one of them has the coordinator
		withFleet(t, size, func(f *fleet) {
			f.members[fmt.Sprint("n", 9-zone)].delay.Store(int64(300 * time.Millisecond))
			f.load(8)
			for n := zone; n < size; n += 3 {
				f.members[fmt.Sprint("n", n)].delay.Store(int64(time.Hour))
			}
			for range 3 {
				f.load(3)
				f.count()
			}
		})
	}
}
