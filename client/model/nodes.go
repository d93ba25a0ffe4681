package model

import (
	"cmp"
	"net"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// nodeStatus is the state of an instance's gossip node, from best to worst.
type nodeStatus int8

const (
	nodeUnknown nodeStatus = iota // the instance cannot be matched with a node
	nodeAlive
	nodeSuspect
	nodeUnanswered
	nodeAbsent
	nodeUnresponsive
	nodeLeft
	nodeDead
	nodeRefused
)

func statusOf(n *gossip.Node, failed map[string]Contact) nodeStatus {
	switch n.State {
	case gossip.NodeDead:
		return nodeDead
	case gossip.NodeLeft:
		return nodeLeft
	case gossip.NodeAlive, gossip.NodeSuspect: // failed connections say more
	}
	status, known := contactStatus[failed[n.Addr]]
	switch {
	case status == nodeUnanswered && n.State == gossip.NodeSuspect: // the cluster is the witness
		return nodeUnresponsive
	case known:
		return status
	case n.State == gossip.NodeSuspect:
		return nodeSuspect
	}
	return nodeAlive
}

// indexedNode is a gossip node with its status.
type indexedNode struct {
	name, addr, host string
	status           nodeStatus
	declared         bool // it publishes the ID of its instances
}

// nodeIndex finds the gossip node of a ring instance. tempod publishes the ID of its instances. Other nodes are
// usually named after it, with a random suffix. Failing that, the host decides if it has a single node.
type nodeIndex struct {
	byID, byHost map[string][]indexedNode
	claimed      map[string]bool // addresses of the nodes that an instance matches by ID
	// matched is true when any instance of any ring has a node: an instance without one is then suspicious.
	matched bool
	// namesDiffer is true when a node of an instance may have the name of its machine, like those of other processes.
	namesDiffer bool
	pods        podIndex
}

func newNodeIndex(nodes []gossip.Node, failed map[string]Contact, rings map[string]*ring.Desc) *nodeIndex {
	x := &nodeIndex{byID: map[string][]indexedNode{}, byHost: map[string][]indexedNode{}, claimed: map[string]bool{}}
	for i := range nodes {
		n := &nodes[i]
		if IsGuest(n.Name) {
			continue
		}
		node := indexedNode{name: Printable(n.Name), addr: n.Addr, host: hostOf(n.Addr),
			status: statusOf(n, failed), declared: n.Meta.Instance != ""}
		id := cmp.Or(Printable(n.Meta.Instance), TrimNodeSuffix(node.name))
		x.byID[id] = append(x.byID[id], node)
		if !node.declared && id != node.name { // the ID itself may end like a suffix
			x.byID[node.name] = append(x.byID[node.name], node)
		}
		x.byHost[node.host] = append(x.byHost[node.host], node)
	}
	x.match(rings)
	return x
}

// hostOf returns the host of "host:port"; "" for an invalid address.
func hostOf(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	return host
}

// match finds out whether instances can be matched with nodes.
func (x *nodeIndex) match(rings map[string]*ring.Desc) {
	for _, d := range rings {
		for id, i := range d.Instances {
			named := x.named(id, i.Addr)
			x.namesDiffer = x.namesDiffer || len(named) == 0 && i.State != ring.Left
			for _, n := range named {
				x.claimed[n.addr] = x.claimed[n.addr] || i.State != ring.Left
			}
		}
	}
	for _, d := range rings {
		for id, i := range d.Instances {
			if x.matched = len(x.find(id, i.Addr)) > 0; x.matched {
				return
			}
		}
	}
}

// named returns the nodes with the ID of an instance. All processes of a machine may have its name, so those at the
// host of the instance take precedence.
func (x *nodeIndex) named(id, addr string) []indexedNode {
	nodes := x.byID[id]
	if len(nodes) < 2 {
		return nodes
	}
	elsewhere := func(n indexedNode) bool { return n.host != hostOf(addr) }
	if here := slices.DeleteFunc(slices.Clone(nodes), elsewhere); len(here) > 0 {
		return here
	}
	return nodes
}

// find returns the nodes of an instance. A restarted process has several until gossip forgets its old name.
func (x *nodeIndex) find(id, addr string) []indexedNode {
	if nodes := x.named(id, addr); len(nodes) > 0 {
		return nodes
	}
	nodes := x.byHost[hostOf(addr)]
	for _, n := range nodes {
		if n.host == "" || n.addr != nodes[0].addr || n.declared || x.claimed[n.addr] {
			return nil
		}
	}
	return nodes
}

// status returns what is known about the node of an instance.
func (x *nodeIndex) status(id, addr string) nodeStatus {
	nodes := x.find(id, addr)
	switch {
	case len(nodes) == 0 && x.matched:
		return nodeAbsent
	case len(nodes) == 0:
		return nodeUnknown
	}
	best := slices.MinFunc(nodes, func(a, b indexedNode) int { return cmp.Compare(a.status, b.status) })
	failedNamesake := func(n indexedNode) bool { return n.addr != best.addr && n.status != nodeAlive }
	if best.status == nodeAlive && !best.declared && x.namesDiffer && slices.ContainsFunc(nodes, failedNamesake) {
		return nodeUnknown // the living node may be another process
	}
	return best.status
}

// linkNodes lists the ring entries of each gossip node.
func (s *Snapshot) linkNodes(x *nodeIndex) {
	entries := make(map[string][]string, len(s.Nodes))
	for i := range s.Rings {
		r := &s.Rings[i]
		for k := range r.Instances {
			in := &r.Instances[k]
			nodes := x.find(in.ID, in.Addr)
			if p := in.process; p != nil && p.Node != "" && len(p.Instances) == 0 {
				nodes = []indexedNode{{name: p.Name}}
			}
			for _, n := range nodes {
				entries[n.name] = append(entries[n.name], r.Key+"/"+in.ID)
			}
		}
	}
	for i := range s.Nodes {
		s.Nodes[i].Instances = entries[s.Nodes[i].Name]
	}
}
