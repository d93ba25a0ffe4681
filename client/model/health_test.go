package model_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// nodesOf returns a living node for each instance of a ring, named as usual: the id and a random suffix.
func nodesOf(d *ring.Desc) []wire.Node {
	var out []wire.Node
	for n, id := range idsOf(d) {
		out = append(out, wire.Node{Name: id + "-0a1b2c3d", Addr: fmt.Sprintf("10.0.0.%d:7946", n+1)})
	}
	return out
}

func viewOf(d *ring.Desc, nodes []wire.Node) *gossip.View {
	return &gossip.View{From: "10.0.0.1:7946", At: noon, Nodes: nodes,
		Pairs: []wire.Pair{{Key: ingester, Codec: ring.Codec, Value: ring.EncodeValue(d)}}}
}

// TestFreshHeartbeatIsNotEnough kills one of three ingesters in every way in which that is seen before its heartbeat times
// out: no view may call it healthy, and no other ingester can stop.
func TestFreshHeartbeatIsNotEnough(t *testing.T) {
	const victim, node = "ingester-2", "10.0.0.3:7946"
	cases := map[string]struct {
		break_   func(*gossip.View)
		failed   map[string]model.Contact
		health   model.Health
		evidence string
		verdict  model.Verdict
	}{
		"nothing is wrong": {health: model.Healthy, evidence: "fresh heartbeat, node alive", verdict: model.OK},
		"dead in gossip": {break_: func(v *gossip.View) { v.Nodes[2].State = wire.NodeDead },
			health: model.Unhealthy, evidence: "dead", verdict: model.Warning},
		"left gossip, entry stayed": {break_: func(v *gossip.View) { v.Nodes[2].State = wire.NodeLeft },
			health: model.Unhealthy, evidence: "left", verdict: model.Warning},
		"suspected": {break_: func(v *gossip.View) { v.Nodes[2].State = wire.NodeSuspect },
			health: model.HealthUnknown, evidence: "suspects", verdict: model.Warning},
		"no longer listed": {break_: func(v *gossip.View) { v.Nodes = v.Nodes[:2] },
			health: model.HealthUnknown, evidence: "no gossip node", verdict: model.Warning},
		"connection refused": {failed: map[string]model.Contact{node: model.Refused},
			health: model.Unhealthy, evidence: "refused", verdict: model.Warning},
		"does not respond": {failed: map[string]model.Contact{node: model.Unanswered},
			health: model.HealthUnknown, evidence: "does not respond", verdict: model.Warning},
		"restarted under another name": {break_: func(v *gossip.View) {
			old := v.Nodes[2]
			old.Name, old.State = victim+"-ffffffff", wire.NodeDead
			v.Nodes = append(v.Nodes, old)
		}, health: model.Healthy, evidence: "alive", verdict: model.OK},
	}
	for name, c := range cases {
		v := viewOf(clienttest.Ring("ingester", 3, 64, noon), nodesOf(clienttest.Ring("ingester", 3, 1, noon)))
		if c.break_ != nil {
			c.break_(v)
		}
		s := model.Build(v, model.Options{ReplicationFactor: 3}).WithFailed(c.failed)
		r, _ := s.Ring("ingester")
		i, _ := r.Instance(victim)
		if i.Health != c.health || !strings.Contains(i.Evidence, c.evidence) || r.Verdict != c.verdict {
			t.Errorf("%s: %s (%s), ring %s (%s)", name, i.Health, i.Evidence, r.Verdict, r.Problem)
		}
		ok := c.health == model.Healthy
		res, err := model.CanStop([]*model.Snapshot{s}, model.StopRequest{IDs: []string{"ingester-0"}})
		if err != nil || res.OK != ok || !ok && (len(res.Batch) > 0 || !strings.Contains(res.Reasons[0].Text, c.evidence)) {
			t.Errorf("%s: can stop another one: %+v, %v", name, res, err)
		}
		if res, err = model.CanStop([]*model.Snapshot{s}, model.StopRequest{IDs: []string{victim}}); err != nil || !res.OK {
			t.Errorf("%s: can stop the same one: %+v, %v", name, res, err)
		}
	}
}

