package model_test

import (
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// TestNodesWithOneName kills one of three processes whose nodes are all named after their machine.
func TestNodesWithOneName(t *testing.T) {
	for name, node := range map[string]func(i int) wire.Node{
		"own hosts": func(i int) wire.Node {
			return wire.Node{Name: fmt.Sprintf("machine-%08x", i), Addr: fmt.Sprintf("10.0.0.%d:7946", i+1)}
		},
		"the name is the ID of the dead one": func(i int) wire.Node {
			return wire.Node{Name: fmt.Sprintf("ingester-2-%08x", i), Addr: fmt.Sprintf("10.0.0.%d:7946", i+1)}
		},
		"one host, published IDs": func(i int) wire.Node {
			return wire.Node{Name: fmt.Sprintf("machine-%08x", i), Addr: fmt.Sprintf("10.0.0.1:%d", 7946+i),
				Meta: wire.Meta{Instance: fmt.Sprintf("ingester-%d", i)}}
		},
	} {
		v := viewOf(clienttest.Ring("ingester", 3, 8, noon), []wire.Node{node(0), node(1), node(2)})
		s := model.Build(v, model.Options{Failed: map[string]model.Contact{node(2).Addr: model.Refused}})
		for i, want := range []model.Health{model.Healthy, model.Healthy, model.Unhealthy} {
			if got := s.Rings[0].Instances[i]; got.Health != want {
				t.Errorf("%s: %s is %s (%s), want %s", name, got.ID, got.Health, got.Evidence, want)
			}
		}
	}
}

// TestRestartAtAnotherAddress checks that the dead node of an earlier process does not hide the running one.
func TestRestartAtAnotherAddress(t *testing.T) {
	d := clienttest.Ring("ingester", 3, 8, noon)
	nodes := append(nodesOf(d), wire.Node{Name: "ingester-0-ffffffff", Addr: "10.0.0.1:7947", State: wire.NodeDead})
	s := model.Build(viewOf(d, nodes), model.Options{Probes: &model.Probes{}, AssumeReady: true})
	if got := s.Rings[0].Instances[0]; !got.Confirmed() {
		t.Errorf("got readiness %s (%s), want it confirmed", got.Readiness, got.Evidence)
	}
}
