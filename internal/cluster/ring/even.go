package ring

import (
	"cmp"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
)

// circle holds the tokens of instances that divide all keys among themselves: one zone, or a ring without zones.
type circle struct {
	ids    []string
	keys   []int64 // by instance
	points []Point // sorted; owners index ids
}

// newCircle returns the circle of the instances that have tokens.
func newCircle(instances []Instance) *circle {
	c := &circle{}
	for n := range instances {
		if i := &instances[n]; len(i.Tokens) > 0 {
			for _, t := range i.Tokens {
				c.points = append(c.points, Point{t, uint32(len(c.ids))})
			}
			c.ids = append(c.ids, i.ID)
		}
	}
	c.count()
	return c
}

// count sorts the points and adds up the keys of each instance.
func (c *circle) count() {
	slices.SortFunc(c.points, func(a, b Point) int { return cmp.Or(cmp.Compare(a.Token, b.Token), cmp.Compare(a.Owner, b.Owner)) })
	c.points = slices.CompactFunc(c.points, func(a, b Point) bool { return a.Token == b.Token })
	c.keys = make([]int64, len(c.ids))
	for n, p := range c.points {
		c.keys[p.Owner] += c.width(n)
	}
}

func (c *circle) before(n int) int { return (n + len(c.points) - 1) % len(c.points) }
func (c *circle) after(n int) int  { return (n + 1) % len(c.points) }

// width returns the number of keys of the nth point.
func (c *circle) width(n int) int64 {
	if len(c.points) == 1 {
		return keySpace
	}
	return int64(c.points[n].Token - c.points[c.before(n)].Token)
}

// spread returns the difference between the largest and the smallest share, relative to the mean.
func (c *circle) spread() float64 {
	if len(c.keys) == 0 {
		return 0
	}
	return float64(slices.Max(c.keys)-slices.Min(c.keys)) * float64(len(c.keys)) / float64(keySpace)
}

// EvenTokens returns n sorted tokens for a new instance that will divide the keys with peers. It takes an even share from
// the peers that own most, and avoids the tokens in taken. Equal arguments give equal tokens.
func EvenTokens(id string, n int, peers []Instance, taken []uint32) []uint32 {
	h := fnv.New64a()
	h.Write([]byte(id))
	rng := rand.New(rand.NewPCG(h.Sum64(), 1))
	c := newCircle(peers)
	if len(c.points) == 0 || n <= 0 { // random tokens also suit peers that are not known yet
		return RandomTokens(n, taken, rng)
	}
	used := make(map[uint32]bool, len(taken)+n)
	for _, t := range taken {
		used[t] = true
	}
	var tokens []uint32
	var gained []TokenRange
	add := func(token uint32) {
		for used[token] {
			token--
		}
		used[token], tokens = true, append(tokens, token)
	}
	for _, d := range c.donors(n) {
		for _, at := range d.ranges[:d.split] {
			// The jitter keeps instances that choose at the same time from choosing the same tokens.
			keys := min(int64(float64(c.width(at))*min(1, d.need())), c.width(at)-1)
			keys -= rng.Int64N(keys/4096 + 1)
			first := c.points[c.before(at)].Token
			add(first + uint32(keys))
			gained = append(gained, TokenRange{First: first, Last: first + uint32(keys)})
		}
	}
	for k := 0; len(tokens) < n; k++ { // the peers have fewer tokens: further ones divide own ranges
		own := gained[k%len(gained)]
		add(own.First + 1 + rng.Uint32N(max(own.Last-own.First, 1)))
	}
	slices.Sort(tokens)
	return tokens
}

// donor is an instance that gives keys to a new one.
type donor struct {
	excess int64 // keys to give
	ranges []int // its points, widest first
	split  int   // how many of them give keys
	keys   int64 // in these
}

// need returns the part of the split ranges that the donor must give.
func (d *donor) need() float64 {
	if d.keys == 0 {
		return math.MaxFloat32 * float64(d.excess)
	}
	return float64(d.excess) / float64(d.keys)
}

// donors returns the instances that give keys to a new one, with at most n split ranges in all. Those that own most give
// until they own the same.
func (c *circle) donors(n int) []*donor {
	sorted := slices.Sorted(slices.Values(c.keys))
	slices.Reverse(sorted)
	level, sum := int64(0), -keySpace/int64(len(sorted)+1)
	for k, keys := range sorted {
		sum += keys
		if level = sum / int64(k+1); k+1 == len(sorted) || level >= sorted[k+1] {
			break
		}
	}
	all := make([]*donor, len(c.ids))
	for owner, keys := range c.keys {
		all[owner] = &donor{excess: keys - level}
	}
	for at, p := range c.points {
		all[p.Owner].ranges = append(all[p.Owner].ranges, at)
	}
	all = slices.DeleteFunc(all, func(d *donor) bool { return d.excess <= 0 })
	for _, d := range all {
		slices.SortStableFunc(d.ranges, func(a, b int) int { return cmp.Compare(c.width(b), c.width(a)) })
	}
	for range n {
		var next *donor
		for _, d := range all {
			if d.split < len(d.ranges) && (next == nil || d.need() > next.need()) {
				next = d
			}
		}
		if next == nil {
			break
		}
		next.keys += c.width(next.ranges[next.split])
		next.split++
	}
	return all
}
