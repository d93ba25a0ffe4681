package client_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TestIngestersThatCatchUpAreNoOutage scales from three ingesters to five.
func TestIngestersThatCatchUpAreNoOutage(t *testing.T) {
	cluster := start(t, clienttest.Config{Names: []string{"node-0", "node-1", "node-2", "node-3", "node-4"}})
	must(t, cluster.Put(ingester, clienttest.Ring("node", 5, 8, time.Now())))
	cluster.Describe(func(name string, n *ringapi.Node) {
		n.Product = "tempod"
		n.Ingesters = &ringapi.IngesterView{}
		if name >= "node-3" {
			n.NotReady = "it is still catching up"
			n.CatchingUp = true
		}
	})
	c := dial(t, client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour, ReplicationFactor: 3})
	views, err := c.Views(t.Context())
	must(t, err)
	h := model.HeadlineOf(views...)
	if h.Verdict != model.Warning || !strings.HasPrefix(h.Text, "node-3 and node-4 are catching up") {
		t.Errorf("got the headline %s", h)
	}
	var states []model.ProcessState
	for _, p := range views[0].Processes() {
		states = append(states, p.State)
	}
	const want = "[up up up catching-up catching-up]"
	if got := fmt.Sprint(states); got != want {
		t.Errorf("got the states %s, want %s", got, want)
	}
	checkStop(t, c, "node-4 (it copies the spans that it has missed)", "node-0")
}

func TestARetiredSeedIsNoFailedNode(t *testing.T) {
	cluster := start(t, clienttest.Config{Names: []string{"node-0", "node-1", "node-2"}})
	c := dial(t, client.Config{Seeds: append(cluster.Seeds(), "127.0.0.1:1"), HeartbeatTimeout: time.Hour})
	must(t, cluster.Put(ingester, clienttest.Ring("node", 3, 8, time.Now())))
	if _, err := c.Views(t.Context()); err != nil {
		t.Errorf("got %v for a cluster with all its nodes", err)
	}
	must(t, cluster.Put(ingester, clienttest.Ring("absent", 1, 8, time.Now().Add(-2*time.Hour))))
	if _, err := c.Views(t.Context()); err == nil {
		t.Error("got no error, although the seed may be the instance that has failed")
	}
}
