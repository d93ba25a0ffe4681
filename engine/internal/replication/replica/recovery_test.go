package replica_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// A hanging replica may be a member of the survey, its coordinator, or the peer of an exchange.
func TestACountDoesNotWaitForAReplicaThatHasJustBegunToHang(t *testing.T) {
	const most = 400 * time.Millisecond
	for _, size := range []int{3, 12} {
		withFleet(t, size, func(f *fleet) {
			for n := range size {
				zone, m := fmt.Sprint((n+1)%3), f.members[fmt.Sprint("n", n)]
				m.delay.Store(int64(time.Hour))
				began := time.Now()
				if err := f.confirm(zone); err != nil || time.Since(began) > most {
					f.t.Errorf("%d replicas, n%d hangs: got %v after %s, want a confirmation within %s", size, n, err,
						time.Since(began), most)
				}
				m.delay.Store(0)
				f.load(8)
			}
		})
	}
}

func TestTenantsHaveDifferentCoordinators(t *testing.T) {
	const size = 12
	withFleet(t, size, func(f *fleet) {
		for n := range 40 {
			err := f.members["n0"].process.Load().Confirm(f.t.Context(), fmt.Sprint("t", n), []ring.TokenRange{})
			if err != nil {
				f.t.Fatal(err)
			}
		}
		coordinators := 0
		for _, m := range f.members {
			if m.consulted.Load() {
				coordinators++
			}
		}
		if coordinators < size/2 {
			f.t.Errorf("got %d coordinators for 40 tenants, want at least half of the %d replicas", coordinators, size)
		}
	})
}

// After a change of the ring, each replica reads all its trace IDs. That takes three seconds here.
func TestSurveysDoNotWaitForAScan(t *testing.T) {
	withFleet(t, 12, func(f *fleet) {
		f.load(5)
		slow := f.members["n4"].store
		slow.setScanTime(3 * time.Second / time.Duration(slow.SpansSince(simTenant, time.Time{})))
		f.kill("n1")
		delete(f.desc.Instances, "n1")
		f.publish()
		began := time.Now()
		sums, err := f.Sums(f.t.Context(), "n4", &peerpb.SumsRequest{})
		if err != nil || sums.GetFrom() <= sums.GetNow() || time.Since(began) > 100*time.Millisecond {
			f.t.Errorf("got %v and %v after %s, want at once sums that vouch for nothing", sums, err, time.Since(began))
		}
		slow.setScanTime(0)
		f.load(10)
		time.Sleep(2 * time.Second)
		f.wantNoneMissing("after the scan")
	})
}

// A replica with a new disk copies its share in seconds. Meanwhile it says what is left, and is not ready.
func TestALargeCopyIsPacedAndReported(t *testing.T) {
	const spans, scanTakes = 50_000, time.Microsecond
	withFleet(t, 3, func(f *fleet) {
		f.push(spans, "")
		time.Sleep(2 * time.Second)
		for _, m := range f.members {
			m.store.setScanTime(scanTakes)
		}
		f.kill("n1")
		fresh := f.members["n1"]
		fresh.store.clear()
		f.start("n1")
		began, estimated := time.Now(), time.Time{}
		for r := fresh.process.Load(); r.CaughtUp() != nil; time.Sleep(100 * time.Millisecond) {
			if left := r.Recovery(); left.Takes > 0 && estimated.IsZero() {
				estimated = time.Now().Add(left.Takes)
			}
		}
		took, unpaced := time.Since(began), spans*2*copyFactor*scanTakes // sending and storing
		f.wantNoneMissing("when it is ready")
		if took < unpaced*3/2 || took > 3*unpaced || fresh.store.copied != spans {
			f.t.Errorf("got %d copies in %s, want %d in about twice the %s of their work", fresh.store.copied, took, spans,
				unpaced)
		}
		if off := time.Since(estimated).Abs(); off > took/2 {
			f.t.Errorf("the first estimate was off by %s, want at most half of %s", off, took)
		}
	})
}

// On a busy machine, a batch of the usual size takes longer than a call may.
func TestACopyAdvancesOnASlowMachine(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		const batch = 1 << 14
		f.push(batch+1000, "")
		time.Sleep(2 * time.Second)
		for _, m := range f.members {
			m.store.setScanTime(12 * time.Second / copyFactor / batch)
		}
		f.kill("n1")
		f.members["n1"].store.clear()
		f.start("n1")
		time.Sleep(2 * time.Minute)
		f.wantNoneMissing("after two minutes")
	})
}

func TestReplicasThatDoNotRespondDoNotBlockAStart(t *testing.T) {
	withFleet(t, 6, func(f *fleet) {
		f.kill("n1")
		f.members["n2"].delay.Store(int64(time.Hour))
		f.kill("n0")
		f.start("n0")
		r := f.members["n0"].process.Load()
		if err := r.CaughtUp(); err == nil {
			f.t.Error("got a replica that is ready before it has called another one, want it to wait")
		}
		time.Sleep(2 * time.Second)
		if err := r.CaughtUp(); err != nil {
			f.t.Errorf("after two seconds: got %v, want it to be ready", err)
		}
	})
}

// Each other replica has too few of the missed spans for a large copy, but together they take long.
func TestAReplicaThatHasMissedManyPushesDeclines(t *testing.T) {
	withFleet(t, 12, func(f *fleet) {
		m := f.members["n0"]
		m.store.setScanTime(time.Millisecond / copyFactor)
		f.push(8000, "0")
		began := time.Now()
		err := m.process.Load().ConfirmOrDecline(f.t.Context(), simTenant)
		if why, _ := errors.AsType[gap.Gap](err); why.Code != gap.Copying || time.Since(began) > time.Second/2 {
			f.t.Errorf("got %v after %s, want a decline within half a second", err, time.Since(began))
		}
		time.Sleep(time.Minute)
		f.wantNoneMissing("a minute after the decline")
	})
}
