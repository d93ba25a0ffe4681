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

func TestStopsWaitForAReplicaWithOutdatedSpans(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	ingesters := clienttest.Ring("ingester", 6, 3, now, "a", "b", "c") // ingester-0 and ingester-3 share a zone
	view := model.Build(&gossip.View{From: "10.0.0.1:7946", At: now,
		Pairs: []wire.Pair{{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(ingesters)}}},
		model.Options{})
	settings := model.ServerConfig{"ingester": map[string]any{"lifecycler": map[string]any{
		"ring": map[string]any{"replication_factor": 3, "zone_awareness_enabled": true},
	}}}
	for name, c := range map[string]struct {
		outdated []string
		stop     string
		refused  bool
	}{
		"none is outdated":      {nil, "ingester-1", false},
		"another zone":          {[]string{"ingester-0"}, "ingester-1", true},
		"the same zone":         {[]string{"ingester-0"}, "ingester-3", false},
		"the replica itself":    {[]string{"ingester-0"}, "ingester-0", false},
		"counts fail even then": {[]string{"ingester-0", "ingester-1"}, "ingester-2", false},
	} {
		probes := new(model.Probes)
		for id := range ingesters.Instances {
			p := &model.Process{Name: id, Product: "tempod", Roles: []string{"ingester"}, Instances: []string{id},
				Config: settings, Report: new(ringapi.Node)}
			if slices.Contains(c.outdated, id) {
				p.Report.OutdatedIn = []string{"ingester"}
			}
			probes.Processes = append(probes.Processes, p)
		}
		got, err := model.CanStop(model.WithProbes([]*model.Snapshot{view}, probes, nil, nil),
			model.StopRequest{IDs: []string{c.stop}})
		if err != nil {
			t.Fatal(err)
		}
		if got.OK == c.refused || (c.refused && got.Reasons[0].Code != model.ReasonOutdated) {
			t.Errorf("%s: got the reasons %v, want a refusal for outdated spans: %t", name, got.Reasons, c.refused)
		}
	}
}
