package gossip

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/traffic"
)

// gossipBytes returns what a meter has counted of gossip, for one value of the label peer_zone.
func gossipBytes(t *testing.T, reg *prometheus.Registry, relation string) (bytes float64) {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range families[0].GetMetric() {
		if m.GetLabel()[0].GetValue() == relation && m.GetLabel()[1].GetValue() == "gossip" {
			bytes += m.GetCounter().GetValue()
		}
	}
	return bytes
}

func TestGossipIsCountedByZone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		zones, regs := []string{"a", "a", "b"}, map[int]*prometheus.Registry{}
		_, nodes := simulate(t, len(zones), func(i int, cfg *Config) {
			regs[i] = prometheus.NewRegistry()
			cfg.Instance, cfg.Meter = fmt.Sprint("tempod-", i), traffic.NewMeter(zones[i], regs[i])
		})
		counted := func(node int, relation string) float64 { return gossipBytes(t, regs[node], relation) }
		await(t, "three members", time.Minute, func() bool { return len(nodes[2].Members()) == 3 })
		await(t, "bytes within a zone and between zones", time.Minute, func() bool {
			return counted(0, "same") > 0 && counted(0, "other") > 0 && counted(2, "other") > 0
		})
		if got := nodes[0].Members()[2].Meta; got.InstanceZone != "b" || got.Zone != "" {
			t.Errorf("got %+v, want the zone b for tempod only", got)
		}
	})
}

func TestTheZoneInTheMetadata(t *testing.T) {
	long := strings.Repeat("x", 255)
	for _, tc := range []struct{ instance, storage, zone, want string }{
		{"i", "", "a", "a"},
		{"i", "mark", "europe-west4-with-a-long-name", "europe-west4-with-a-long-name"},
		{"i", "mark", "", ""},
		{"i", "mark", long + "x", ""},
		{long, "mark", long, ""},
	} {
		m := wire.Meta{Role: wire.RoleMember, Instance: tc.instance, Storage: tc.storage, InstanceZone: tc.zone}
		b, err := wire.AppendMeta(nil, m)
		m.InstanceZone = tc.want
		if got := wire.ParseMeta(b); err != nil || got != m || len(b) > 512 {
			t.Errorf("got %+v in %d bytes and %v, want %+v in at most 512", got, len(b), err, m)
		}
	}
}
