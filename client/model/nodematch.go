package model

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/internal/escape"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// This file finds the gossip node of a ring instance. Rings and gossip name the same process differently.

// nodeStatus is the state of an instance's gossip node, from best to worst.
type nodeStatus int8

// The states of a node.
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

// matchedNode is a gossip node with its status.
type matchedNode struct {
	Name, Host string
	addr       string
	status     nodeStatus
	declared   bool // it publishes the ID of its instances
}

// nodeMatcher finds the gossip node of a ring instance. tempod publishes the ID of its instances. Other nodes are
// usually named after it, with a random suffix. Failing that, the host decides if it has a single node.
type nodeMatcher struct {
	byID, byHost map[string][]matchedNode
	claimed      map[string]bool // addresses of the nodes that an instance matches by ID
	// matched is true when any instance of any ring has a node: an instance without one is then suspicious.
	matched bool
	// namesDiffer is true when a node of an instance may have the name of its machine, like those of other processes.
	namesDiffer bool
}

// newNodeMatcher matches nodes with the instances of rings. statusOf judges a node.
func newNodeMatcher(nodes []wire.Node, statusOf func(*wire.Node) nodeStatus, rings map[string]*ring.Desc) *nodeMatcher {
	x := &nodeMatcher{byID: map[string][]matchedNode{}, byHost: map[string][]matchedNode{}, claimed: map[string]bool{}}
	for i := range nodes {
		n := &nodes[i]
		if IsGuest(n.Name) {
			continue
		}
		node := matchedNode{Name: escape.Printable(n.Name), addr: n.Addr, Host: hostOf(n.Addr),
			status: statusOf(n), declared: n.Meta.Instance != ""}
		id := cmp.Or(escape.Printable(n.Meta.Instance), TrimNodeSuffix(node.Name))
		x.byID[id] = append(x.byID[id], node)
		if !node.declared && id != node.Name { // the ID itself may end like a suffix
			x.byID[node.Name] = append(x.byID[node.Name], node)
		}
		x.byHost[node.Host] = append(x.byHost[node.Host], node)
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
func (x *nodeMatcher) match(rings map[string]*ring.Desc) {
	for _, d := range rings {
		for id, i := range d.Instances {
			named := x.Named(id, i.Addr)
			x.namesDiffer = x.namesDiffer || len(named) == 0 && i.State != ring.Left
			for _, n := range named {
				x.claimed[n.addr] = x.claimed[n.addr] || i.State != ring.Left
			}
		}
	}
	for _, d := range rings {
		for id, i := range d.Instances {
			x.matched = len(x.Find(id, i.Addr)) > 0
			if x.matched {
				return
			}
		}
	}
}

// Named returns the nodes with the ID of an instance. All processes of a machine may have its name, so those at the
// host of the instance take precedence.
func (x *nodeMatcher) Named(id, addr string) []matchedNode {
	nodes := x.byID[id]
	if len(nodes) < 2 {
		return nodes
	}
	elsewhere := func(n matchedNode) bool { return n.Host != hostOf(addr) }
	if here := slices.DeleteFunc(slices.Clone(nodes), elsewhere); len(here) > 0 {
		return here
	}
	return nodes
}

// Find returns the nodes of an instance. A restarted process has several until gossip forgets its old name.
func (x *nodeMatcher) Find(id, addr string) []matchedNode {
	if nodes := x.Named(id, addr); len(nodes) > 0 {
		return nodes
	}
	nodes := x.byHost[hostOf(addr)]
	for _, n := range nodes {
		if n.Host == "" || n.addr != nodes[0].addr || n.declared || x.claimed[n.addr] {
			return nil
		}
	}
	return nodes
}

// Status returns what is known about the node of an instance.
func (x *nodeMatcher) Status(id, addr string) nodeStatus {
	nodes := x.Find(id, addr)
	switch {
	case len(nodes) == 0 && x.matched:
		return nodeAbsent
	case len(nodes) == 0:
		return nodeUnknown
	}
	best := slices.MinFunc(nodes, func(a, b matchedNode) int { return cmp.Compare(a.status, b.status) })
	failedNamesake := func(n matchedNode) bool { return n.addr != best.addr && n.status != nodeAlive }
	if best.status == nodeAlive && !best.declared && x.namesDiffer && slices.ContainsFunc(nodes, failedNamesake) {
		return nodeUnknown // the living node may be another process
	}
	return best.status
}

// TrimNodeSuffix removes the random suffix that most products add to a gossip name at each start: "ingester-0-1a2b3c4d"
// becomes "ingester-0".
func TrimNodeSuffix(name string) string {
	cut := strings.LastIndexByte(name, '-')
	if cut <= 0 || len(name)-cut != 9 || strings.Trim(name[cut+1:], "0123456789abcdef") != "" {
		return name
	}
	return name[:cut]
}

// guestPrefix starts the gossip names of temporary observers.
const guestPrefix = "ringctl-"

// IsGuest reports whether a gossip name belongs to a temporary observer.
func IsGuest(name string) bool { return strings.HasPrefix(name, guestPrefix) }
