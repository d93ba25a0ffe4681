package querier

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// randomRing returns a ring with some ingesters in some zones, of which some are unhealthy.
func randomRing(rng *rand.Rand, now time.Time) (*ring.Ring, []string) {
	d := &ring.Desc{Instances: map[string]ring.Instance{}}
	var taken []uint32
	var ids []string
	zones, silent := 1+rng.IntN(4), rng.IntN(3)
	for n := range 1 + rng.IntN(8) {
		id := fmt.Sprintf("ingester-%d", n)
		tokens := ring.RandomTokens(1+rng.IntN(6), taken, rng)
		if rng.IntN(3) == 0 { // the edges of the key space
			tokens = append([]uint32{0}, tokens...)
			tokens = append(tokens, ^uint32(0))
		}
		taken = append(taken, tokens...)
		heartbeat := now.Unix()
		if n < silent {
			heartbeat -= 3600
		}
		d.Instances[id] = ring.Instance{ID: id, Addr: id, Zone: fmt.Sprintf("zone-%d", n%zones), State: ring.Active, Timestamp: heartbeat, Tokens: tokens}
		ids = append(ids, id)
	}
	return ring.New(d, ring.Config{ReplicationFactor: 1 + 2*rng.IntN(2), ZoneAwareness: rng.IntN(2) == 0, HeartbeatTimeout: time.Minute}), ids
}

// TestEachTokenHasOneIngester plans with random rings and checks random tokens and those around every token of the ring: one
// healthy owner counts the spans, or the plan says that they are missing.
func TestEachTokenHasOneIngester(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	for seed := range uint64(400) {
		rng := rand.New(rand.NewPCG(seed, 1))
		r, ids := randomRing(rng, now)
		excluded := Excluded{}
		if seed%2 == 0 {
			excluded[ReplicaKey{peer.RoleIngester, ids[rng.IntN(len(ids))]}] = Exclusion{Err: errors.New("down"), Failed: true}
		}
		behind := ReplicaKey{peer.RoleIngester, ids[rng.IntN(len(ids))]}
		if !excluded[behind].Failed {
			excluded[behind] = Exclusion{Err: errors.New("behind")}
		}
		rings := &placed{&Rings{Zone: "zone-1"}, Placement{Shard: r}}
		var p Plan
		template := Replica{Role: peer.RoleIngester, ReadsRecentBlocks: true, Placement: &query.Placement{Receives: true}}
		rings.divideTokens(&p, template, excluded, now)
		tokens := []uint32{0, 1, ^uint32(0), ^uint32(0) - 1, rng.Uint32(), rng.Uint32(), rng.Uint32()}
		for _, i := range r.Instances() {
			for _, token := range i.Tokens {
				tokens = append(tokens, token-1, token, token+1)
			}
		}
		for _, token := range tokens {
			if err := countedOnce(r, p, token, excluded, now); err != nil {
				t.Fatalf("seed %d: token %d: %v\nplan %+v", seed, token, err, p)
			}
		}
	}
}

func countedOnce(r *ring.Ring, p Plan, token uint32, excluded Excluded, now time.Time) error {
	var counting []string
	for _, replica := range p.Replicas {
		for _, x := range replica.Tokens {
			if x.First <= token && token <= x.Last {
				counting = append(counting, replica.ID)
			}
		}
	}
	var can, complete []string
	for keys, owners := range r.Ranges(ring.Write) {
		if token < keys.First || token > keys.Last {
			continue
		}
		for _, i := range owners {
			x, behind := excluded[ReplicaKey{peer.RoleIngester, i.ID}]
			if x.Failed || !i.IsHealthy(ring.Read, time.Minute, now) {
				continue
			}
			if can = append(can, i.ID); !behind {
				complete = append(complete, i.ID)
			}
		}
	}
	switch {
	case len(can) == 0 && len(counting) == 0 && len(p.Missing) > 0:
		return nil
	case len(counting) != 1 || !slices.Contains(can, counting[0]):
		return fmt.Errorf("counted by %v, held by %v", counting, can)
	case len(complete) > 0 && !slices.Contains(complete, counting[0]):
		return fmt.Errorf("counted by %s, which is behind; complete are %v", counting[0], complete)
	case len(complete) == 0 && len(p.Missing) == 0:
		return fmt.Errorf("counted by %s, which is behind, without notice", counting[0])
	}
	return nil
}

