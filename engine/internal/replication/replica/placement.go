package replica

import (
	"sync"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Placement finds the replicas that hold the spans of a tenant. Safe for concurrent use.
type Placement struct {
	ring func() *ring.Ring

	mu     sync.Mutex
	shards map[string]shard
}

type shard struct {
	size int
	base *ring.Ring // of which ring was made
	ring *ring.Ring
}

// NewPlacement creates the placement in a ring.
func NewPlacement(current func() *ring.Ring) *Placement {
	return &Placement{ring: current, shards: map[string]shard{}}
}

// Ring returns the ring of all replicas.
func (p *Placement) Ring() *ring.Ring { return p.ring() }

// Shard returns the replicas of base that own the spans of a tenant, which are not read-only. A size of 0 means all.
func (p *Placement) Shard(base *ring.Ring, tenantID string, size int) *ring.Ring {
	if size <= 0 {
		return base.Writable()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	s, ok := p.shards[tenantID]
	switch {
	case ok && s.size == size && s.base == base:
		return s.ring
	case ok && s.size == size && base.SameRanges(s.base):
		s.ring = ring.WithHeartbeats(s.ring, members(base, s.ring))
	default:
		s.ring = base.ShuffleShard(tenantID, size)
	}
	s.size = size
	s.base = base
	p.shards[tenantID] = s
	return s.ring
}

// members returns the entries that base has for the instances of a shard.
func members(base, shard *ring.Ring) *ring.Desc {
	d := ring.NewDesc()
	for _, i := range shard.Instances() {
		if now, ok := base.InstanceByID(i.ID); ok {
			d.Instances[i.ID] = *now
		}
	}
	return d
}
