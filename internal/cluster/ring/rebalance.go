package ring

import (
	"cmp"
	"slices"
)

// Move replaces the tokens of one instance. It changes at most one replica of a key.
type Move struct {
	ID     string
	Tokens []uint32 // sorted, as many as before
	// Before and After are the keys of the instance; Moved are those that get another owner.
	Before, After, Moved uint64
	// Spread is the [Ring.Spread] after the move.
	Spread float64
}

// circles returns the groups of writable instances that divide the keys: one for each zone if the ring uses zones.
func (r *Ring) circles() []*circle {
	w := r.Writable()
	if !w.cfg.ZoneAwareness {
		return []*circle{newCircle(w.instances)}
	}
	var out []*circle
	for _, zone := range w.topo.zones {
		out = append(out, newCircle(slices.DeleteFunc(slices.Clone(w.instances), func(i Instance) bool { return i.Zone != zone })))
	}
	return out
}

// Spread returns the difference between the largest and the smallest share of the writable instances, relative to their
// mean. With zone awareness it is that of the worst zone.
func (r *Ring) Spread() float64 { return worstSpread(r.circles()) }

// Shares returns the keys of each writable instance with tokens, by id: among its zone if the ring uses zones, else among all.
func (r *Ring) Shares() map[string]uint64 {
	shares := map[string]uint64{}
	for _, c := range r.circles() {
		for n, id := range c.ids {
			shares[id] = uint64(c.keys[n])
		}
	}
	return shares
}

func worstSpread(circles []*circle) (spread float64) {
	for _, c := range circles {
		spread = max(spread, c.spread())
	}
	return spread
}

// Rebalance returns at most most moves that bring [Ring.Spread] to the goal or, with too few tokens, towards it. Each moves
// at most the part step of the keys. Keys move only until every share is close enough to the mean.
func (r *Ring) Rebalance(goal, step float64, most int) []Move {
	taken := make(map[uint32]bool, len(r.topo.index.points))
	for _, p := range r.topo.index.points {
		taken[p.token()] = true
	}
	var moves []Move
	circles := r.circles()
	for _, c := range circles {
		for len(moves) < most && c.spread() > goal {
			mean := keySpace / int64(len(c.ids))
			b := balancer{circle: c, taken: taken, mean: mean, band: int64(float64(mean) * goal * 0.48), budget: int64(step * float64(keySpace))}
			m, ok := b.move()
			if !ok {
				break
			}
			m.Spread = worstSpread(circles)
			moves = append(moves, m)
		}
	}
	return moves
}

// balancer finds one move in a circle, and applies it there.
type balancer struct {
	*circle
	taken      map[uint32]bool // tokens of the whole ring, past and present
	mean, band int64           // keys; an instance within band of the mean is even enough
	budget     int64           // keys that may move
	slack      int64           // see exchange
	moved      int64
}

// leastShift keeps rounding from causing moves, in keys.
const leastShift = 256

func (b *balancer) deviation(owner uint32) int64 { return b.keys[owner] - b.mean }

func abs(n int64) int64 { return max(n, -n) }

// move changes the tokens of the most uneven instance that can improve.
func (b *balancer) move() (Move, bool) {
	var owners []uint32
	for owner := range uint32(len(b.ids)) {
		owners = append(owners, owner)
	}
	slices.SortStableFunc(owners, func(x, y uint32) int { return cmp.Compare(abs(b.deviation(y)), abs(b.deviation(x))) })
	for _, b.slack = range []int64{0, b.band} { // keys that pass the mean may have to move again
		for _, improve := range []func(uint32){b.shift, b.relocate} {
			for _, owner := range owners {
				before := b.keys[owner]
				if improve(owner); b.moved > 0 {
					return b.result(owner, before), true
				}
			}
		}
	}
	return Move{}, false
}

func (b *balancer) result(owner uint32, before int64) Move {
	m := Move{ID: b.ids[owner], Before: uint64(before), After: uint64(b.keys[owner]), Moved: uint64(b.moved)}
	for _, p := range b.points {
		if p.Owner == owner {
			m.Tokens = append(m.Tokens, p.Token)
		}
	}
	slices.Sort(m.Tokens)
	return m
}

// exchange returns how many keys may go from one instance to another, until the more uneven one is even enough. The other
// one may pass the mean by slack.
func (b *balancer) exchange(from, to uint32, slack int64) int64 {
	over, under := b.deviation(from), -b.deviation(to)
	return min(max(over, under)-b.band, min(over, under)+slack, b.budget-b.moved)
}

// shift moves tokens of an instance without passing others of the circle, so that it exchanges keys with the next owners.
// It prefers those that are uneven themselves.
func (b *balancer) shift(owner uint32) {
	for _, slack := range []int64{-b.band, b.slack} {
		for n := range b.points {
			if b.points[n].Owner != owner || len(b.points) == 1 {
				continue
			}
			next := b.after(n)
			other := b.points[next].Owner
			if keys := min(b.exchange(owner, other, slack), b.width(n)-1); keys >= leastShift {
				b.shiftToken(n, -keys)
			} else if keys := min(b.exchange(other, owner, slack), b.width(next)-1); keys >= leastShift {
				b.shiftToken(n, keys)
			}
		}
	}
}

// shiftToken moves the nth token by keys, or by less if that token is taken.
func (b *balancer) shiftToken(n int, keys int64) {
	p := &b.points[n]
	for keys != 0 && b.taken[p.Token+uint32(keys)] {
		keys -= keys / abs(keys)
	}
	p.Token += uint32(keys)
	b.taken[p.Token] = true
	b.keys[p.Owner] += keys
	b.keys[b.points[b.after(n)].Owner] -= keys
	b.moved += abs(keys)
}

// relocate moves the token with the fewest keys of an instance into a range of one that is no neighbour.
func (b *balancer) relocate(owner uint32) {
	if b.deviation(owner) >= 0 {
		return
	}
	own, into, keys := -1, -1, int64(0)
	for n, p := range b.points {
		if p.Owner == owner && (own < 0 || b.width(n) < b.width(own)) {
			own = n
		}
		if k := min(b.exchange(p.Owner, owner, b.slack), b.width(n)-1); k > keys {
			into, keys = n, k
		}
	}
	if own < 0 {
		return
	}
	lost := b.width(own) // go to the next owner, so the gain must outweigh them
	if keys = min(keys, b.budget-lost); keys < lost+leastShift || into == b.after(own) {
		return
	}
	token := b.points[b.before(into)].Token + uint32(keys)
	for b.taken[token] {
		token--
	}
	b.points[own].Token, b.taken[token], b.moved = token, true, keys+lost
	b.count()
}
