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
