package replica_test

import (
	"testing"
	"time"
)

// The replica responds to the comparison of a confirmation, and hangs before it sends the span that is missing.
func TestACountDoesNotWaitLongForAReplicaThatHangsAfterItsResponse(t *testing.T) {
	const most = 150 * time.Millisecond
	withFleet(t, 3, func(f *fleet) {
		holder, x := f.members["n1"], span{key: 1}
		arrivals, err := holder.store.add(x)
		if err != nil {
			f.t.Fatal(err)
		}
		holder.process.Load().Received(simTenant, time.Now(), arrivals)
		time.Sleep(time.Millisecond)
		time.AfterFunc(50*time.Millisecond, func() { holder.delay.Store(int64(time.Hour)) })
		if took := f.count(); took > most {
			f.t.Errorf("got a confirmation after %s, want it within %s", took, most)
		}
	})
}
