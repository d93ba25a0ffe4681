package processes_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/ops/processes"
)

// cluster returns three processes that are each in three rings, and further gossip nodes that are in none.
func cluster(now time.Time, dead string, others ...wire.Node) *model.Snapshot {
	d := clienttest.Ring("node", 3, 8, now)
	v := &gossip.View{At: now, From: "node-0", Nodes: others}
	for _, id := range d.EntryNames() {
		node := wire.Node{Name: id, Addr: id + ":7946"}
		if id == dead {
			node.State = wire.NodeDead
		}
		v.Nodes = append(v.Nodes, node)
	}
	for _, key := range []string{"collectors/ring", "collectors/distributor", "collectors/backend-worker"} {
		v.Pairs = append(v.Pairs, wire.Pair{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(d)})
	}
	return model.Build(v, model.Options{Now: now, Product: "tempod", ReplicationFactor: 3})
}

func TestADeadProcessIsOneEventAndOneProblem(t *testing.T) {
	var timeline processes.Timeline
	before := cluster(time.Now(), "")
	after := cluster(time.Now(), "node-1")
	timeline.Add(before)
	events := slices.DeleteFunc(append(model.Changes(before, after), timeline.Add(after)...), func(e model.Event) bool {
		return processes.IsDetail(after, e.Kind, e.Key)
	})
	if got := fmt.Sprint(events); got != "[process-state node-1: up -> down]" {
		t.Errorf("got the events %s", got)
	}
	const want = "map[collectors/backend-worker:ingester collectors/distributor:ingester]"
	if got := fmt.Sprint(processes.RepeatedProblems(after)); got != want {
		t.Errorf("got the repeated problems %s, want %s", got, want)
	}
}

func TestAProcessWithoutARingIsRememberedForAnHour(t *testing.T) {
	var timeline processes.Timeline
	start := time.Now()
	frontend := wire.Node{Name: "frontend", Addr: "10.9.9.9:7946"}
	killed := frontend
	killed.State = wire.NodeDead
	for _, step := range []struct {
		after  time.Duration
		nodes  []wire.Node
		events string
		listed int
	}{
		{0, []wire.Node{frontend}, "[]", 4},
		{time.Minute, []wire.Node{killed}, "[process-state frontend: up -> down]", 4},
		{2 * time.Minute, nil, "[process-state frontend: down -> left]", 4},
		{time.Hour, nil, "[]", 4},
		{2 * time.Hour, nil, "[]", 3},
	} {
		events := fmt.Sprint(timeline.Add(cluster(start.Add(step.after), "", step.nodes...)))
		if listed := len(timeline.Processes()); events != step.events || listed != step.listed {
			t.Errorf("after %s: got %s and %d processes, want %s and %d", step.after, events, listed, step.events, step.listed)
		}
	}
}

func TestUpgrade(t *testing.T) {
	now := time.Now()
	process := func(release string, age time.Duration) client.ProcessStatus {
		return client.ProcessStatus{Release: release, Started: now.Add(-age)}
	}
	for want, all := range map[string][]client.ProcessStatus{
		"":                            {process("0.9.0", time.Hour), process("0.9.0", 0), {}},
		"upgrading: 1 of 3 run 0.9.0": {process("0.8.0", time.Hour), process("0.9.0", time.Minute), process("0.8.0", 0)},
		"upgrading: 1 of 2 run 0.8.0": {process("0.9.0", time.Hour), process("0.8.0", time.Minute)}, // a rollback
	} {
		if got := processes.Upgrade(all); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestALateNameIsNoSecondRestart(t *testing.T) {
	var lives processes.Lives
	for _, step := range []struct {
		second             int64
		node               string
		isUp, hasRestarted bool
	}{
		{0, "a", true, false},
		{10, "a", false, false},
		{20, "", true, false},
		{50, "b", true, false}, // gossip has dropped the killed node
		{60, "c", true, true},
		{70, "c", false, false}, // it hangs, and recovers
		{80, "c", true, false},
		{900, "d", true, true},
	} {
		if got := lives.Add(step.node, step.isUp, time.Unix(step.second, 0)); got != step.hasRestarted {
			t.Errorf("%+v: got %t", step, got)
		}
	}
}

func TestAProcessKeepsItsNameOutsideOfItsRing(t *testing.T) {
	const url = "http://10.0.0.1:3200"
	lifecycler := map[string]any{"id": "node-0", "ring": map[string]any{"replication_factor": 1}}
	config := model.ServerConfig{"ingester": map[string]any{"lifecycler": lifecycler}}
	tempo := &model.Process{Name: url, URL: url, Host: "10.0.0.1", Product: "tempo", Config: config}
	probes := &model.Probes{Processes: []*model.Process{tempo}}
	d := clienttest.Ring("node", 1, 8, time.Now())
	clienttest.Edit(d, "node-0", func(i *ring.Instance) { i.Addr = "10.0.0.1:9095" })
	inRing := &gossip.View{Pairs: []wire.Pair{{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(d)}}}
	var timeline processes.Timeline
	var names []string
	for _, view := range []*gossip.View{{}, inRing, {}, inRing} {
		timeline.Add(model.Build(view, model.Options{Now: time.Now(), Probes: probes}))
		for _, p := range timeline.Processes() {
			names = append(names, p.ID)
		}
	}
	if want := []string{url, "node-0", "node-0", "node-0"}; !slices.Equal(names, want) {
		t.Errorf("got %v, want %v", names, want)
	}
}
