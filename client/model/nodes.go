package model

import (
	"github.com/ringctl/ringctl/client/internal/rules/nodematch"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// nodeIndex finds the gossip node and the pod of a ring instance.
type nodeIndex struct {
	*nodematch.Index
	pods podIndex
}

func statusOf(n *wire.Node, failed map[string]Contact) nodematch.Status {
	switch n.State {
	case wire.NodeDead:
		return nodematch.Dead
	case wire.NodeLeft:
		return nodematch.Left
	case wire.NodeAlive, wire.NodeSuspect: // failed connections say more
	}
	status, known := contactStatus[failed[n.Addr]]
	switch {
	case status == nodematch.Unanswered && n.State == wire.NodeSuspect: // the cluster is the witness
		return nodematch.Unresponsive
	case known:
		return status
	case n.State == wire.NodeSuspect:
		return nodematch.Suspect
	}
	return nodematch.Alive
}

// linkNodes lists the ring entries of each gossip node.
func (s *Snapshot) linkNodes(x *nodeIndex) {
	entries := make(map[string][]string, len(s.Nodes))
	for i := range s.Rings {
		r := &s.Rings[i]
		for k := range r.Instances {
			in := &r.Instances[k]
			nodes := x.Find(in.ID, in.Addr)
			if p := in.process; p != nil && p.Node != "" && len(p.Instances) == 0 {
				nodes = []nodematch.Node{{Name: p.Name}}
			}
			for _, n := range nodes {
				entries[n.Name] = append(entries[n.Name], r.Key+"/"+in.ID)
			}
		}
	}
	for i := range s.Nodes {
		s.Nodes[i].Instances = entries[s.Nodes[i].Name]
	}
}

// TrimNodeSuffix removes the random suffix that most products add to a gossip name at each start: "ingester-0-1a2b3c4d"
// becomes "ingester-0".
func TrimNodeSuffix(name string) string { return nodematch.TrimNodeSuffix(name) }

// IsGuest reports whether a gossip name belongs to a temporary observer.
func IsGuest(name string) bool { return nodematch.IsGuest(name) }
