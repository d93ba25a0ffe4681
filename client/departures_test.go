package client_test

import (
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/engine/ring"
)

// TestDepartedIngestersCount lets ingester-3 leave the ring, as Tempo's do on SIGTERM with their recent traces on disk.
func TestDepartedIngestersCount(t *testing.T) {
	const refusal = "lacks the copies of ingester-3 (left "
	for _, tc := range []struct {
		name            string
		zoneAware       bool
		age             time.Duration
		sameZone, other string
	}{
		{"without zones", false, 0, refusal, refusal},
		{"with zones", true, 0, "yes", refusal},
		{"long ago", false, time.Hour, "yes", "yes"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			cluster := startIngesters(t, 3, tc.zoneAware)
			left := clienttest.Edit(cluster.Ring("ingester-0", ingester), "ingester-3", func(i *ring.Instance) {
				i.State, i.Tokens, i.Timestamp = ring.Left, nil, i.Timestamp+1
			})
			must(t, cluster.Put(ingester, left))
			views := viewsOf(t, dial(t, cluster.config()))
			for _, v := range views {
				v.Rings[0].Tombstones[0].At = v.At.Add(-tc.age)
			}
			for id, want := range map[string]string{"ingester-0": tc.sameZone, "ingester-1": tc.other} {
				if got := answer(t, views, id); !strings.Contains(got, want) {
					t.Errorf("can-stop %s: got %q, want %q", id, got, want)
				}
			}
		})
	}
}
