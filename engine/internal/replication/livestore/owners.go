package livestore

import (
	"hash/crc32"
	"sync"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Owners presents the owners of a partition as a ring in which each of them holds every token. Safe for concurrent use.
type Owners struct {
	id         int32
	partitions func() *partition.Ring
	liveStores func() *ring.Ring

	mu   sync.Mutex
	of   *partition.Ring // of which current was made
	from *ring.Ring
	ring *ring.Ring
}

// NewOwners follows the owners of a partition.
func NewOwners(id int32, partitions func() *partition.Ring, liveStores func() *ring.Ring) *Owners {
	return &Owners{id: id, partitions: partitions, liveStores: liveStores}
}

// Ring returns the owners as they are now.
func (o *Owners) Ring() *ring.Ring {
	partitions := o.partitions()
	liveStores := o.liveStores()
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.ring != nil && o.of == partitions && o.from == liveStores {
		return o.ring
	}
	d := ring.NewDesc()
	for _, owner := range partitions.OwnersOf(o.id) {
		id, _, _ := partition.OwnerInstance(owner)
		i := ring.Instance{ID: id, State: ring.Active}
		if known, ok := liveStores.InstanceByID(id); ok {
			i = *known
		}
		i.Tokens = []uint32{crc32.ChecksumIEEE([]byte(id))}
		d.Instances[id] = i
	}
	cfg := ring.Config{ReplicationFactor: max(1, len(d.Instances)), HeartbeatTimeout: liveStores.Config().HeartbeatTimeout}
	if o.ring != nil && o.ring.Config().ReplicationFactor == cfg.ReplicationFactor {
		o.ring = ring.WithHeartbeats(o.ring, d)
	} else {
		o.ring = ring.New(d, cfg)
	}
	o.of = partitions
	o.from = liveStores
	return o.ring
}
