package rings

import (
	"context"
	"net"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// IsDead reports whether gossip has lost the node of an instance. Its ring notices that only after the heartbeat
// timeout.
func (r *Rings) IsDead(i *ring.Instance) bool {
	if r.Cluster == nil || hostOf(r.Addr) != hostOf(r.Cluster.Addr()) {
		return false // the addresses in the ring do not identify nodes
	}
	for _, n := range r.Cluster.Members() {
		if hostOf(n.Addr) == hostOf(i.Addr) {
			return false
		}
	}
	return true
}

func hostOf(addr string) string {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	return host
}

// Isolated reports whether the ring of the ingesters depends on other nodes, of which gossip knows none.
func (r *Rings) Isolated() bool {
	c := r.cfg
	return len(c.Memberlist.JoinMembers) > 0 && !c.Has(config.TargetIngester) &&
		c.Ingester.Lifecycler.Ring.KVStore.Stores()[0] == "memberlist" && len(r.Cluster.Members()) < 2
}

// CheckClock returns an error if the clock of this node is so wrong that it misjudges the heartbeats of others.
func (r *Rings) CheckClock() error {
	if r.Cluster == nil {
		return nil
	}
	return r.Cluster.CheckClock()
}

// OthersInRing returns the addresses of the other instances in a ring that this process follows.
func (r *Rings) OthersInRing(name string) (addrs []string) {
	for _, i := range r.instances[name].Ring().Instances() {
		if i.ID != r.cfg.Instance.ID {
			addrs = append(addrs, i.Addr)
		}
	}
	return addrs
}

// OthersInGossip returns the gossip addresses of the other nodes in a ring. With alsoUnplaced, it adds the nodes that
// are in no ring that this process knows.
func (r *Rings) OthersInGossip(ringName string, alsoUnplaced bool) (addrs []string) {
	if r.Cluster == nil {
		return nil
	}
	for _, n := range r.Cluster.Members() {
		isWanted, isPlaced := false, false
		for name, w := range r.instances {
			_, has := w.Ring().InstanceByID(n.Meta.Instance)
			isWanted, isPlaced = isWanted || (has && name == ringName), isPlaced || has
		}
		isOther := n.Meta.Instance != "" && n.Meta.Instance != r.cfg.Instance.ID
		if isOther && (isWanted || (!isPlaced && alsoUnplaced)) {
			addrs = append(addrs, n.Addr)
		}
	}
	return addrs
}

// Describe asks another node for its description, on its gossip port.
func (r *Rings) Describe(ctx context.Context, addr string) (n ringapi.Node, err error) {
	err = r.Cluster.Call(ctx, addr, ringapi.NodeRequest{}, &n)
	return n, err
}
