package enginetest

import (
	"fmt"
	"sync"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestChangingTheReplicationFactor goes from factor 3 to 1 and back under load, as the manual says. The
// process with the distributor and the querier gets each factor after the ingesters, or before them.
func TestChangingTheReplicationFactor(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	t.Run("ingesters first", func(t *testing.T) { changeFactor(t, false) })
	t.Run("ingesters last", func(t *testing.T) { changeFactor(t, true) })
}

func changeFactor(t *testing.T, frontFirst bool) {
	t.Parallel()
	const ingesters = 3
	c := newClusterWithTimeout(t, "20s") // the wait after a raise lasts so long
	c.edit("zone_awareness_enabled: true", "zone_awareness_enabled: false")
	for n := range ingesters {
		c.add("ingester", fmt.Sprint("ingester-", n), "a")
	}
	front := c.add("distributor,querier,query-frontend", "front", "a")
	until(t, "the ring is complete", func() error { return ringComplete(front, "/ingester/ring", ingesters) })
	front.ready()
	var pause sync.RWMutex // there is one front
	finish := steadyLoad(t, front, &pause, byRing)
	operate := func() *operator { return newOperator(t, front) } // its port changes with a restart
	doctor := func(text string) { operate().await(text, "doctor", "--rule", "factor-change") }
	restartFront := func() {
		pause.Lock()
		defer pause.Unlock()
		c.restart(front, ingesters)
	}
	for _, factors := range [][2]int{{3, 1}, {1, 3}} {
		c.edit(fmt.Sprint("replication_factor: ", factors[0]), fmt.Sprint("replication_factor: ", factors[1]))
		if frontFirst {
			restartFront()
			doctor(fmt.Sprintf("replication_factor %d, follows the ingesters: front", factors[1]))
		}
		for k, n := range c.nodes[:ingesters] {
			if k == 0 && factors[0] == 1 { // no other ingester has its spans
				operate().run(0, "can stop now", "drain", n.name, "--yes")
			}
			c.restart(n, ingesters)
			if k < ingesters-1 {
				doctor("is safe: restart the next ingester")
			}
		}
		if !frontFirst {
			doctor(fmt.Sprintf("is safe: give the other processes replication_factor %d", factors[1]))
			restartFront()
		}
		doctor("no findings")
	}
	operate().await("yes", "can-stop", "ingester-0")
	finish()
}
