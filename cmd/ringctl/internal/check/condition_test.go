package check

import (
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func TestHealthyWaitsForTheSpansOfAForgottenIngester(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	ingesters := ring.EncodeValue(clienttest.Ring("ingester", 3, 1, now))
	view := model.Build(&gossip.View{
		From: "10.0.0.1:7946", At: now, Pairs: []wire.Pair{{Key: "collectors/ring", Codec: ring.Codec, Value: ingesters}},
	}, model.Options{})
	for state, want := range map[ringapi.HolderState]string{
		ringapi.HolderHolds:     "", // it may be restarting
		ringapi.HolderForgotten: "the forgotten ingester-3",
	} {
		disk := ringapi.Holder{Disk: "00000000000a", Ring: "ingester", Instance: "ingester-3", State: state, Copies: 2}
		report := &ringapi.Node{Absent: []ringapi.Absence{{Holder: disk, Name: disk.Instance}}}
		probes := &model.Probes{}
		for _, id := range []string{"ingester-0", "ingester-1", "ingester-2"} {
			probes.Processes = append(probes.Processes, &model.Process{Instances: []string{id}, Report: report})
		}
		s := model.WithProbes([]*model.Snapshot{view}, probes, nil, nil)[0]
		if ok, missing := healthy(s, model.Warning, ""); ok != (want == "") || !strings.Contains(missing, want) {
			t.Errorf("%s: got %t and %q, want %q", state, ok, missing, want)
		}
	}
}

func TestJoinedWaitsForEachRingOfAProcess(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	for name, tt := range map[string]struct {
		ingester func(*ring.Instance)
		want     bool
	}{
		"active":                       {func(*ring.Instance) {}, true},
		"joining":                      {func(i *ring.Instance) { i.State = ring.Joining }, false},
		"leaving":                      {func(i *ring.Instance) { i.State = ring.Leaving }, false},
		"left over from a former role": {clienttest.HeartbeatAge(now, time.Hour), true},
	} {
		ingesters := clienttest.Edit(clienttest.Ring("node", 3, 1, now), "node-0", tt.ingester)
		view := model.Build(&gossip.View{From: "10.0.0.1:7946", At: now, Pairs: []wire.Pair{
			{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(ingesters)},
			{Key: "collectors/distributor", Codec: ring.Codec, Value: ring.EncodeValue(clienttest.Ring("node", 3, 1, now))},
		}}, model.Options{})
		probes := &model.Probes{Processes: []*model.Process{{Instances: []string{"node-0"}}}}
		s := model.WithProbes([]*model.Snapshot{view}, probes, nil, nil)[0]
		if got, missing := Joined(s, "", "node-0"); got != tt.want {
			t.Errorf("%s: got %t and %q, want %t", name, got, missing, tt.want)
		}
	}
}