// TestOneReplicaConfirms checks on both write paths that requests which count each span once query one owner, which confirms that
// it has all spans, and name what is missing if none can.
func TestOneReplicaConfirms(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	instances, parts := ring.NewDesc(), partition.NewDesc()
	parts.Partitions[0] = partition.Partition{State: partition.Active, Tokens: []uint32{7}}
	for n, id := range []string{"a", "b", "c"} {
		instances.Instances[id] = ring.Instance{ID: id, Addr: id, Zone: id, State: ring.Active, Timestamp: now.Unix(), Tokens: []uint32{uint32(n)}}
		parts.Owners[id] = partition.Owner{State: partition.OwnerActive}
	}
	members := ring.New(instances, ring.Config{ReplicationFactor: 3, HeartbeatTimeout: time.Minute})
	owners := partition.New(parts)
	search := &query.Request{Search: &search.Request{}, WholeTraces: true}
	for _, role := range []peer.Role{peer.RoleIngester, peer.RoleLiveStore} {
		rings := &Rings{
			Place: func(string) Placement {
				return Placement{Ingesters: members, Shard: members, LiveStores: members, Partitions: owners,
					InPartitions: role == peer.RoleLiveStore}
			},
			Zone: "a", Now: func() time.Time { return now },
		}
		for _, tt := range []struct {
			q      *query.Request
			behind []string
			want   string
		}{
			{search, nil, "1 confirm, 0 missing"},
			{search, []string{"a"}, "1 confirm, 0 missing"},
			{search, []string{"a", "b"}, "1 confirm, 0 missing"},
			{search, []string{"a", "b", "c"}, "0 confirm, 1 missing"},
			{&query.Request{Metrics: &metrics.Request{}, WholeTraces: true}, nil, "1 confirm, 0 missing"},
		} {
			excluded := Excluded{}
			for _, id := range tt.behind {
				excluded[ReplicaKey{role, id}] = Exclusion{Err: errors.New("behind")}
			}
			p, confirm := rings.Plan(tt.q, excluded), 0
			for _, r := range p.Replicas {
				if r.Confirm && r.Role == role && !slices.Contains(tt.behind, r.ID) {
					confirm++
				}
			}
			if got := fmt.Sprintf("%d confirm, %d missing", confirm, len(p.Missing)); got != tt.want {
				t.Errorf("%v, behind are %v: %s, want %s; plan %+v", role, tt.behind, got, tt.want, p)
			}
		}
	}
}

// TestMovedPartitions checks that a query of whole traces is partial while a trace may be in two partitions.
func TestMovedPartitions(t *testing.T) {
	const now = 1_800_000_000
	for _, tt := range []struct {
		name  string
		state partition.State
		age   int64 // of the second partition's state
		want  int64
	}{
		{"deactivated", partition.Inactive, 60, now - 60},
		{"added", partition.Active, 60, now - 60},
		{"as old as the first", partition.Active, 3600, 0},
		{"not yet used", partition.Pending, 60, 0},
	} {
		d := partition.NewDesc()
		d.Partitions[0] = partition.Partition{ID: 0, State: partition.Active, StateTimestamp: now - 3600, Tokens: []uint32{7}}
		d.Partitions[1] = partition.Partition{ID: 1, State: tt.state, StateTimestamp: now - tt.age, Tokens: []uint32{9}}
		if got := lastMove(partition.New(d)); got != tt.want {
			t.Errorf("%s: %d, want %d", tt.name, got, tt.want)
		}
	}
}

func TestAvailable(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	entry := func(state ring.State, silent time.Duration) ring.Instance {
		return ring.Instance{State: state, Timestamp: now.Add(-silent).Unix()}
	}
	for _, tt := range []struct {
		want    string
		members map[string]ring.Instance
	}{
		{"[]", nil},
		{"[a b]", map[string]ring.Instance{"a": entry(ring.Active, 0), "b": entry(ring.Active, time.Minute), "c": entry(ring.Active, 2*time.Minute)}},
		{"[a c]", map[string]ring.Instance{"a": entry(ring.Active, time.Hour), "b": entry(ring.Leaving, 0), "c": entry(ring.Active, 2*time.Minute)}},
		{"[]", map[string]ring.Instance{"a": entry(ring.Leaving, 0), "b": entry(ring.Left, 0), "c": entry(ring.Pending, 0)}},
	} {
		d := &ring.Desc{Instances: map[string]ring.Instance{}}
		for id, i := range tt.members {
			i.ID, i.Addr = id, id
			d.Instances[id] = i
		}
		got := Available(ring.New(d, ring.Config{ReplicationFactor: 1, HeartbeatTimeout: time.Minute}), now)
		slices.Sort(got)
		if fmt.Sprint(got) != tt.want {
			t.Errorf("%v, want %s, of %v", got, tt.want, tt.members)
		}
	}
}
