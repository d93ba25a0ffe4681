package model

import (
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// Options control how a view is judged.
type Options struct {
	// Now is the time of the judgement; the zero value is the arrival time of the view.
	Now time.Time
	// Mode, Label and Note describe how the view was obtained.
	Mode  Mode
	Label string
	Note  string
	// Product selects the defaults of a product.
	Product string
	// HeartbeatTimeout overrides the timeout of every ring.
	HeartbeatTimeout time.Duration
	// ReplicationFactor and ZoneAware override the settings of all rings with replicas.
	ReplicationFactor int
	ZoneAware         *bool
	// ExtendWrites is the setting distributor.extend_writes.
	ExtendWrites *bool
	// Config is the configuration of a server of the cluster, if known.
	Config ServerConfig
	// Profiles override the settings of single rings, by key or short name. Zero fields keep the default.
	Profiles map[string]Profile
	// Previous is an earlier snapshot of the same cluster. Unchanged parts are shared with it instead of computed again; the
	// result is the same without it, and does not retain it.
	Previous *Snapshot
	// Values are pairs that are already decoded, by key. The snapshot retains them.
	Values map[string]Value
	// Failed are the gossip nodes that could not be read, by address.
	Failed map[string]Contact
	// Pods are the Kubernetes pods of the cluster, if known.
	Pods []Pod
	// Probes are the responses of the processes. Without them, the caller vouches for settings and readiness, and
	// decisions list what they assume.
	Probes *Probes
	// AssumeReady counts an instance of unknown readiness as ready if its gossip node is alive.
	AssumeReady bool
	// Unused are the keys of the rings that no tenant uses. A recording has no probes that would tell.
	Unused []string
	// Draft may leave out ownership and quorums, which take most of the time. The snapshot is good only for [WithProbes].
	Draft bool
}

// Build creates a snapshot from the view of one node. Keys with an unknown codec or a damaged value become [Opaque].
func Build(v *gossip.View, o Options) *Snapshot {
	if o.Now.IsZero() {
		o.Now = v.At
	}
	s := &Snapshot{Addr: v.From, From: v.From, At: o.Now, Mode: o.Mode, Label: o.Label, Note: o.Note, Verdict: OK}
	c := newContents(v, o)
	s.contents = c
	for _, n := range v.Nodes {
		if n.Addr == v.From {
			s.From = Printable(n.Name)
		}
		s.Nodes = append(s.Nodes, Node{Name: Printable(n.Name), Addr: Printable(n.Addr), Zone: Printable(n.Meta.Zone), Role: roleName(n.Meta),
			State: n.State.String(), Guest: IsGuest(n.Name), Instance: n.Meta.Instance, HTTPPort: int(n.Meta.HTTPPort)})
	}
	slices.SortFunc(s.Nodes, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	probes := s.Probes()
	failed := o.failedNodes(v.Nodes)
	for addr, contact := range failed {
		if contact != Refused {
			s.Unreachable = append(s.Unreachable, s.nameAt(addr))
		}
	}
	slices.Sort(s.Unreachable)
	reuse := reuse{o.Previous}
	keys := s.decode(v.Pairs, o.Values, reuse)
	s.Products = c.detectProducts(keys, probes)
	s.Unauthenticated = o.Config.acceptsAnyNode()
	for _, p := range probes.Processes {
		s.Unauthenticated = s.Unauthenticated || p.Config.acceptsAnyNode()
	}
	s.ClockSkew = c.clockSkew(o.Now)
	status := func(n *wire.Node) nodeStatus { return statusOf(n, failed) }
	nodes := &nodeIndex{newNodeMatcher(v.Nodes, status, c.rings), newPodIndex(o.Pods)}
	s.fillRings(keys, nodes, reuse)
	s.linkNodes(nodes)
	s.fillComponents(nodes.pods, failed)
	s.judge()
	return s
}

// failedNodes returns the nodes that could not be read or probed, by address.
func (o *Options) failedNodes(nodes []wire.Node) map[string]Contact {
	if o.Probes == nil || len(o.Probes.Failed) == 0 {
		return o.Failed
	}
	failed := map[string]Contact{}
	for i := range nodes {
		if contact, ok := o.Probes.Failed[nodes[i].Addr]; ok {
			failed[nodes[i].Addr] = contact
		}
	}
	for addr, contact := range o.Failed {
		if failed[addr] != Unresponsive { // it was tried again, with a witness
			failed[addr] = contact
		}
	}
	return failed
}

// nameAt returns the name of the node at an address, or the address if no node has it.
func (s *Snapshot) nameAt(addr string) string {
	name := addr
	for _, n := range s.Nodes {
		if n.Addr == addr && (name == addr || n.State == "alive") {
			name = n.Name
		}
	}
	return name
}

func roleName(m wire.Meta) string {
	if m.Role == wire.RoleMember {
		return ""
	}
	return m.Role.String()
}
