package replica

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// newTripleRing returns three replicas that each own every span. Nothing has changed for a long time.
func newTripleRing(t *testing.T) *movingRing {
	m := newMovingRing(t, 0)
	m.cfg.ReplicationFactor = 3
	m.edit("a", func(*ring.Instance) {})
	m.exchange()
	for _, r := range m.directPeers {
		r.core.left, r.core.changed = time.Time{}, time.Time{}
	}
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
	a.core.changed = time.Time{}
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
	m.wantConfirm("two are down", "b, c cannot be reached, and may have stored spans before the owners changed")
	m.directPeers["a"].core.changed = time.Now().Add(-2 * time.Hour)
	m.wantConfirm("their spans are in blocks", "<nil>")
}

func TestAReplicaThatHasLeftCountsForTheQuorumsOfEarlierRings(t *testing.T) {
	m := newTripleRing(t)
	m.join("d", 1000, 0)
	m.join("e", 2000, 0) // the owners of the lowest keys were a, b and c, and are d, e and a
	m.exchange()
	m.down = "c"
	delete(m.desc.Instances, "b")
	m.edit("a", func(*ring.Instance) {})
	m.wantConfirm("one earlier owner has left, and one is down", "c cannot be reached, and may have the last copy")
	m.down = ""
	m.exchange()
	m.down = "c"
	m.wantConfirm("its spans were copied in between", "<nil>")
}

func TestAComparisonWithoutTheCopyDoesNotCoverALoss(t *testing.T) {
	m := newTripleRing(t)
	a := m.directPeers["a"]
	a.core.left = time.Now()
	to := a.conns["b"]
	to.link.missing["t"] = 1
	m.refuseKeys = errors.New("connection lost")
	if err := a.refresh(t.Context(), to, time.Now(), 0, ""); !errors.Is(err, m.refuseKeys) {
		t.Fatalf("got %v, want the error of the copy", err)
	}
	m.down, m.refuseKeys = "b", nil
	m.wantConfirm("b failed between comparison and copy", "b cannot be reached, and the replicas of these tokens have changed")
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
