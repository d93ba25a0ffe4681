package enginetest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
)

// The first process of a cluster with replication factor 3 refuses spans, and /ready reports that until a second one joins.
func TestReadinessWithoutReplicas(t *testing.T) {
	for apiServer, want := range map[string]int{"": http.StatusServiceUnavailable, "10.0.0.1": http.StatusOK} {
		t.Run("kubernetes="+apiServer, func(t *testing.T) {
			t.Setenv("KUBERNETES_SERVICE_HOST", apiServer)
			c := newCluster(t)
			first := c.add("all", "tempod-0", "a")
			awaitResponse := func(want int, refuses bool) {
				until(t, "the response of /ready", func() error {
					code, body, err := first.get("/ready")
					if err == nil && (code != want || strings.Contains(body, "spans are refused") != refuses) {
						err = fmt.Errorf("%d %s", code, body)
					}
					return err
				})
			}
			until(t, "the first ingester", func() error { return ringComplete(first, "/ingester/ring", 1) })
			awaitResponse(want, true)
			tr, rng := newTraffic(t, func() string { return first.addr("otlp-http") }, byRing, "ready"), rand.New(rand.NewPCG(1, 2))
			if tr.send(t.Context(), rng, 1, 1) == nil {
				t.Fatal("a single copy was acknowledged")
			}
			c.add("all", "tempod-1", "b").ready()
			awaitResponse(http.StatusOK, false)
			if err := tr.send(t.Context(), rng, 20, 1); err != nil {
				t.Fatal(err)
			}
		})
	}
}
