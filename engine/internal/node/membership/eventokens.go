package membership

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// choiceWindow is the time for which a new instance corrects its tokens when it learns of instances that it did not see.
const choiceWindow = time.Minute

// eagerReviews is the first part of choiceWindow, in which an instance reviews its tokens every second instead of with
// each heartbeat. One correction can cause the next, and each can move the shards of tenants with all their spans.
const eagerReviews = 4 * time.Second

// choice is a recent selection of even tokens. Instances that start at the same time divide the same ranges, so they
// publish an order, and each then computes the tokens that it would have chosen after those before it.
type choice struct {
	order uint64              // the value of [ring.MarkNew]; 0: the tokens are final
	until time.Time           // end of the window
	basis map[string][]uint32 // the tokens of the peers that the selection knew; never modified
	// later has the peers that chose after this instance; never modified. A peer that restarts loses its mark and looks
	// like an old instance, but its tokens already allow for the tokens of this one.
	later map[string]bool
}

// peers returns the other instances that divide the keys with this one, in the order in which they chose their tokens.
func (m *instanceState) peers(d *ring.Desc) []ring.Instance {
	var out []ring.Instance
	usesZones := m.cfg.Lookup.ZoneAwareness || (m.cfg.FollowsZones && m.chooseZones(d, time.Time{}).used)
	for id, i := range d.Instances {
		apart := usesZones && i.Zone != m.cfg.Zone
		if id != m.cfg.ID && i.State != ring.Left && !apart && (!i.ReadOnly || i.Excluded()) {
			i.ID = id
			out = append(out, i)
		}
	}
	slices.SortFunc(out, func(a, b ring.Instance) int {
		return cmp.Or(cmp.Compare(a.Versions[ring.MarkNew], b.Versions[ring.MarkNew]), strings.Compare(a.ID, b.ID))
	})
	return out
}

// chooseEven selects the tokens of a new instance.
func (m *instanceState) chooseEven(d *ring.Desc, now time.Time) {
	peers := m.peers(d)
	m.choice = choice{order: uint64(now.UnixMilli()), until: now.Add(choiceWindow), basis: tokensByID(peers)}
	for n := range peers {
		m.choice.order = max(m.choice.order, peers[n].Versions[ring.MarkNew]+1)
	}
	m.tokens = ring.EvenTokens(m.cfg.ID, m.cfg.NumTokens, peers, takenTokens(d, m.cfg.ID))
}

// reviewChoice selects the tokens again if an earlier instance has appeared or has corrected its own, or after a conflict.
func (m *instanceState) reviewChoice(d *ring.Desc, now time.Time, e *effect) {
	if m.choice.order == 0 {
		return
	}
	if !now.Before(m.choice.until) {
		m.choice = choice{}
		return
	}
	earlier := m.earlierPeers(d)
	isNew := func(i *ring.Instance) bool {
		return i.Versions[ring.MarkNew]+uint64(2*choiceWindow.Milliseconds()) > m.choice.order
	}
	if len(m.tokens) == m.cfg.NumTokens && !slices.ContainsFunc(earlier, func(i ring.Instance) bool {
		tokens, known := m.choice.basis[i.ID]
		return !known || isNew(&i) && !slices.Equal(tokens, i.Tokens)
	}) {
		return
	}
	basis := maps.Clone(m.choice.basis)
	maps.Copy(basis, tokensByID(earlier))
	m.choice.basis = basis
	var taken []uint32
	for n := range earlier {
		i := &earlier[n]
		if isNew(i) {
			i.Tokens = ring.EvenTokens(i.ID, m.cfg.NumTokens, earlier[:n], taken)
		}
		taken = append(taken, i.Tokens...)
	}
	tokens := ring.EvenTokens(m.cfg.ID, m.cfg.NumTokens, earlier, append(taken, takenTokens(d, m.cfg.ID)...))
	if !slices.Equal(tokens, m.tokens) {
		m.tokens, e.save = tokens, true
		e.record(EventTokensCorrected, m.cfg.ID, "instances", len(earlier))
	}
}

// earlierPeers returns the peers that chose their tokens before this instance, and remembers the other peers.
func (m *instanceState) earlierPeers(d *ring.Desc) []ring.Instance {
	later := map[string]bool{}
	maps.Copy(later, m.choice.later)
	m.choice.later = later
	return slices.DeleteFunc(m.peers(d), func(i ring.Instance) bool {
		if cmp.Or(cmp.Compare(i.Versions[ring.MarkNew], m.choice.order), strings.Compare(i.ID, m.cfg.ID)) > 0 {
			later[i.ID] = true
		}
		return len(i.Tokens) == 0 || later[i.ID]
	})
}

func tokensByID(instances []ring.Instance) map[string][]uint32 {
	out := make(map[string][]uint32, len(instances))
	for n := range instances {
		if len(instances[n].Tokens) > 0 {
			out[instances[n].ID] = instances[n].Tokens
		}
	}
	return out
}
