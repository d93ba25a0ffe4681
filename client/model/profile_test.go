package model_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestProfiles checks for each ring of each product what failures mean: the verdicts with one instance failed, with two and
// with all, and how many of all three instances can stop together. Owners of key 0 fail first.
func TestProfiles(t *testing.T) {
	const ok, warning, critical = model.OK, model.Warning, model.Critical
	products := map[string]string{ // a ring that identifies the product
		"loki": "collectors/index-gateway", "pyroscope": "collectors/segment-writer-ring", "mimir": "rulers/ring", "cortex": "rulers/ring",
		"tempo": "collectors/live-store", "tempod": "collectors/block-builder",
	}
	for _, c := range []struct {
		product, key  string
		kind          model.Kind
		one, two, all model.Verdict
		canStop       int
	}{
		{"loki", "collectors/ring", model.KindQuorum, warning, critical, critical, 1},
		{"loki", "collectors/distributor", model.KindStateless, warning, warning, critical, 2},
		{"loki", "collectors/index-gateway", model.KindReads, warning, critical, critical, 1},
		{"loki", "collectors/scheduler", model.KindElected, warning, critical, critical, 2},
		{"loki", "collectors/compactor", model.KindElected, warning, warning, warning, 3},
		{"loki", "rulers/rulers", model.KindSharded, warning, warning, critical, 2},
		{"loki", "collectors/rulers", model.KindSharded, warning, warning, critical, 2},
		{"loki", "collectors/pattern-ring", model.KindBestEffort, warning, warning, warning, 3},
		{"loki", "collectors/ui", model.KindMembership, warning, warning, warning, 3},
		{"pyroscope", "collectors/segment-writer-ring", model.KindAnyInstance, warning, warning, critical, 2},
		{"pyroscope", "collectors/store-gateway", model.KindReads, critical, critical, critical, 0}, // one copy by default
		{"pyroscope", "collectors/compactor", model.KindSharded, warning, warning, warning, 3},
		{"pyroscope", "collectors/distributor", model.KindStateless, warning, warning, critical, 2},
		{"pyroscope", "collectors/query-scheduler", model.KindStateless, warning, warning, critical, 2},
		{"pyroscope", "collectors/overrides-exporter", model.KindStateless, warning, warning, critical, 2},
		{"mimir", "collectors/ring", model.KindQuorum, warning, critical, critical, 1},
		{"mimir", "collectors/store-gateway", model.KindReads, warning, warning, critical, 2},
		{"mimir", "collectors/compactor", model.KindSharded, warning, warning, warning, 3},
		{"mimir", "rulers/ring", model.KindSharded, warning, warning, critical, 2},
		{"mimir", "alertmanagers/alertmanager", model.KindReads, warning, warning, critical, 2},
		{"cortex", "collectors/ring", model.KindQuorum, warning, critical, critical, 1},
		{"cortex", "collectors/parquet-converter", model.KindSharded, warning, warning, warning, 3},
		{"mimir", "collectors/querier", model.KindStateless, warning, warning, critical, 2},
		{"tempo", "collectors/ring", model.KindQuorum, warning, critical, critical, 1},
		{"tempo", "collectors/metrics-generator", model.KindSharded, warning, warning, warning, 3},
		{"tempo", "collectors/live-store", model.KindStateless, warning, warning, critical, 2},
		{"tempo", "collectors/backend-worker", model.KindSharded, warning, warning, warning, 3},
		{"tempod", "collectors/querier", model.KindStateless, warning, warning, critical, 2},
	} {
		t.Run(c.product+"/"+strings.ReplaceAll(c.key, "/", "_"), func(t *testing.T) {
			build := func(failed int) (*model.Snapshot, *model.Ring) {
				d := ring.NewDesc()
				for i := range 3 {
					id := fmt.Sprintf("m-%d", i)
					inst := ring.Instance{ID: id, State: ring.Active, Timestamp: noon.Unix(), Tokens: []uint32{uint32(i+1) << 28, uint32(i+8) << 28}}
					if i < failed {
						inst.Timestamp -= 3600
					}
					d.Instances[id] = inst
				}
				value := ring.EncodeValue(d)
				pairs := []wire.Pair{{Key: c.key, Codec: ring.Codec, Value: value}}
				if other := products[c.product]; other != c.key {
					pairs = append(pairs, wire.Pair{Key: other, Codec: ring.Codec, Value: value})
				}
				o := model.Options{Now: noon}
				if c.product == "cortex" {
					o.Product = c.product // it has Mimir's keys
				}
				s := model.Build(&gossip.View{From: "x", At: noon, Pairs: pairs}, o)
				r, found := s.Ring(c.key)
				if !found || r.Product != c.product || r.Kind != c.kind {
					t.Fatalf("ring %+v of %v", r, s.Products)
				}
				return s, r
			}
			for failed, want := range []model.Verdict{ok, c.one, c.two, c.all} {
				s, r := build(failed)
				if r.Verdict != want {
					t.Errorf("%d failed: %s (%s), want %s", failed, r.Verdict, r.Problem, want)
				}
				if places, err := s.Lookup(model.LookupRequest{Ring: r.Name, Key: 2 << 28}); r.Read != nil && r.Read.OK && (err != nil || !places[0].ReadOK) {
					t.Errorf("%d failed: all keys can be read, but lookup says %+v, %v", failed, places, err)
				}
			}
			s, r := build(0)
			res, err := model.CanStop([]*model.Snapshot{s}, model.StopRequest{Ring: r.Name, IDs: []string{"m-0", "m-1", "m-2"}})
			if err != nil || len(res.Batch) != c.canStop {
				t.Errorf("can stop: %v, %v; want %d", res, err, c.canStop)
			}
			if len(res.Reasons) > 0 && slices.Equal(res.Batch, res.Asked) {
				t.Errorf("all can stop in spite of %v", res.Reasons)
			}
		})
	}
}
