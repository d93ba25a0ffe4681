package client_test

import (
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TestCanStopWaitsForAJoiningInstance makes an instance ACTIVE during the probes, which follow the reading of the views.
func TestCanStopWaitsForAJoiningInstance(t *testing.T) {
	cluster, now := start(t, clienttest.Config{}), time.Now()
	joining := clienttest.Edit(clienttest.Ring("node", 3, 8, now), "node-1", func(i *ring.Instance) { i.State = ring.Joining })
	must(t, cluster.Put(ingester, joining))
	c := dial(t, client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour})
	check := func(when string, want bool) {
		t.Helper()
		result, _, err := c.CanStop(t.Context(), model.StopRequest{IDs: []string{"node-0"}})
		if err != nil || result.OK != want {
			t.Errorf("%s: got %+v and %v, want OK %t", when, result, err, want)
		}
	}
	check("node-1 stays JOINING", false)

	activate := sync.OnceFunc(func() {
		active := clienttest.Edit(joining, "node-1", func(i *ring.Instance) { i.State, i.Timestamp = ring.Active, i.Timestamp+1 })
		if err := cluster.Put(ingester, active); err != nil {
			t.Error(err)
		}
	})
	cluster.Describe(func(string, *ringapi.Node) { activate() })
	check("node-1 becomes ACTIVE", true)
}
