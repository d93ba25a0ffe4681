package gossip

import (
	"context"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/internal/cluster/traffic"
)

// LAN is a simulated network for the tests in package gossip_test, which use the real codecs of rings.
type LAN struct {
	t     *testing.T
	lan   *lan
	hosts int
	// meters has the metrics of the nodes with a zone.
	meters []*prometheus.Registry
}

// NewLAN returns a network for a test in virtual time.
func NewLAN(t *testing.T) *LAN { return &LAN{t: t, lan: simLAN(t)} }

// Start adds a node that joins the first one.
func (n *LAN) Start(codecs ...Codec) *Cluster { return n.StartIn("", codecs...) }

// StartIn is Start for a node in a zone.
func (n *LAN) StartIn(zone string, codecs ...Codec) *Cluster {
	cfg := testConfig(ip(n.hosts))
	if zone != "" {
		reg := prometheus.NewRegistry()
		cfg.Instance, cfg.Meter, n.meters = ip(n.hosts), traffic.NewMeter(zone, reg), append(n.meters, reg)
	}
	cfg.PatientHeartbeats = true
	if n.hosts > 0 {
		cfg.JoinMembers = []string{ip(0) + ":7946"}
	}
	n.hosts++
	return start(n.t, cfg, host{n.lan, cfg.BindAddr[0]}, codecs...).Cluster
}

// Traffic returns the bytes of the nodes with a zone, for one value of the label peer_zone.
func (n *LAN) Traffic(relation string) (bytes float64) {
	for _, reg := range n.meters {
		bytes += gossipBytes(n.t, reg, relation)
	}
	return bytes
}

// Visit adds a guest.
func (n *LAN) Visit(codecs ...Codec) *Guest {
	cfg := GuestConfig{Label: "test", Seeds: []string{ip(0) + ":7946"}, BindAddr: ip(n.hosts), Codecs: codecs}
	n.hosts++
	g, err := joinAsGuest(n.t.Context(), cfg, quiet(), host{n.lan, cfg.BindAddr})
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = g.Leave(context.Background()) })
	return g
}

// ReceivedBytes returns the size of all changes that a node has received.
func (c *Cluster) ReceivedBytes() float64 {
	return testutil.ToFloat64(c.metrics.receivedBroadcastsBytes)
}
