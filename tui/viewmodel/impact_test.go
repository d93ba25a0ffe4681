package viewmodel

import (
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestSimulateWithUnknownFacts checks that a step is not safe on the replication factor that is only shown.
func TestSimulateWithUnknownFacts(t *testing.T) {
	const key = "collectors/ring"
	now, d := time.Unix(1_800_000_000, 0), ring.NewDesc()
	for i, id := range []string{"a", "b", "c"} {
		d.Instances[id] = ring.Instance{ID: id, State: ring.Active, Timestamp: now.Unix(), Tokens: []uint32{uint32(i) << 30}}
	}
	v := &gossip.View{At: now, Pairs: []wire.Pair{{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(d)}}}
	scene := Build(model.Build(v, model.Options{Probes: &model.Probes{}}), nil)
	if got := Simulate(scene, key, map[string]bool{"a": true}); got.Lost != 0 || !strings.Contains(got.Objection, "--rf") {
		t.Errorf("got %.0f %% lost and the objection %q, want none lost and a hint at --rf", got.Lost, got.Objection)
	}
}
