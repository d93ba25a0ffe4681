package replica_test

import (
	"encoding/binary"
	"testing"
	"time"
)

// A distributor that knows a new instance can have a span acknowledged by that instance and by one former owner. If
// gossip has told no other replica, the owners that lack the span are a quorum of their ring.
func TestACountCopiesASpanThatOnlyOneKnownOwnerHas(t *testing.T) {
	for _, size := range []int{3, 12} {
		withFleet(t, size, func(f *fleet) {
			for range 8 { // at several moments between two of the routine comparisons
				x := span{key: f.rng.Uint64()}
				binary.BigEndian.PutUint64(x.id[:], f.rng.Uint64())
				owners := f.owners(x)
				holder, counter := owners[0], owners[1]
				arrivals, err := f.members[holder.ID].store.add(x)
				if err != nil {
					f.t.Fatal(err)
				}
				f.members[holder.ID].process.Load().Received(simTenant, time.Now(), arrivals, nil)
				time.Sleep(time.Millisecond)
				err = f.confirm(counter.Zone)
				if has := f.members[counter.ID].store.has(x.key); err != nil || !has {
					f.t.Errorf("%d replicas: got the error %v, and %s has the span of %s: %t; want a confirmation with it",
						size, err, counter.ID, holder.ID, has)
				}
				time.Sleep(3100 * time.Millisecond)
			}
		})
	}
}

// The replica responds to the comparison of a confirmation, and hangs before it sends the span that is missing.
func TestACountDoesNotWaitLongForAReplicaThatHangsAfterItsResponse(t *testing.T) {
	const most = 450 * time.Millisecond
	withFleet(t, 3, func(f *fleet) {
		holder, x := f.members["n1"], span{key: 1}
		arrivals, err := holder.store.add(x)
		if err != nil {
			f.t.Fatal(err)
		}
		holder.process.Load().Received(simTenant, time.Now(), arrivals, nil)
		time.Sleep(time.Millisecond)
		time.AfterFunc(50*time.Millisecond, func() { holder.delay.Store(int64(time.Hour)) })
		if took := f.count(); took > most {
			f.t.Errorf("got a confirmation after %s, want it within %s", took, most)
		}
	})
}
