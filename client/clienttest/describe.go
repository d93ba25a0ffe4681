package clienttest

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Describe changes what the nodes report about their processes.
//
// By default a node is ready and runs the instance with its name. If no instance is named after a node, each node
// reports all instances with a recent heartbeat. Several ingesters have replication factor 3, with zone awareness if
// they are in three zones.
func (c *Cluster) Describe(edit func(name string, n *ringapi.Node)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.edits = append(c.edits, edit)
}

// serveCalls lets a node describe itself and grant leases, as tempod does.
func (c *Cluster) serveCalls(n *node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.names = append(c.names, n.name)
	n.cluster.HandleCalls(func(request []byte) (_ any, err error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		report := c.describe(n)
		for _, edit := range c.edits {
			edit(n.name, &report)
		}
		report.Leases, err = n.leases.Handle(request, time.Now())
		return report, err
	})
}

// decode returns the ring in a pair, or nil. Hundreds of nodes with the same ring share one result.
func (c *Cluster) decode(p wire.Pair) *ring.Desc {
	if p.Codec != ring.Codec {
		return nil
	}
	if c.lastRing == nil || !bytes.Equal(p.Value, c.lastValue) {
		d, err := ring.DecodeValue(p.Value)
		if err != nil {
			return nil
		}
		c.lastValue, c.lastRing = p.Value, d
	}
	return c.lastRing
}

func (c *Cluster) describe(n *node) ringapi.Node {
	report, named := ringapi.Node{Instances: []string{n.name}}, false
	for _, p := range n.cluster.Pairs() {
		d := c.decode(p)
		if d == nil {
			continue
		}
		zones := map[string]bool{}
		for id, i := range d.Instances {
			zones[i.Zone], named = true, named || slices.Contains(c.names, id)
			if i.State != ring.Left && time.Since(time.Unix(i.Timestamp, 0)).Abs() < 5*time.Minute {
				report.Instances = append(report.Instances, id)
			}
		}
		if p.Key == "collectors/ring" && len(d.Instances) > 1 {
			report.Settings = fmt.Sprintf("ingester: {lifecycler: {ring: {replication_factor: 3, zone_awareness_enabled: %t}}}",
				len(zones) >= 3 && !zones[""])
		}
	}
	if named {
		report.Instances = report.Instances[:1]
	}
	return report
}
