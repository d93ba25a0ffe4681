package ring

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The functions below simulate changes. They return a new snapshot and do not
// modify the given one.

// Without returns the ring after removing these instances and their tokens. It
// ignores unknown ids.
func (r *Ring) Without(ids ...string) *Ring {
	return r.filtered(func(i *Instance) bool { return !slices.Contains(ids, i.ID) })
}

// Down returns the ring while these instances do not respond: they keep their
// tokens, but their heartbeats exceed every timeout.
func (r *Ring) Down(ids ...string) *Ring {
	return r.changed(func(i *Instance) {
		if slices.Contains(ids, i.ID) {
			i.Timestamp = neverHealthy
		}
	})
}

// Leaving is [Ring.Down] after a graceful stop that keeps the instances in the ring as LEAVING.
func (r *Ring) Leaving(ids ...string) *Ring {
	return r.changed(func(i *Instance) {
		if slices.Contains(ids, i.ID) {
			i.State, i.Timestamp = Leaving, neverHealthy
		}
	})
}

// Joined returns the ring after these instances have become ACTIVE. They keep their heartbeats. One without tokens gets
// that many, derived from its name.
func (r *Ring) Joined(tokens int, ids ...string) *Ring {
	taken := map[uint32]struct{}{}
	members := slices.Clone(r.instances)
	for n := range members {
		if i := &members[n]; slices.Contains(ids, i.ID) {
			if i.State = Active; len(i.Tokens) == 0 {
				i.Tokens = namedTokens(i.ID, tokens, taken)
			}
		}
	}
	return fromInstances(members, r.cfg)
}

// CheckDown returns an error if keys would lose their write quorum, or queries of all keys their read quorum, while these
// instances are down.
func (r *Ring) CheckDown(now time.Time, ids ...string) error {
	down := r.Down(ids...)
	if q := down.Writable().Quorum(Write, now); q.Ranges == 0 || len(q.Lost) > 0 {
		return fmt.Errorf("writes would fail without %s", list(ids))
	}
	if q := down.Undrained().Quorum(Read, now); q.WholeErr != nil {
		return fmt.Errorf("queries would fail without %s: %w", list(ids), q.WholeErr)
	}
	return nil
}

// changed returns a ring whose instances f has modified in their heartbeats or
// states.
func (r *Ring) changed(f func(*Instance)) *Ring {
	instances := slices.Clone(r.instances)
	for n := range instances {
		f(&instances[n])
	}
	return newSnapshot(r.cfg, r.given, r.topo, instances)
}

func (r *Ring) filtered(keep func(*Instance) bool) *Ring {
	var members []Instance
	for n := range r.instances {
		if keep(&r.instances[n]) {
			members = append(members, r.instances[n])
		}
	}
	return fromInstances(members, r.cfg)
}

// With returns the ring with further instances, which replace those with the same
// id.
func (r *Ring) With(instances ...Instance) *Ring {
	d := &Desc{Instances: make(map[string]Instance, len(r.instances)+len(instances))}
	for _, i := range r.instances {
		d.Instances[i.ID] = i
	}
	for _, i := range instances {
		d.Instances[i.ID] = i
	}
	return New(d, r.given)
}

// WithNew returns the ring with n further healthy instances, named new-0, new-1
// and so on. Each has the given number of tokens, derived from its name, and
// belongs to the zone with the fewest instances.
func (r *Ring) WithNew(n, tokens int, now time.Time) *Ring {
	count := make(map[string]int)
	for _, i := range r.instances {
		count[i.Zone]++
	}
	zones := r.Zones()
	if len(zones) == 0 {
		zones = []string{""}
	}
	taken := map[uint32]struct{}{}
	for _, p := range r.topo.index.points {
		taken[p.token()] = struct{}{}
	}
	var added []Instance
	for k := range n {
		zone := slices.MinFunc(zones, func(a, b string) int {
			return cmp.Or(cmp.Compare(count[a], count[b]), strings.Compare(a, b))
		})
		count[zone]++
		id := fmt.Sprintf("new-%d", k)
		added = append(added, Instance{
			ID: id, Zone: zone, State: Active, Timestamp: now.Unix(), RegisteredTimestamp: now.Unix(),
			Tokens: namedTokens(id, tokens, taken),
		})
	}
	return r.With(added...)
}

