package replica

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// In each case, a is asked for a search after c has left the ring.
func TestSearchAfterAnInstanceHasLeft(t *testing.T) {
	const marked, exact = "b cannot be reached, and may be the last one with spans of c, which has left", "<nil>"
	for name, c := range map[string]struct {
		before, after func(m *movingRing)
		want          string
	}{
		"the others respond": {nil, nil, exact},
		"b fails at once":    {nil, func(m *movingRing) { m.down = "bc" }, marked},
		"b fails after a has its spans": {nil, func(m *movingRing) {
			m.exchange()
			m.down = "bc"
		}, exact},
		"b fails, and c is back": {nil, func(m *movingRing) {
			m.down = "b"
			m.edit("c", func(i *ring.Instance) { i.Addr, i.Tokens = "c", []uint32{3 << 30} })
		}, exact},
		"b fails, and shared no span with c": {func(m *movingRing) {
			m.cfg.ZoneAwareness = true
			for id, zone := range map[string]string{"a": "x", "b": "y", "c": "y"} {
				m.edit(id, func(i *ring.Instance) { i.Zone = zone })
			}
		}, func(m *movingRing) { m.down = "bc" }, exact},
		"b failed long before": {func(m *movingRing) {
			m.down = "b"
			m.edit("b", func(i *ring.Instance) { i.Timestamp -= 7200 })
		}, nil, exact},
	} {
		m := newTripleRing(t)
		m.cfg.HeartbeatTimeout = time.Hour
		for id := range m.directPeers {
			m.edit(id, func(i *ring.Instance) { i.Timestamp = time.Now().Unix() })
		}
		if c.before != nil {
			c.before(m)
		}
		m.exchange()
		a := m.directPeers["a"]
		delete(m.desc.Instances, "c")
		m.down += "c"
		m.edit("a", func(*ring.Instance) {})
		a.reachable() // notices the change
		if c.after != nil {
			c.after(m)
		}
		if err := a.check(t.Context(), &query.Request{Tenant: "t"}); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}

// Each step is a letter for an instance that leaves or returns, "=" for exchanges, or "!" for a copy from c that fails.
func TestSeveralInstancesLeaveWithoutADrain(t *testing.T) {
	const exact = "<nil>"
	for steps, want := range map[string]string{
		"bc":    exact,
		"bcd":   "b, c and d have left without a drain",
		"b=c=d": exact,
		"bcdb":  exact,
		"!bc":   "b and c have left without a drain",
		"!b=c":  exact,
	} {
		m := newTripleRing(t)
		m.join("d", 1, 0)
		m.cfg.FollowsFactor, m.cfg.HeartbeatTimeout = true, time.Hour
		for id := range m.directPeers {
			m.edit(id, func(i *ring.Instance) {
				i.Timestamp, i.Versions = time.Now().Unix(), map[uint64]uint64{ring.MarkFactor: 3}
			})
		}
		m.exchange()
		a, all := m.directPeers["a"], m.desc.Clone()
		for step := range strings.SplitSeq(steps, "") {
			switch _, present := m.desc.Instances[step]; {
			case step == "=":
				m.exchange()
			case step == "!":
				for n := range byte(20) {
					if err := m.directPeers["c"].Push(t.Context(), "t", export(trace.ID{n, 1}, 1), time.Now()); err != nil {
						t.Fatal(err)
					}
				}
				m.refuseKeys = errors.New("broken")
				_ = a.refresh(t.Context(), a.conns["c"], time.Now(), 0, "")
				m.refuseKeys = nil
			case present:
				delete(m.desc.Instances, step)
			default:
				m.desc.Instances[step] = all.Instances[step]
			}
			m.edit("a", func(*ring.Instance) {})
			a.reachable() // notices the change
		}
		if err := decide(a.Reconciler, (*core).checkSoleCopies); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", steps, err, want)
		}
	}
}
