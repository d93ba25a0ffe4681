package replica

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// progressPeriod is the time between two notes of the progress. After a crash, a replica compares the spans of so much
// more time than it has missed.
const progressPeriod = 10 * time.Second

// progress holds the facts that stay true after a restart: the checkpoints (invariant 9) and the covered blocks
// (invariant 7). docs/formats/wal.md describes the file.
type progress struct {
	ID      string          `json:"id"`
	Shares  []sharedCursors `json:"shares"`
	Covered []coveredBlocks `json:"covered,omitempty"`
	Uploads []upload        `json:"uploads,omitempty"`
}

// sharedCursors has the checkpoints of one share.
type sharedCursors struct {
	Owners    uint64       `json:"owners,string"`
	Shards    uint64       `json:"shards,string"`
	Factor    int          `json:"factor"`
	ZoneAware bool         `json:"zoneAware"`
	Tokens    [][2]uint32  `json:"tokens"`
	Peers     []peerCursor `json:"peers"`
}

type peerCursor struct {
	ID      string   `json:"id"`
	Zone    string   `json:"zone,omitempty"`
	Started peerTime `json:"started,string"`
	Cursor  peerTime `json:"cursor,string"`
}

// coveredBlocks has the blocks of a tenant that are covered for the same tokens.
type coveredBlocks struct {
	Tenant string      `json:"tenant"`
	Tokens [][2]uint32 `json:"tokens"`
	Blocks []block.ID  `json:"blocks"`
}

// progress returns what the next process may rely on.
func (c *core) progress() progress {
	c.takeCheckpoints()
	p := progress{ID: c.id, Uploads: c.uploads.sorted()}
	shares := map[*share]int{}
	for _, id := range slices.Sorted(maps.Keys(c.links)) {
		l := c.links[id]
		from := l.debt.from
		_, inRing := c.placed.ring.InstanceByID(id)
		if _, absent := c.absent[id]; from == nil || (!inRing && !absent) {
			continue
		}
		n, known := shares[from.share]
		if !known {
			n = len(p.Shares)
			shares[from.share] = len(p.Shares)
			s := from.share
			p.Shares = append(p.Shares, sharedCursors{
				Owners: s.owners, Shards: s.shards, Factor: s.spread.factor, ZoneAware: s.spread.zoneAware,
				Tokens: pairsOf(s.tokens),
			})
		}
		p.Shares[n].Peers = append(p.Shares[n].Peers, peerCursor{id, l.zone, from.started, from.cursor})
	}
	type group struct {
		tenant string
		scope  *scope
	}
	groups := map[group]int{}
	byID := func(a, b blockKey) int { return cmp.Compare(a.id, b.id) }
	for _, key := range slices.SortedFunc(maps.Keys(c.covered), byID) {
		g := group{key.tenant, c.covered[key].scope}
		n, known := groups[g]
		if !known {
			n = len(p.Covered)
			groups[g] = len(p.Covered)
			p.Covered = append(p.Covered, coveredBlocks{Tenant: g.tenant, Tokens: pairsOf(g.scope.tokens)})
		}
		p.Covered[n].Blocks = append(p.Covered[n].Blocks, key.id)
	}
	return p
}

// restore takes over the progress of the last process. Its peers count as absent until the ring has them, because they
// may be restarting too.
func (c *core) restore(p *progress, now time.Time) {
	if p.ID != c.id {
		return
	}
	for _, s := range p.Shares {
		former := &share{
			self: c.id, owners: s.Owners, shards: s.Shards, spread: spread{s.Factor, s.ZoneAware}, tokens: rangesOf(s.Tokens),
		}
		for _, peer := range s.Peers {
			c.restored[peer.ID] = &checkpoint{former, peer.Cursor, peer.Started}
			c.absent[peer.ID] = absence{peer.Zone, now}
		}
	}
	for _, u := range p.Uploads {
		c.uploads.add(u, now)
	}
	for _, g := range p.Covered {
		tokens := &scope{rangesOf(g.Tokens)}
		for _, id := range g.Blocks {
			c.covered[blockKey{g.Tenant, id}] = coverage{tokens, now}
		}
	}
}

func pairsOf(tokens []ring.TokenRange) [][2]uint32 {
	pairs := make([][2]uint32, len(tokens))
	for n, t := range tokens {
		pairs[n] = [2]uint32{t.First, t.Last}
	}
	return pairs
}

func rangesOf(pairs [][2]uint32) []ring.TokenRange {
	tokens := make([]ring.TokenRange, len(pairs))
	for n, p := range pairs {
		tokens[n] = ring.TokenRange{First: p[0], Last: p[1]}
	}
	return tokenset.Union(tokens, nil)
}

// loadProgress gives the core the note of the last process, if there is one.
func (r *Reconciler) loadProgress() {
	var p progress
	if json.Unmarshal(r.store.LoadProgress(), &p) == nil {
		r.core.restore(&p, r.cfg.Now())
	}
}

// saveProgress writes the note for the next process. Before this process has met a peer, the last note is the better
// one.
func (r *Reconciler) saveProgress() {
	p := decide(r, func(c *core, _ time.Time) progress { return c.progress() })
	if len(p.Shares) == 0 {
		return
	}
	note, err := json.Marshal(p)
	if err == nil {
		err = r.store.SaveProgress(note)
	}
	if err != nil { // a full disk is reported by the store
		r.log.Debug("progress not saved", "err", err)
	}
}
