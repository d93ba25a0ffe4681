package ring

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"time"
)

// QuorumReport contains the quorum margins of a ring for one operation.
type QuorumReport struct {
	// Ranges is the number of token ranges, each with one replica set.
	Ranges int
	// Worst is the smallest margin of any range: how many further replicas may
	// fail. A negative margin is the number of replicas that are missing now.
	// It is undefined without ranges.
	Worst int
	// Margins groups the ranges by margin, smallest first.
	Margins []Margin
	// Lost are the ranges without quorum, grouped by the unhealthy instances
	// that cause it, most keys first. If there are many groups, the last one
	// combines the small ones.
	Lost []LostQuorum
	// Whole is the margin of operations over all keys: how many instances (with
	// zone awareness: zones) may still fail.
	Whole int
	// WholeErr is the error of such an operation, nil if it works.
	WholeErr error
}

// Margin is a group of token ranges with the same number of spare replicas.
type Margin struct {
	Margin int
	Ranges int
	Keys   uint64
}

// LostQuorum is a group of token ranges that do not reach their quorum.
type LostQuorum struct {
	// Unhealthy are the sorted unhealthy members of these replica sets, of many
	// different ones if Combined is set.
	Unhealthy []string
	Combined  bool
	// Missing is the number of healthy replicas that the worst range lacks.
	Missing int
	Ranges  int
	Keys    uint64
	// Example is one of the ranges.
	Example TokenRange
}

// LostKeys returns the number of keys without quorum.
func (q *QuorumReport) LostKeys() uint64 {
	n := uint64(0)
	for _, l := range q.Lost {
		n += l.Keys
	}
	return n
}

// OK reports whether every key has a quorum and operations over the whole ring
// work.
func (q *QuorumReport) OK() bool { return q.Ranges > 0 && len(q.Lost) == 0 && q.WholeErr == nil }

// Quorum calculates the margin of every token range for op at now. It examines
// at most 16 members of a replica set, or four times the replication factor. If
// so many instances are in a state that op replaces, such as a whole leaving
// zone, margins are a lower bound.
func (r *Ring) Quorum(op Operation, now time.Time) QuorumReport {
	var q QuorumReport
	q.Whole, q.WholeErr = r.wholeMargin(op, now)
	points := r.topo.index.points
	q.Ranges = len(points)
	j := quorumJudge{r: r, op: op, oldest: oldestHealthy(r.cfg.HeartbeatTimeout, now)}
	most := max(smallWalk, 4*r.cfg.ReplicationFactor)
	var room [smallWalk]uint32
	prev := uint32(0)
	if len(points) > 0 {
		prev = points[len(points)-1].token()
	}
	for n, p := range points {
		keys := uint64(p.token() - prev)
		if len(points) == 1 {
			keys = uint64(keySpace)
		}
		j.judge(r.walk(n, op, r.cfg.ReplicationFactor, most, room[:0]), TokenRange{First: prev, Last: p.token() - 1}, keys)
		prev = p.token()
	}
	q.Margins, q.Lost = j.margins, j.groups()
	slices.SortFunc(q.Margins, func(a, b Margin) int { return cmp.Compare(a.Margin, b.Margin) })
	if len(q.Margins) > 0 {
		q.Worst = q.Margins[0].Margin
	}
	return q
}

func (r *Ring) wholeMargin(op Operation, now time.Time) (int, error) {
	set, err := r.ReplicationSetForOperation(op, now)
	switch {
	case err != nil:
		return -1, err
	case set.ZoneAware:
		return set.MaxUnavailableZones, nil
	}
	return set.MaxErrors, nil
}

// quorumJudge collects the margins of all ranges.
type quorumJudge struct {
	r       *Ring
	op      Operation
	oldest  int64
	margins []Margin
	lost    map[string]*lostGroup // by the indexes of the unhealthy members
	rest    lostGroup             // groups beyond maxLostGroups
}

// lostGroup is a LostQuorum with the indexes of instances instead of their ids.
type lostGroup struct {
	LostQuorum
	unhealthy []uint32
}

func (g *lostGroup) add(missing, ranges int, keys uint64, example TokenRange) {
	if g.Ranges == 0 {
		g.Example = example
	}
	g.Missing = max(g.Missing, missing)
	g.Ranges += ranges
	g.Keys += keys
}

const (
	maxLostGroups   = 1 << 12 // collected separately
	shownLostGroups = 64      // reported separately
)

func (j *quorumJudge) healthy(owner uint32) bool {
	v := &j.r.liveness[owner]
	return v.state&j.op != 0 && v.timestamp >= j.oldest
}

func (j *quorumJudge) judge(owners []uint32, keys TokenRange, size uint64) {
	healthy := 0
	for _, o := range owners {
		if j.healthy(o) {
			healthy++
		}
	}
	margin := healthy - j.r.need(j.r.cfg.ReplicationFactor, len(owners))
	at := slices.IndexFunc(j.margins, func(m Margin) bool { return m.Margin == margin })
	if at < 0 {
		at = len(j.margins)
		j.margins = append(j.margins, Margin{Margin: margin})
	}
	j.margins[at].Ranges++
	j.margins[at].Keys += size
	if margin < 0 {
		j.addLost(owners, -margin, keys, size)
	}
}

func (j *quorumJudge) addLost(owners []uint32, missing int, keys TokenRange, size uint64) {
	var room [smallWalk]uint32
	unhealthy := room[:0]
	for _, o := range owners {
		if !j.healthy(o) {
			unhealthy = append(unhealthy, o)
		}
	}
	slices.Sort(unhealthy) // instances are sorted by id, so this sorts the ids
	var keyRoom [4 * smallWalk]byte
	key := keyRoom[:0]
	for _, o := range unhealthy {
		key = binary.BigEndian.AppendUint32(key, o)
	}
	g := j.lost[string(key)]
	switch {
	case g == nil && len(j.lost) == maxLostGroups:
		g = &j.rest
		g.include(unhealthy)
	case g == nil:
		if j.lost == nil {
			j.lost = map[string]*lostGroup{}
		}
		g = &lostGroup{unhealthy: slices.Clone(unhealthy)}
		j.lost[string(key)] = g
	}
	g.add(missing, 1, size, keys)
}

// include adds indexes to the sorted list.
func (g *lostGroup) include(unhealthy []uint32) {
	for _, o := range unhealthy {
		if at, found := slices.BinarySearch(g.unhealthy, o); !found {
			g.unhealthy = slices.Insert(g.unhealthy, at, o)
		}
	}
}

// groups returns the lost groups, the largest first, with the small ones combined.
func (j *quorumJudge) groups() []LostQuorum {
	all := slices.Collect(maps.Values(j.lost))
	slices.SortFunc(all, func(a, b *lostGroup) int {
		return cmp.Or(cmp.Compare(b.Keys, a.Keys), slices.Compare(a.unhealthy, b.unhealthy))
	})
	rest := &j.rest
	for len(all) > shownLostGroups {
		g := all[len(all)-1]
		all = all[:len(all)-1]
		rest.add(g.Missing, g.Ranges, g.Keys, g.Example)
		rest.include(g.unhealthy)
	}
	if rest.Ranges > 0 {
		rest.Combined = true
		all = append(all, rest)
	}
	var out []LostQuorum
	for _, g := range all {
		for _, o := range g.unhealthy {
			g.Unhealthy = append(g.Unhealthy, j.r.instances[o].ID)
		}
		out = append(out, g.LostQuorum)
	}
	return out
}
