package viewmodel

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// History keeps recent snapshots of a cluster within a memory budget. Snapshots
// that differ only in heartbeats are replaced by the latest. The zero value is
// ready.
type History struct {
	shots  []*model.Snapshot
	costs  []int // of each shot
	cost   int   // of all
	Budget int
}

// historyBudget is a number of tokens and entries, which take about eight bytes
// each.
const historyBudget = 1 << 20

// Add adds a snapshot. Unless changed is true, it differs from the previous one only
// in heartbeats, and replaces it.
func (h *History) Add(s *model.Snapshot, changed bool) {
	n := len(h.shots)
	var before *model.Snapshot
	if n > 0 {
		before = h.shots[n-1]
	}
	w := weight(s, before)
	if n > 0 && !changed {
		w = max(w, h.costs[n-1]) // it inherits the tokens of the replaced one
		h.cost -= h.costs[n-1]
		h.shots, h.costs = h.shots[:n-1], h.costs[:n-1]
	}
	h.shots, h.costs = append(h.shots, s), append(h.costs, w)
	h.cost += w
	budget := h.Budget
	if budget == 0 {
		budget = historyBudget
	}
	for len(h.shots) > 2 && h.cost > budget {
		h.cost -= h.costs[0]
		h.shots[0] = nil
		h.shots, h.costs = h.shots[1:], h.costs[1:]
	}
}

// Len returns the number of snapshots.
func (h *History) Len() int { return len(h.shots) }

// At returns the i-th snapshot, oldest first.
func (h *History) At(i int) *model.Snapshot { return h.shots[i] }

// weight approximates the size of a snapshot in words. Tokens that it shares with
// the previous snapshot do not count.
func weight(s, before *model.Snapshot) int {
	n := 64 + 16*len(s.Nodes)
	for i := range s.Rings {
		r := &s.Rings[i]
		n += 64 * len(r.Instances)
		if !sharesTokens(r, before) {
			n += r.Tokens / 2
		}
	}
	for i := range s.PartitionRings {
		n += 24*len(s.PartitionRings[i].Partitions) + 24*s.PartitionRings[i].Owners
	}
	return n
}

func sharesTokens(r *model.Ring, before *model.Snapshot) bool {
	if before == nil {
		return false
	}
	old, ok := before.Ring(r.Key)
	return ok && old.Hash == r.Hash && r.Hash != ""
}

// Prepend puts earlier snapshots before the others, and raises the budget by their cost.
func (h *History) Prepend(earlier *History) {
	h.shots, h.costs = slices.Concat(earlier.shots, h.shots), slices.Concat(earlier.costs, h.costs)
	h.cost, h.Budget = h.cost+earlier.cost, cmp.Or(h.Budget, historyBudget)+earlier.cost
}
