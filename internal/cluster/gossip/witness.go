package gossip

import (
	"context"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// maxWitnessed bounds the connections that one call of [Cluster.Unreached] opens.
const maxWitnessed = 128

// Unreached pings nodes, and returns the addresses of those that do not respond before ctx ends, sorted. An address
// that belongs to no running member counts among them untried, so that a caller cannot make this node connect to other
// hosts.
func (c *Cluster) Unreached(ctx context.Context, addrs []string) []string {
	members := slices.DeleteFunc(slices.Clone(c.Members()), func(n wire.Node) bool {
		return !slices.Contains(addrs,
			n.Addr)
	})
	unreached := slices.DeleteFunc(slices.Clone(addrs), func(addr string) bool {
		return slices.ContainsFunc(members, func(n wire.Node) bool { return n.Addr == addr })
	})
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, n := range members[:min(len(members), maxWitnessed)] {
		wg.Go(func() {
			if c.dialer().Ping(ctx, n.Addr) != nil {
				mu.Lock()
				defer mu.Unlock()
				unreached = append(unreached, n.Addr)
			}
		})
	}
	wg.Wait()
	slices.Sort(unreached)
	return slices.Compact(unreached)
}
