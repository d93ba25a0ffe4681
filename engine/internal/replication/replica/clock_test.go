package replica

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// The clock of a goes back, c leaves, and b fails. Only a comparison with b that began after c had left shows that
// a has the spans which those two shared, whatever its date.
func TestDepartureAfterAStepBack(t *testing.T) {
	for _, compared := range []string{"before", "meanwhile", "afterwards"} {
		m, ahead := newTripleRing(t), 10*time.Second
		m.cfg.HeartbeatTimeout = time.Hour
		for id := range m.directPeers {
			m.edit(id, func(i *ring.Instance) { i.Timestamp = time.Now().Unix() })
		}
		a := m.directPeers["a"]
		a.Reconciler.cfg.Now = func() time.Time { return time.Now().Add(ahead) }
		compare := func() {
			a.reachable()
			if err := a.refresh(t.Context(), a.conns["b"], time.Now().Add(ahead), 0, ""); err != nil {
				t.Fatal(err)
			}
		}
		leave := func() {
			ahead, m.called = 0, nil
			delete(m.desc.Instances, "c")
			m.edit("a", func(*ring.Instance) {})
			a.reachable() // notices the change
		}
		want := "b cannot be reached"
		switch compared {
		case "before":
			compare()
			leave()
		case "meanwhile":
			m.called = leave
			compare()
		default:
			compare()
			leave()
			compare()
			want = "<nil>"
		}
		m.down = "bc"
		if err := a.check(t.Context(), &query.Request{Tenant: "t"}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("compared %s: got %v for a search, want %s", compared, err, want)
		}
		lastCopies := decide(a.Reconciler, func(c *core, now time.Time) map[string]bool {
			return c.mayHaveLastCopies(nil, now)
		})
		if got, want := lastCopies["b"], compared != "afterwards"; got != want {
			t.Errorf("compared %s: got %v for whether a confirmation needs b, want %v", compared, got, want)
		}
	}
}
