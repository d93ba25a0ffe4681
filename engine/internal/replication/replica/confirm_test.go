package replica

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// newTripleRing returns three replicas that each own every span.
func newTripleRing(t *testing.T) *movingRing {
	m := newMovingRing(t, 0)
	m.cfg.ReplicationFactor = 3
	m.edit("a", func(*ring.Instance) {})
	m.exchange()
	return m
}

// wantConfirm asks replica a to confirm the lowest keys.
func (m *movingRing) wantConfirm(when, want string) {
	m.t.Helper()
	err := m.directPeers["a"].Confirm(m.t.Context(), "t", []ring.TokenRange{{First: 0, Last: 100}})
	if !strings.Contains(fmt.Sprint(err), want) {
		m.t.Errorf("%s: got %v, want %s", when, err, want)
	}
}

func TestAReplicaThatReturnsDuringAConfirmationIsNotEqual(t *testing.T) {
	m := newTripleRing(t)
	m.join("d", math.MaxUint32, 0) // owns none of the lowest keys
	m.down = "bc"
	m.exchange()
	a := m.directPeers["a"]
	m.called = func() { a.conns["b"].failed.Store(false) } // as an exchange does that still leaves out the latest spans
	m.wantConfirm("b answers while d is compared", "b, c cannot be reached")
}

func TestQuorumsOfEarlierRingsCount(t *testing.T) {
	m := newTripleRing(t)
	m.join("d", 1000, 0) // the owners of the lowest keys were a, b and c, and are d, a and b
	m.down = "b"
	m.exchange()
	m.wantConfirm("one earlier owner is down", "<nil>")
	m.down = "bc"
	m.exchange()
	m.wantConfirm("two are down", "b, c cannot be reached")
}

func TestAConfirmationNamesTheDisksThatItHasHeard(t *testing.T) {
	m := newTripleRing(t)
	for n, id := range []string{"a", "b", "c"} {
		m.directPeers[id].NoteDisk(uint64(0xa + n))
	}
	for down, want := range map[string][]uint64{"": {0xa, 0xb, 0xc}, "b": {0xa, 0xc}} {
		m.down = down
		m.exchange()
		got, err := m.directPeers["a"].missingPushes(t.Context(), &query.Request{Tenant: "t", Confirm: true})
		if slices.Sort(got); err != nil || !slices.Equal(got, want) {
			t.Errorf("while %q is down: got %x and %v, want %x", down, got, err, want)
		}
	}
}

func TestAllAreCompleteOnlyAfterEachHasCopiedFromEach(t *testing.T) {
	m := newTripleRing(t)
	a, since := m.directPeers["a"], time.Now()
	expect := func(when string, want bool) {
		t.Helper()
		if got := a.AllAreComplete(t.Context(), since); got != want {
			t.Errorf("%s: got %t, want %t", when, got, want)
		}
	}
	expect("before a comparison", false)
	m.down = "c"
	m.exchange()
	m.down = ""
	expect("while c has not compared", false)
	a.conns["b"].link.missing["t"], m.refuseKeys = 1, errors.New("connection lost")
	for _, to := range a.reachable() {
		_ = a.refresh(t.Context(), to, time.Now(), 0, "")
	}
	expect("after a comparison without the copy", false)
	m.refuseKeys = nil
	since = time.Now()
	m.exchange()
	since = since.Add(-time.Second) // a response counts from before its call
	expect("after all have compared", true)
	m.directPeers["b"].NoteDisk(7)
	expect("while b is on another disk than the ring shows", false)
}

func TestAQuerierThatMissedAnUndoneChangeHasAnotherView(t *testing.T) {
	r := &Reconciler{cfg: Config{View: func() uint64 { return 7 }, ViewTime: func() int64 { return 100 }}}
	for _, c := range []struct {
		view uint64
		time int64
		want string
	}{{7, 100, "<nil>"}, {7, 0, "<nil>"}, {7, 101, "<nil>"}, {7, 99, query.OtherView}, {8, 100, query.OtherView}} {
		if got := fmt.Sprint(r.checkView(&query.Request{View: c.view, ViewTime: c.time})); got != c.want {
			t.Errorf("view %d of time %d: got %s, want %s", c.view, c.time, got, c.want)
		}
	}
}
