package replica

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Every replica uploads its own copy of a span, so most spans of recent blocks are copies. A query that read them all
// would have to find the copies again, although the replicas have compared them already. So a replica notes which
// blocks of the others its own spans cover, and leaves these out; see package querier.
//
// No span is lost that way. The replica's copy is in its head, in a block that is not listed yet, or in a listed one.
// That is either on its disk and read in place of what it was merged into, or it is not, and then nothing that it was
// merged into is left out. uploads.go handles the case that the bucket has lost the replica's block.

type blockKey struct {
	tenant string
	id     block.ID
}

// coverage says for which queries a block of another replica is covered.
//
// Invariant 7: each span of the block whose token is in the scope has been stored here. That follows from invariant 6
// for a block whose spans were counted before the cursor while nothing was missing or owed, provided that the other
// replica has offered them for copying all the time. It stays true when the owners change, and after a restart.
type coverage struct {
	scope *scope
	noted time.Time // last
}

// scope is a set of tokens that many blocks have in common. It does not change.
type scope struct{ tokens []ring.TokenRange }

// scopes answers for each scope once whether it has some tokens.
type scopes struct {
	wanted []ring.TokenRange
	known  map[*scope]bool
}

func newScopes(wanted []ring.TokenRange) scopes { return scopes{wanted, map[*scope]bool{}} }

func (s scopes) suffices(x *scope) bool {
	if x == nil {
		return false
	}
	has, known := s.known[x]
	if !known {
		has = tokenset.Includes(x.tokens, s.wanted)
		s.known[x] = has
	}
	return has
}

// cover notes blocks as covered for the tokens of a share.
func (c *core) cover(s *share, tenantID string, ids []block.ID, now time.Time) {
	if len(ids) > 0 {
		c.coverFor(s.scopeOf(tenantID), tenantID, ids, now)
	}
}

// coverFor notes blocks as covered for some tokens. A block keeps an earlier scope that has these tokens.
func (c *core) coverFor(tokens *scope, tenantID string, ids []block.ID, now time.Time) {
	earlier := newScopes(tokens.tokens)
	for _, id := range ids {
		key := blockKey{tenantID, id}
		x := coverage{c.covered[key].scope, now}
		if !earlier.suffices(x.scope) {
			x.scope = tokens
		}
		c.covered[key] = x
	}
}

// uncovered returns the given blocks that are not covered for the wanted tokens.
func (c *core) uncovered(tenantID string, ids []block.ID, wanted scopes) []block.ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id block.ID) bool {
		return wanted.suffices(c.covered[blockKey{tenantID, id}].scope)
	})
}

// coverMerged notes that a block is covered as far as all its inputs are, apart from this replica's own ones. A later
// merge lists the block among its inputs.
func (c *core) coverMerged(tenantID string, id block.ID, inputs, own []block.ID, now time.Time) {
	var common *scope
	for _, input := range inputs {
		switch x := c.covered[blockKey{tenantID, input}].scope; {
		case slices.Contains(own, input), x == common:
		case x == nil: // it has just expired
			return
		case common == nil || tokenset.Includes(common.tokens, x.tokens):
			common = x
		case !tokenset.Includes(x.tokens, common.tokens):
			common = &scope{tokenset.Intersect(x.tokens, common.tokens)}
		}
	}
	c.coverFor(cmp.Or(common, c.share.scopeOf(tenantID)), tenantID, []block.ID{id}, now)
}

// ownInstead returns the recent blocks to read for a confirmed request. In place of a block whose inputs are all
// covered or this replica's own, it lists the own ones.
func (r *Reconciler) ownInstead(q *query.Request, isOwn func(block.ID) bool) (read []block.ID) {
	if r.lacksUpload(q, isOwn) {
		return q.RecentBlocks
	}
	tokens, _ := q.Tokens()
	wanted := newScopes(tokenset.Of(tokens))
	for _, id := range q.RecentBlocks {
		r.mu.Lock()
		own := r.core.uncovered(q.Tenant, q.Inputs[id], wanted)
		r.mu.Unlock()
		if len(q.Inputs[id]) == 0 || slices.ContainsFunc(own, func(id block.ID) bool { return !isOwn(id) }) {
			own = []block.ID{id}
		} else if !slices.Contains(own, id) {
			r.m.spared.Inc()
			now := r.cfg.Now()
			r.mu.Lock()
			r.core.coverMerged(q.Tenant, id, q.Inputs[id], own, now)
			r.mu.Unlock()
		}
		read = append(read, own...)
	}
	slices.Sort(read)
	return slices.Compact(read)
}
