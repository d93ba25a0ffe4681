package replica

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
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
