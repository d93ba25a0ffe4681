package enginetest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestThreeProcessesWithAllComponents sends spans to one of three processes and
// queries each of them, also after one was killed.
func TestThreeProcessesWithAllComponents(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	for _, zone := range []string{"a", "b", "c"} {
		c.add("all", "tempod-"+zone+"-0", zone)
	}
	until(t, "every process sees all three", func() error {
		var all error
		for _, n := range c.nodes {
			for _, page := range []string{"/ingester/ring", "/distributor/ring", "/querier/ring", "/live-store/ring", "/backend-worker/ring"} {
				if err := ringComplete(n, page, 3); err != nil {
					all = errors.Join(all, fmt.Errorf("%s %s: %w", n.name, page, err))
				}
			}
		}
		return all
	})
	for _, n := range c.nodes {
		n.ready()
	}
	rng := rand.New(rand.NewPCG(1, 2))
	tr := newTraffic(t, func() string { return c.nodes[int(rng.Uint32()%3)].addr("otlp-http") }, byRing, "alike")
	for range 30 {
		if err := tr.send(t.Context(), rng, 3, 5); err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range c.nodes {
		tr.checkReplicated(n.http, 3)
	}
	c.nodes[1].kill()
	for _, n := range []*node{c.nodes[0], c.nodes[2]} {
		api{n.http, byRing}.allWhole(t, tr.acknowledged())
	}
}
