package assembly

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// newPartitions keeps a live-store that cannot read its PENDING partition from failing every query of the cluster.
//
// Queries need PENDING partitions too, because every partition starts as PENDING again when the ring was lost, whatever
// Kafka has in it. So the state alone proves nothing, and the live-store needs Kafka's word that there is nothing to
// read. If its own address, login or permissions are wrong, it gets that word through another live-store. Kafka is
// asked anew for each query, so the evidence covers every span that was acknowledged before the query.
type newPartitions struct {
	e          *Engine
	owned      *membership.Partition
	liveStores func() *ring.Ring
}

func (n *newPartitions) ownIs(state partition.State) bool {
	p, ok := n.owned.Current()
	return ok && p.State == state
}

func (n *newPartitions) nothingToRead(ctx context.Context, id int32) bool {
	return n.e.spans.NothingToRead(ctx, id, time.Now().Add(-n.e.visibleAfter()))
}

// ownIsUnused reports whether the partition of this live-store is PENDING and has no recent spans. It asks Kafka and
// two other live-stores at once, because any of them may hang.
func (n *newPartitions) ownIsUnused(ctx context.Context) bool {
	if !n.ownIs(partition.Pending) {
		return false
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	id, others := n.owned.ID(), n.activeOwners()
	others = others[:min(len(others), 2)]
	results := make(chan bool, 1+len(others))
	go func() { results <- n.nothingToRead(ctx, id) }()
	for _, addr := range others {
		go func() {
			var node ringapi.Node
			err := n.e.rings.cluster.Call(ctx, addr, ringapi.NodeRequest{KafkaPartition: &id}, &node)
			results <- err == nil && node.NothingToRead
		}()
	}
	for range cap(results) {
		if <-results {
			return true
		}
	}
	return false
}

// activeOwners returns the gossip addresses of the healthy owners of ACTIVE partitions, in random order.
func (n *newPartitions) activeOwners() (addrs []string) {
	if n.e.rings.cluster == nil {
		return nil
	}
	partitions := n.owned.Ring()
	active, isOwner := partitions.IDs(partition.Active), map[string]bool{}
	plan, _ := partitions.Readers(n.liveStores(), ring.Read, 0, time.Now()) // partitions without owners do not matter
	for _, set := range plan.Sets {
		for _, i := range set.Instances {
			isOwner[i.ID] = slices.Contains(active, set.Partition)
		}
	}
	for _, node := range n.e.rings.cluster.Members() {
		if isOwner[node.Meta.Instance] {
			addrs = append(addrs, node.Addr)
		}
	}
	rand.Shuffle(len(addrs), func(i, j int) { addrs[i], addrs[j] = addrs[j], addrs[i] })
	return addrs
}

// answer reports to another live-store whether its partition has no recent spans. Only the owner of an ACTIVE partition
// says so, because any other live-store may be reading the wrong topic.
func (n *newPartitions) answer(id int32) bool {
	ctx, cancel := context.WithTimeout(context.Background(), witnessTimeout)
	defer cancel()
	return n.ownIs(partition.Active) && n.nothingToRead(ctx, id)
}
