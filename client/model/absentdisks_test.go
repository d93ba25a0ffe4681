package model_test

import (
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// The view has ingester-0 with a disk, and processes disagree about that disk.
func TestOnlyAnInstanceItselfOverrulesTheDiskInAView(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	disk := ringapi.Holder{Disk: "00000000000a", Ring: "ingester", Instance: "ingester-0", State: ringapi.HolderHolds}
	ingesters := clienttest.Ring("ingester", 3, 1, now)
	clienttest.Edit(ingesters, "ingester-0", func(i *ring.Instance) { i.Versions = ringapi.HolderMarks(&disk) })
	view := model.Build(&gossip.View{From: "10.0.0.1:7946", At: now,
		Pairs: []wire.Pair{{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(ingesters)}}},
		model.Options{})
	says := func(instance string, a ringapi.Absence) *model.Process {
		return &model.Process{Instances: []string{instance}, Report: &ringapi.Node{Absent: []ringapi.Absence{a}}}
	}
	const former = "ingester-0@00000000000a"
	replaced := ringapi.Absence{Holder: disk, Name: former, Needed: true}
	silent := ringapi.Absence{Holder: disk, Name: "ingester-0", InRing: true, Needed: true}
	gone := ringapi.Absence{Holder: disk, Name: "ingester-0", Needed: true}
	for name, c := range map[string]struct {
		processes []*model.Process
		want      []string
	}{
		"the instance has another disk": {[]*model.Process{says("ingester-0", replaced)}, []string{former}},
		"a querier lags like the view": {
			[]*model.Process{says("ingester-0", replaced), says("querier-0", silent)}, []string{former},
		},
		"a querier knows another disk":        {[]*model.Process{says("querier-0", replaced)}, nil},
		"the instance has not registered yet": {[]*model.Process{says("ingester-0", gone)}, nil},
	} {
		s := model.WithProbes([]*model.Snapshot{view}, &model.Probes{Processes: c.processes}, nil, nil)[0]
		absent, needed := ringapi.AbsentNames(s.Absent("")), ringapi.AbsentNames(s.NeededDisks())
		if !slices.Equal(absent, c.want) || !slices.Equal(needed, c.want) {
			t.Errorf("%s: got the absent disks %v and the needed disks %v, want %v", name, absent, needed, c.want)
		}
	}
}
