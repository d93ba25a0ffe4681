package replica

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/query"
)

// Every replica uploads its own copy of a span, so most spans of recent blocks are copies. A query that read them all
// would have to find the copies again, although the replicas have compared them already. So a replica notes which
// blocks of the others its own spans cover, and leaves these out; see docs/decisions/0002.
//
// No span is lost that way. The replica's copy is in its head, in a block that is not listed yet, or in a listed one.
// That is either on its disk and read in place of what it was merged into, or it is not, and then nothing that it was
// merged into is left out.

// blockStore is a [Store] that can name its blocks.
type blockStore interface {
	ComparedBlocks(tenantID string, before, until time.Time) []block.ID
}

type blockKey struct {
	tenant string
	id     block.ID
}

// cover notes blocks as covered, unless the owners have changed since an epoch.
func (c *core) cover(epoch int64, tenantID string, ids []block.ID, now time.Time) {
	if epoch == c.epoch {
		for _, id := range ids {
			c.covered[blockKey{tenantID, id}] = now
		}
	}
}

// ownInstead returns the recent blocks to read for a confirmed request. In place of a block whose inputs are all
// covered or this replica's own, it lists the own ones.
func (r *Reconciler) ownInstead(q *query.Request, isOwn func(block.ID) bool) (read []block.ID) {
	epoch := decide(r, func(c *core, _ time.Time) int64 { return c.epoch })
	var spared []block.ID
	for _, id := range q.RecentBlocks {
		own := r.uncovered(q.Tenant, q.Inputs[id])
		if len(q.Inputs[id]) == 0 || slices.ContainsFunc(own, func(id block.ID) bool { return !isOwn(id) }) {
			own = []block.ID{id}
		} else if !slices.Contains(own, id) {
			spared = append(spared, id)
		}
		read = append(read, own...)
	}
	now := r.lock()
	r.core.cover(epoch, q.Tenant, spared, now) // a later merge lists them among its inputs
	r.mu.Unlock()
	r.m.spared.Add(float64(len(spared)))
	slices.Sort(read)
	return slices.Compact(read)
}

// uncovered returns those of some blocks that are not covered.
func (r *Reconciler) uncovered(tenantID string, ids []block.ID) []block.ID {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(ids), func(id block.ID) bool {
		_, ok := r.core.covered[blockKey{tenantID, id}]
		return ok
	})
}
