package gossip

import (
	"context"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
)

// LAN is a simulated network for the tests in package gossip_test, which use the real codecs of rings.
type LAN struct {
	t     *testing.T
	lan   *lan
	hosts int
}

// NewLAN returns a network for a test in virtual time.
func NewLAN(t *testing.T) *LAN { return &LAN{t: t, lan: simLAN(t)} }

// Start adds a node that joins the first one.
func (n *LAN) Start(codecs ...Codec) *Cluster {
	cfg := testConfig(ip(n.hosts))
	cfg.PatientHeartbeats = true
	if n.hosts > 0 {
		cfg.JoinMembers = []string{ip(0) + ":7946"}
	}
	n.hosts++
	return start(n.t, cfg, host{n.lan, cfg.BindAddr[0]}, codecs...).Cluster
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
