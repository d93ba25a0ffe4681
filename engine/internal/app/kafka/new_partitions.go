package kafka

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// NewPartitions keeps a live-store that cannot read its PENDING partition from failing every query of the cluster.
//
// Queries need PENDING partitions too, because every partition starts as PENDING again when the ring was lost, whatever
// Kafka has in it. So the state alone proves nothing, and the live-store needs Kafka's word that there is nothing to
// read. If its own address, login or permissions are wrong, it gets that word through another live-store. Kafka is
// asked anew for each query, so the evidence covers every span that was acknowledged before the query.
type NewPartitions struct {
	Kafka      *spanlog.Client
	Gossip     *gossip.Cluster // nil when no ring is gossiped
	Owned      *membership.Partition
	LiveStores func() *ring.Ring
	// VisibleAfter is the time after which every querier reads a block that was uploaded.
	VisibleAfter time.Duration
}

func (n *NewPartitions) ownIs(state partition.State) bool {
	p, ok := n.Owned.Current()
	return ok && p.State == state
}

func (n *NewPartitions) nothingToRead(ctx context.Context, id int32) bool {
	return n.Kafka.NothingToRead(ctx, id, time.Now().Add(-n.VisibleAfter))
}

// OwnIsUnused reports whether the partition of this live-store is PENDING and has no recent spans. It asks Kafka and
// two other live-stores at once, because any of them may hang.
func (n *NewPartitions) OwnIsUnused(ctx context.Context) bool {
	if !n.ownIs(partition.Pending) {
		return false
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	id, others := n.Owned.ID(), n.activeOwners()
	others = others[:min(len(others), 2)]
	results := make(chan bool, 1+len(others))
	go func() { results <- n.nothingToRead(ctx, id) }()
	for _, addr := range others {
		go func() {
			var node ringapi.Node
			err := n.Gossip.Call(ctx, addr, ringapi.NodeRequest{KafkaPartition: &id}, &node)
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
func (n *NewPartitions) activeOwners() (addrs []string) {
	if n.Gossip == nil {
		return nil
	}
	partitions := n.Owned.Ring()
	active, isOwner := partitions.IDs(partition.Active), map[string]bool{}
	plan, _ := partitions.Readers(n.LiveStores(), ring.Read, 0, time.Now()) // partitions without owners do not matter
	for _, set := range plan.Sets {
		for _, i := range set.Instances {
			isOwner[i.ID] = slices.Contains(active, set.Partition)
		}
	}
	for _, node := range n.Gossip.Members() {
		if isOwner[node.Meta.Instance] {
			addrs = append(addrs, node.Addr)
		}
	}
	rand.Shuffle(len(addrs), func(i, j int) { addrs[i], addrs[j] = addrs[j], addrs[i] })
	return addrs
}

// Answer reports to another live-store whether its partition has no recent spans. Only the owner of an ACTIVE partition
// says so, because any other live-store may be reading the wrong topic.
func (n *NewPartitions) Answer(ctx context.Context, id int32) bool {
	return n.ownIs(partition.Active) && n.nothingToRead(ctx, id)
}
