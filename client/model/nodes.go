package model

import (
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// nodeIndex finds the gossip node and the pod of a ring instance.
type nodeIndex struct {
	*nodeMatcher
	pods podIndex
}

func statusOf(n *wire.Node, failed map[string]Contact) nodeStatus {
	switch n.State {
	case wire.NodeDead:
		return nodeDead
	case wire.NodeLeft:
		return nodeLeft
	case wire.NodeAlive, wire.NodeSuspect: // failed connections say more
	}
	status, known := contactStatus[failed[n.Addr]]
	switch {
	case status == nodeUnanswered && n.State == wire.NodeSuspect: // the cluster is the witness
		return nodeUnresponsive
	case known:
		return status
	case n.State == wire.NodeSuspect:
		return nodeSuspect
	}
	return nodeAlive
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
				nodes = []matchedNode{{Name: p.Name}}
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
