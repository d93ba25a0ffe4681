package replica

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// share has the tokens that this replica owns under one placement.
type share struct {
	self           string
	owners, shards uint64 // identify the placement, together with spread
	spread         spread
	tokens         []ring.TokenRange // of the whole ring
	// placed has no ring if the share comes from the note of the last process, and its placement has not come back.
	placed snapshot
	scopes map[string]*scope // by tenant; "" is for all tenants without a shard
}

func newShare(self string, placed snapshot) *share {
	cfg := placed.ring.Config()
	return &share{
		self: self, owners: placed.ring.OwnersHash(), shards: placed.Shards, placed: placed,
		spread: spread{cfg.ReplicationFactor, cfg.ZoneAwareness}, tokens: ownedBy(self, placed.ring.Writable()),
	}
}

// of returns the tokens for the spans of a tenant. The share must have its ring.
func (s *share) of(tenantID string) []ring.TokenRange { return s.scopeOf(tenantID).tokens }

func (s *share) scopeOf(tenantID string) *scope {
	if s.placed.shardSize(tenantID) == 0 {
		tenantID = ""
	}
	if s.scopes == nil {
		s.scopes = map[string]*scope{"": {s.tokens}}
	}
	if s.scopes[tenantID] == nil {
		s.scopes[tenantID] = &scope{ownedBy(s.self, s.placed.uncached(tenantID))}
	}
	return s.scopes[tenantID]
}

// formerOf is of for a share of an earlier epoch or process. It returns nil if the tokens are not known.
func (s *share) formerOf(tenantID string, present *share) []ring.TokenRange {
	placesAlike := s.owners == present.owners && s.shards == present.shards && s.spread == present.spread
	if s.placed.ring == nil && placesAlike {
		s.placed = present.placed
	}
	switch {
	case s.placed.ring != nil:
		return s.of(tenantID)
	case s.shards == present.shards && present.placed.shardSize(tenantID) == 0:
		return s.tokens
	}
	return nil
}

// ownedBy returns the tokens that an instance owns.
func ownedBy(id string, r *ring.Ring) []ring.TokenRange {
	var out []ring.TokenRange
	for keys, owners := range r.Ranges(ring.Write) {
		if slices.ContainsFunc(owners, func(i *ring.Instance) bool { return i.ID == id }) {
			out = tokenset.Append(out, keys)
		}
	}
	return out
}
