package tui

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// realCluster starts three gossip nodes with a dead ingester and a partition ring, and
// returns a source for them.
func realCluster(t *testing.T, about About) (*clienttest.Cluster, Source) {
	t.Helper()
	cluster, err := clienttest.Start(t.Context(), clienttest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cluster.Close() })
	now := time.Now()
	dead := clienttest.Edit(clienttest.Ring("ingester", 6, 16, now, "a", "b", "c"), "ingester-4", clienttest.HeartbeatAge(now, time.Hour))
	parts, err := clienttest.Partitions(2, now, []string{"live-store-0"}, []string{"live-store-1"})
	for _, err := range []error{err, cluster.Put("collectors/ring", dead), cluster.Put("collectors/live-store", clienttest.Ring("live-store", 2, 0, now, "a")),
		cluster.PutPartitions("collectors/livestore-partitions", parts)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := client.New(client.Config{Seeds: cluster.Seeds()})
	if err != nil {
		t.Fatal(err)
	}
	return cluster, NewSource(c, about, nil)
}

// TestSourceOnACluster watches, plans and applies through a real client.
func TestSourceOnACluster(t *testing.T) {
	cluster, src := realCluster(t, About{Name: "loopback"})
	for snap, err := range src.Watch(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		if r, ok := snap.Ring("ingester"); !ok || len(r.Instances) != 6 {
			t.Fatalf("the first snapshot has %+v", snap.Rings)
		}
		break
	}
	views, err := src.Views(t.Context())
	if err != nil || len(views) != 3 {
		t.Fatalf("%d views, %v", len(views), err)
	}
	apply(t, src, screen.Change{Action: client.Forget, Ring: "collectors/ring", IDs: []string{"ingester-4"}})
	apply(t, src, screen.Change{Action: client.Deactivate, Ring: "collectors/livestore-partitions", IDs: []string{"1"}})
	for _, node := range cluster.Names() {
		if got := cluster.Ring(node, "collectors/ring").Instances["ingester-4"].State; got != ring.Left {
			t.Errorf("%s has ingester-4 as %s", node, got)
		}
		if got := cluster.Partitions(node, "collectors/livestore-partitions").Partitions[1].State; got != partition.Inactive {
			t.Errorf("%s has partition 1 as %s", node, got)
		}
	}
}

// TestRefusedConnectionsAreEvidence kills a node whose heartbeat is still fresh. All screens must show it as soon as a poll
// cannot read it.
func TestRefusedConnectionsAreEvidence(t *testing.T) {
	cluster, err := clienttest.Start(t.Context(), clienttest.Config{Names: []string{"ingester-0", "ingester-1", "ingester-2"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cluster.Close() })
	if err := cluster.Put("collectors/ring", clienttest.Ring("ingester", 3, 16, time.Now())); err != nil {
		t.Fatal(err)
	}
	c, err := client.New(client.Config{Seeds: cluster.Seeds()[:1]})
	if err != nil {
		t.Fatal(err)
	}
	src := NewSource(c, About{}, nil)
	health := func() model.Health {
		for snap, err := range src.Watch(t.Context()) {
			if err != nil {
				t.Fatal(err)
			}
			r, _ := snap.Ring("ingester")
			in, _ := r.Instance("ingester-2")
			return in.Health
		}
		return ""
	}
	if got := health(); got != model.Healthy {
		t.Fatalf("before: %s", got)
	}
	if err := cluster.Kill("ingester-2"); err != nil {
		t.Fatal(err)
	}
	if _, err := src.Views(t.Context()); err == nil {
		t.Error("the killed node was read")
	}
	if got := health(); got == model.Healthy {
		t.Errorf("after a refused connection: %s", got)
	}
}

func apply(t *testing.T, src Source, c screen.Change) {
	t.Helper()
	p, err := src.Plan(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	told := 0
	res, err := src.Apply(t.Context(), p, "", func(client.Progress) { told++ })
	if err != nil || res.Converged != 3 || told == 0 {
		t.Fatalf("%s: %+v, %v, told %d times", c.Action, res, err, told)
	}
}

// TestLargeStatesAreSampled checks that each poll of a large cluster reads other members.
func TestLargeStatesAreSampled(t *testing.T) {
	nodes, src := realCluster(t, About{Name: "loopback"})
	c := src.(*liveSource)
	for snap, err := range src.Watch(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		large := *snap
		large.StateBytes = maxViewsBytes / 2
		for i := range 3 { // six members that answer at three addresses
			m := large.Nodes[i]
			m.Name += "-reference"
			large.Nodes = append(large.Nodes, m)
		}
		c.last.Store(&large)
		break
	}
	asked := map[string]bool{}
	for range 3 {
		views, err := src.Views(t.Context())
		var s sampledError
		if !errors.As(err, &s) || s.read != minSample || s.of != 6 || len(views) != minSample {
			t.Fatalf("%d views, %v", len(views), err)
		}
		for _, v := range views {
			asked[v.From] = true
		}
	}
	if len(asked) != len(nodes.Names()) {
		t.Errorf("only %v were asked in three rounds", asked)
	}
}

// TestSourceRefuses plans invalid changes.
func TestSourceRefuses(t *testing.T) {
	_, src := realCluster(t, About{Name: "loopback"})
	for _, c := range []screen.Change{
		{Action: client.Activate, Ring: "collectors/livestore-partitions", IDs: []string{"0", "1"}},
		{Action: client.Activate, Ring: "collectors/livestore-partitions", IDs: []string{"one"}},
		{Action: client.Activate, Ring: "collectors/livestore-partitions"},
		{Action: client.Forget, Ring: "collectors/ring", IDs: []string{"unknown"}},
	} {
		if p, err := src.Plan(t.Context(), c); err == nil {
			t.Errorf("%v gave the plan %+v", c, p)
		}
	}
	_, closed := realCluster(t, About{Name: "loopback", ReadOnly: "it says so"})
	if _, err := closed.Plan(t.Context(), screen.Change{Action: client.Forget, Ring: "collectors/ring", IDs: []string{"ingester-4"}}); !errors.Is(err, errReadOnly) {
		t.Errorf("a read-only source plans: %v", err)
	}
	if _, err := closed.Apply(t.Context(), &client.Plan{}, "", nil); !errors.Is(err, errReadOnly) {
		t.Errorf("a read-only source applies: %v", err)
	}
}

func TestReplay(t *testing.T) {
	snapshots := func(yield func(*model.Snapshot, error) bool) {
		_ = yield(calm().snapshot(), nil) && yield(troubled().snapshot(), nil)
	}
	src := NewReplay("friday", iter.Seq2[*model.Snapshot, error](snapshots), func(v []*model.Snapshot) []viewmodel.Finding {
		return []viewmodel.Finding{{Rule: fmt.Sprint(len(v))}}
	})
	if a := src.About(); !a.Recorded || a.ReadOnly == "" {
		t.Errorf("a recording says %+v", a)
	}
	n := 0
	for _, err := range src.Watch(context.Background()) {
		if err != nil {
			t.Fatal(err)
		}
		n++
	}
	if n != 2 || src.Examine(make([]*model.Snapshot, 3))[0].Rule != "3" {
		t.Errorf("%d snapshots", n)
	}
	if _, err := src.Plan(context.Background(), screen.Change{}); err == nil || !strings.Contains(err.Error(), "recording") {
		t.Errorf("a recording plans: %v", err)
	}
}