// WithReplicationFactor returns the ring with another replication factor.
func (r *Ring) WithReplicationFactor(n int) *Ring {
	cfg := r.cfg
	cfg.ReplicationFactor, cfg.SingleCopyAlone = max(1, n), false
	return newSnapshot(cfg, cfg, r.topo, r.instances)
}

// WithStrategy returns the ring with another replication strategy.
func (r *Ring) WithStrategy(s Strategy) *Ring {
	cfg, given := r.cfg, r.given
	cfg.Strategy, given.Strategy = s, s
	return newSnapshot(cfg, given, r.topo, r.instances)
}

// WithTokens returns the ring with n tokens per instance, derived from its
// name.
func (r *Ring) WithTokens(n int) *Ring {
	taken := map[uint32]struct{}{}
	members := slices.Clone(r.instances)
	for k := range members {
		members[k].Tokens = namedTokens(members[k].ID, n, taken)
	}
	return fromInstances(members, r.cfg)
}

// namedTokens returns random tokens that depend on the name and adds them to
// taken.
func namedTokens(name string, n int, taken map[uint32]struct{}) []uint32 {
	h := fnv.New64a()
	h.Write([]byte(name))
	rng := rand.New(rand.NewPCG(h.Sum64(), 0))
	tokens := make([]uint32, 0, max(n, 0))
	for len(tokens) < n && int64(len(taken)) < keySpace {
		t := rng.Uint32()
		if _, ok := taken[t]; !ok {
			taken[t] = struct{}{}
			tokens = append(tokens, t)
		}
	}
	slices.Sort(tokens)
	return tokens
}

// Movement measures how many keys have other owners in another ring.
type Movement struct {
	// Owner is the share of keys, from 0 to 1, whose first owner differs.
	Owner float64
	// Replicas is the share of replicas, from 0 to 1, whose instance has no
	// replica of the same key in the first ring: the data to move.
	Replicas float64
}

// MovedKeys compares the owners of all keys in two rings, independent of the
// state of the instances. If one ring has no tokens, everything moves.
func MovedKeys(a, b *Ring) Movement {
	pa, pb := a.topo.index.points, b.topo.index.points
	if len(pa) == 0 || len(pb) == 0 {
		if len(pa) == len(pb) {
			return Movement{}
		}
		return Movement{Owner: 1, Replicas: 1}
	}
	nameInA := b.namesIn(a)
	var owner, moved, total float64
	var roomA, roomB [smallWalk]uint32
	for na, nb, from := 0, 0, int64(0); from < keySpace; {
		to := keySpace
		if na < len(pa) {
			to = min(to, int64(pa[na].token()))
		}
		if nb < len(pb) {
			to = min(to, int64(pb[nb].token()))
		}
		if to > from {
			sa := a.walk(na%len(pa), WriteNoExtend, a.cfg.ReplicationFactor, math.MaxInt, roomA[:0])
			sb := b.walk(nb%len(pb), WriteNoExtend, b.cfg.ReplicationFactor, math.MaxInt, roomB[:0])
			keys := float64(to - from)
			if nameInA[sb[0]] != int64(sa[0]) {
				owner += keys
			}
			for _, o := range sb {
				total += keys
				if was := nameInA[o]; was < 0 || !slices.Contains(sa, uint32(was)) {
					moved += keys
				}
			}
		}
		from = to
		for na < len(pa) && int64(pa[na].token()) <= to {
			na++
		}
		for nb < len(pb) && int64(pb[nb].token()) <= to {
			nb++
		}
	}
	return Movement{Owner: owner / float64(keySpace), Replicas: moved / total}
}

// namesIn maps the indexes of r's instances to those of the same ids in other,
// -1 for missing ones.
func (r *Ring) namesIn(other *Ring) []int64 {
	out := make([]int64, len(r.instances))
	for n := range r.instances {
		out[n] = -1
		if k, ok := other.find(r.instances[n].ID); ok {
			out[n] = int64(k)
		}
	}
	return out
}