// TestUnknownDecidesNothing compares health, quorums and stop decisions with lookups in which every instance fails that has
// not both a fresh heartbeat and a living node.
func TestUnknownDecidesNothing(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 5))
		d, o := randomRing(rng)
		v := viewOf(d, nodesOf(d))
		var down []string
		keep := []wire.Node{v.Nodes[0]}
		for _, n := range v.Nodes[1:] {
			n.State = []wire.NodeState{wire.NodeAlive, wire.NodeAlive, wire.NodeAlive, wire.NodeAlive, wire.NodeSuspect,
				wire.NodeDead, wire.NodeLeft}[rng.IntN(7)]
			listed := rng.IntN(8) > 0
			if listed {
				keep = append(keep, n)
			}
			if !listed || n.State != wire.NodeAlive {
				down = append(down, model.TrimNodeSuffix(n.Name))
			}
		}
		v.Nodes = keep
		s := model.Build(v, o)
		r, _ := s.Ring("ingester")
		for _, i := range r.Instances {
			if well := d.Instances[i.ID].Timestamp == noon.Unix() && !slices.Contains(down, i.ID); well != (i.Health == model.Healthy) {
				t.Errorf("seed %d: %s is %s: %s", seed, i.ID, i.Health, i.Evidence)
			}
		}
		if write, read := worksFor(d, o, down); r.Write.OK != write || r.Read.OK != read {
			t.Errorf("seed %d: write %v read %v, lookups %v %v without %v", seed, r.Write.OK, r.Read.OK, write, read, down)
		}
		stop := idsOf(d)[rng.IntN(len(d.Instances))]
		res, err := model.CanStop([]*model.Snapshot{s}, model.StopRequest{IDs: []string{stop}})
		if err != nil {
			t.Fatal(err)
		}
		if write, read := worksFor(d, o, append(down, stop)); res.OK && !(write && read) {
			t.Errorf("seed %d: wrong yes for %s without %v: %+v", seed, stop, down, res)
		}
	}
}

// TestUnreachableViews checks that instances can stop only if the views of all other nodes are known, or their processes
// have ended.
func TestUnreachableViews(t *testing.T) {
	d := clienttest.Ring("ingester", 6, 64, noon, "a", "b", "c")
	nodes := append(nodesOf(d), wire.Node{Name: "querier-0", Addr: "10.0.0.9:7946"})
	for contact, want := range map[model.Contact]bool{model.Refused: true, model.Unanswered: false, model.NoRoute: false} {
		s := model.Build(viewOf(d, nodes), model.Options{}).WithFailed(map[string]model.Contact{"10.0.0.9:7946": contact})
		for _, id := range []string{"ingester-0", "ingester-3"} {
			res, err := model.CanStop([]*model.Snapshot{s}, model.StopRequest{IDs: []string{id}})
			if err != nil || res.OK != want || (len(res.Batch) > 0) != want {
				t.Errorf("contact %d: %+v, %v", contact, res, err)
			}
		}
	}
}

// TestViewOfStoppingNode checks that a node that is cut off from all others cannot prevent its own restart.
func TestViewOfStoppingNode(t *testing.T) {
	d := clienttest.Ring("ingester", 3, 64, noon)
	all := model.Build(viewOf(d, nodesOf(d)), model.Options{})
	alone := d.Clone()
	for id := range alone.Instances {
		if id != "ingester-2" {
			clienttest.Edit(alone, id, clienttest.HeartbeatAge(noon, time.Hour))
		}
	}
	v := viewOf(alone, nodesOf(d))
	v.From = "10.0.0.3:7946"
	views := []*model.Snapshot{all, model.Build(v, model.Options{})}
	for id, want := range map[string]bool{"ingester-2": true, "ingester-1": false} {
		res, err := model.CanStop(views, model.StopRequest{IDs: []string{id}})
		if err != nil || res.OK != want {
			t.Errorf("%s: %+v, %v", id, res, err)
		}
	}
	if res, err := model.CanStop(views[1:], model.StopRequest{IDs: []string{"ingester-2"}}); err != nil || res.OK {
		t.Errorf("the only view does not count: %+v, %v", res, err)
	}
}
