package gossip

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/memberlist"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// roster is the list of living nodes, maintained from memberlist's events. memberlist's own list returns pointers to
// nodes that it continues to modify.
type roster struct {
	mu     sync.Mutex
	nodes  map[string]memberlist.Node
	zones  map[string]string // by address, of the nodes that name one
	notify func(wire.Node)   // called with memberlist's lock held: it must not block or call memberlist; may be nil
}

func newRoster(notify func(wire.Node)) *roster {
	return &roster{nodes: map[string]memberlist.Node{}, zones: map[string]string{}, notify: notify}
}

func nodeOf(n *memberlist.Node) wire.Node {
	return wire.Node{
		Name: n.Name, Addr: wire.HostPort(n.Addr, int(n.Port)), State: wire.NodeAlive, Meta: wire.ParseMeta(n.Meta),
		PMin: n.PMin, PMax: n.PMax, PCur: n.PCur, DMin: n.DMin, DMax: n.DMax, DCur: n.DCur,
	}
}

func (r *roster) set(n *memberlist.Node, state wire.NodeState) {
	node := nodeOf(n)
	node.State = state
	r.mu.Lock()
	if old, ok := r.nodes[n.Name]; ok {
		delete(r.zones, wire.HostPort(old.Addr, int(old.Port)))
	}
	if state == wire.NodeAlive {
		r.nodes[n.Name] = *n
		if zone := cmp.Or(node.Meta.InstanceZone, node.Meta.Zone); zone != "" {
			r.zones[node.Addr] = zone
		}
	} else {
		delete(r.nodes, n.Name)
	}
	r.mu.Unlock()
	if r.notify != nil {
		r.notify(node)
	}
}

// zoneAt returns the zone of the living node at an address, or "".
func (r *roster) zoneAt(addr string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.zones[addr]
}

// NotifyJoin implements memberlist.EventDelegate.
func (r *roster) NotifyJoin(n *memberlist.Node) { r.set(n, wire.NodeAlive) }

// NotifyUpdate implements memberlist.EventDelegate.
func (r *roster) NotifyUpdate(n *memberlist.Node) { r.set(n, wire.NodeAlive) }

// NotifyLeave implements memberlist.EventDelegate, for nodes that left and nodes that died.
func (r *roster) NotifyLeave(n *memberlist.Node) { r.set(n, wire.NodeDead) }

// alive returns the living nodes, sorted by name.
func (r *roster) alive() []wire.Node {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := make([]wire.Node, 0, len(r.nodes))
	for _, n := range r.nodes {
		out = append(out, nodeOf(&n))
	}
	slices.SortFunc(out, func(a, b wire.Node) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// allRead reports whether every living node knows a version of the delegate protocol.
func (r *roster) allRead(version uint8) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, n := range r.nodes {
		if n.DMax < version {
			return false
		}
	}
	return true
}

func (r *roster) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.nodes)
}

// others returns the living nodes except self, in memberlist's type.
func (r *roster) others(self string) []*memberlist.Node {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := make([]*memberlist.Node, 0, len(r.nodes))
	for name, n := range r.nodes {
		if name != self {
			out = append(out, &n)
		}
	}
	return out
}
