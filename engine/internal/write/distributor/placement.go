package distributor

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// placement assigns the traces of a batch to replicas.
type placement struct {
	received time.Time // the same for all replicas
	path     Path
	ring     string           // for errors
	settings *query.Placement // tell the replicas how few copies a span may have
	ids      []trace.ID
	tokens   []uint32
	traces   []replicaSet // one per distinct trace of the batch
	replicas []*ring.Instance
	// unhealthy returns the owners of a token that get no push, for errors.
	unhealthy func(token uint32) []string
}

// replicaSet names the replicas of one trace and how many of them may fail.
type replicaSet struct {
	indexes   []int32 // into placement.replicas
	maxErrors int
	partition string // for errors; empty on the replicated path
}

// errNoRing reports that gossip has not delivered the ring yet.
var errNoRing = errors.New("no instance is known yet; check memberlist.join_members and ringctl status")

// path returns the write path of a tenant.
func (d *Distributor) path(l tenant.Limits) Path {
	return cmp.Or(Path(l.Ingestion.WritePath), d.cfg.Path)
}

func (d *Distributor) place(tenantID string, l tenant.Limits, b *trace.Batch) (*placement, error) {
	p := &placement{path: d.path(l), received: d.deps.Now(), ids: make([]trace.ID, b.Traces()), tokens: make([]uint32, b.Traces()), traces: make([]replicaSet, b.Traces())}
	for t := range p.ids {
		p.ids[t] = b.TraceID(t)
		p.tokens[t] = trace.Token(tenantID, p.ids[t])
	}
	place := d.placeInRing
	if p.path == Partitions {
		place = d.placeInPartitions
	}
	if err := place(p, tenantID, l.Ingestion.TenantShardSize); err != nil {
		return p, err
	}
	for _, set := range p.traces {
		quorum := len(set.indexes) - set.maxErrors
		p.settings.Copies = min(quorum, cmp.Or(p.settings.Copies, quorum))
	}
	return p, nil
}

// placeInRing assigns each trace to RF ingesters.
func (d *Distributor) placeInRing(p *placement, tenantID string, shardSize int) error {
	p.ring = "ingester"
	r := d.deps.Ingesters.Ring()
	if r == nil {
		return fmt.Errorf("ring ingester: %w", errNoRing)
	}
	p.settings = &query.Placement{
		Factor: r.PublishedFactor(), ZoneAware: r.Config().ZoneAwareness, ShardSize: shardSize, Receives: true,
	}
	if shardSize > 0 {
		r = r.ShuffleShard(tenantID, shardSize)
	}
	r = r.Writable()
	now := d.deps.Now()
	p.unhealthy = func(token uint32) []string { return r.Unhealthy(token, ring.Write, now) }
	indexes := make([]int32, 0, 4*len(p.ids))
	var buf [8]*ring.Instance
	for t, id := range p.ids {
		rs, err := r.Get(p.tokens[t], ring.Write, now, buf[:0])
		if err != nil {
			return fmt.Errorf("ring ingester: trace %s: %w; see: ringctl lookup %s", id, err, id)
		}
		from := len(indexes)
		for _, i := range rs.Instances {
			indexes = append(indexes, p.indexOf(i))
		}
		p.traces[t] = replicaSet{indexes: indexes[from:len(indexes):len(indexes)], maxErrors: rs.MaxErrors}
	}
	return nil
}

// placeInPartitions assigns each trace to the owners of an active partition.
func (d *Distributor) placeInPartitions(p *placement, tenantID string, shardSize int) error {
	p.ring, p.settings = "live-store", new(query.Placement)
	parts, stores := d.deps.Partitions.Ring(), d.deps.LiveStores.Ring()
	if parts == nil || stores == nil {
		return fmt.Errorf("partition ring livestore-partitions: %w", errNoRing)
	}
	if shardSize > 0 {
		parts = parts.ShuffleShard(tenantID, shardSize)
	}
	p.unhealthy = func(token uint32) []string {
		part, _ := parts.ActivePartitionForKey(token) // it has been placed
		return parts.UnhealthyOwners(part, stores, ring.WriteNoExtend, p.received)
	}
	owners := map[int32]replicaSet{}
	for t, id := range p.ids {
		part, err := parts.ActivePartitionForKey(p.tokens[t])
		if err != nil {
			return fmt.Errorf("partition ring livestore-partitions: trace %s, key %d: %w; see: ringctl partitions", id, p.tokens[t], err)
		}
		set, ok := owners[part]
		if !ok {
			if set, err = d.ownersOf(p, part, parts, stores); err != nil {
				return err
			}
			owners[part] = set
		}
		p.traces[t] = set
	}
	return nil
}

// ownersOf returns the healthy owners of a partition. A quorum of all registered
// owners must store the spans, so unhealthy owners reduce the errors allowed.
func (d *Distributor) ownersOf(p *placement, part int32, parts *partition.Ring, stores *ring.Ring) (replicaSet, error) {
	rs, err := parts.Writers(part, stores, p.received)
	if err != nil {
		return replicaSet{}, fmt.Errorf("partition ring livestore-partitions: %w; see: ringctl partitions", err)
	}
	set := replicaSet{partition: fmt.Sprintf("partition %d", part), maxErrors: rs.MaxErrors}
	for _, i := range rs.Instances {
		set.indexes = append(set.indexes, p.indexOf(i))
	}
	return set, nil
}

// indexOf returns the index of an instance in p.replicas and adds it when needed.
// Instances come from one snapshot of the ring, so their pointers identify them.
func (p *placement) indexOf(i *ring.Instance) int32 {
	for k, have := range p.replicas {
		if have == i {
			return int32(k)
		}
	}
	p.replicas = append(p.replicas, i)
	return int32(len(p.replicas) - 1)
}

// singleReplica returns the replica of all traces when there is only one, else nil.
func (p *placement) singleReplica() *ring.Instance {
	if len(p.replicas) != 1 {
		return nil
	}
	return p.replicas[0]
}

// refusals finds the traces of the batch that a replica refused.
func (p *placement) refusals(refused map[trace.ID]peer.Reason) refusals {
	out := refusals{}
	for t, id := range p.ids {
		if why := refused[id]; why != "" {
			out[int32(t)] = why
		}
	}
	return out
}

// split returns the OTLP bytes of each replica's traces. They do not alias the
// export, because a push may outlive it.
func (p *placement) split(b *trace.Batch, otlp []byte) [][]byte {
	parts := make([][]byte, len(p.replicas))
	wants := make([][]bool, len(p.replicas))
	count := make([]int, len(p.replicas))
	for k := range wants {
		wants[k] = make([]bool, len(p.traces))
	}
	for t, set := range p.traces {
		for _, k := range set.indexes {
			wants[k][t] = true
			count[k]++
		}
	}
	var all []byte
	for k := range parts {
		if count[k] == len(p.traces) {
			if all == nil {
				all = b.AppendSubset(make([]byte, 0, len(otlp)), func(int) bool { return true })
			}
			parts[k] = all
			continue
		}
		size := len(otlp)*count[k]/len(p.traces) + 512
		parts[k] = b.AppendSubset(make([]byte, 0, size), func(t int) bool { return wants[k][t] })
	}
	return parts
}
