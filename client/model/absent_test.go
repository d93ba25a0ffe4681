package model_test

import (
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func TestADistributorWithoutItsRingIsNotOK(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	distributors := ring.EncodeValue(clienttest.Ring("distributor", 2, 1, now))
	view := model.Build(&gossip.View{From: "10.0.0.1:7946", At: now,
		Pairs: []wire.Pair{{Key: "collectors/distributor", Codec: ring.Codec, Value: distributors}}}, model.Options{})
	for store, want := range map[string]model.Verdict{"memberlist": model.Unknown, "inmemory": model.OK} {
		settings := map[string]any{"ring": map[string]any{"kvstore": map[string]any{"store": store}}}
		probes := &model.Probes{Processes: []*model.Process{{Product: "loki", Roles: []string{"distributor"},
			Config: model.ServerConfig{"ingester": map[string]any{"lifecycler": settings}}}}}
		h := model.HeadlineOf(model.WithProbes([]*model.Snapshot{view}, probes, nil, nil)...)
		if h.Verdict != want || strings.Contains(h.Text, "no ring ingester") != (want != model.OK) {
			t.Errorf("with the store %s: got %s, %s; want %s", store, h.Verdict, h.Text, want)
		}
	}
}
