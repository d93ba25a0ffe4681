package model_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// placedRange is a range of keys with the instances that a walk around the ring finds for it.
type placedRange struct {
	percent float64
	owners  []ring.Instance
}

// walkRing places the keys before each token on the next instances, one for each zone if zones count.
func walkRing(d *ring.Desc, o model.Options) (out []placedRange) {
	holder := map[uint32]ring.Instance{}
	var tokens []uint32
	for _, i := range d.Instances {
		for _, token := range i.Tokens {
			holder[token], tokens = i, append(tokens, token)
		}
	}
	slices.Sort(tokens)
	for n, token := range tokens {
		r := placedRange{percent: 100 * float64(token-tokens[(n+len(tokens)-1)%len(tokens)]) / (1 << 32)}
		for step := 0; step < len(tokens) && len(r.owners) < o.ReplicationFactor; step++ {
			next := holder[tokens[(n+step)%len(tokens)]]
			taken := func(i ring.Instance) bool { return i.ID == next.ID || (*o.ZoneAware && i.Zone == next.Zone) }
			if !slices.ContainsFunc(r.owners, taken) {
				r.owners = append(r.owners, next)
			}
		}
		out = append(out, r)
	}
	return out
}

func TestCopiesAgainstAWalk(t *testing.T) {
	for seed := range uint64(testsize.Of(2000)) {
		d, o := randomRing(rand.New(rand.NewPCG(seed, 31)))
		want := map[int]float64{}
		for _, r := range walkRing(d, o) {
			healthy := slices.DeleteFunc(r.owners, func(i ring.Instance) bool {
				return i.State != ring.Active || i.Timestamp != noon.Unix()
			})
			want[len(healthy)] += r.percent
		}
		got := snapshotOf(d, o).Rings[0].Copies
		wrong := func(s model.CopyShare) bool { return math.Abs(s.Percent-want[s.Healthy]) > 1e-4 }
		if len(got) != len(want) || slices.ContainsFunc(got, wrong) {
			t.Fatalf("seed %d: got the shares %v, want %v", seed, got, want)
		}
	}
}

// TestOverlapsAgainstBruteForce fails each instance, and then each further one, and asks the ring which requests work.
func TestOverlapsAgainstBruteForce(t *testing.T) {
	for seed := range uint64(testsize.Of(1000)) {
		d, o := randomRing(rand.New(rand.NewPCG(seed, 32)))
		s := snapshotOf(d, o)
		r := &s.Rings[0]
		overlaps := s.Overlaps(r)
		if write, _ := worksFor(d, o, nil); !write {
			continue
		}
		for n, first := range r.Instances {
			got := overlaps.Of(n)
			write, read := worksFor(d, o, []string{first.ID})
			if write != (got.Lost == 0) || read != (*got.QueryMargin >= 0) {
				t.Fatalf("seed %d: without %s, got %+v with the query margin %d; want writes %t, queries %t",
					seed, first.ID, got, *got.QueryMargin, write, read)
			}
			for _, second := range r.Instances {
				alone, _ := worksFor(d, o, []string{second.ID})
				both, _ := worksFor(d, o, []string{first.ID, second.ID})
				if write && alone && both == slices.Contains(got.Critical, second.ID) {
					t.Fatalf("seed %d: %s has the critical peers %v; writes without it and %s work: %t",
						seed, first.ID, got.Critical, second.ID, both)
				}
			}
		}
	}
}

func TestCopiesText(t *testing.T) {
	for want, shares := range map[string][]model.CopyShare{
		"67 % of keys have three healthy copies, 33 % have two": {
			{Healthy: 3, Percent: 66.7}, {Healthy: 2, Percent: 33.3},
		},
		">99.9 % of keys have one healthy copy, <0.1 % have none": {
			{Healthy: 1, Percent: 99.99}, {Healthy: 0, Percent: 0.01},
		},
		"100 % of keys have no healthy copy": {
			{Healthy: 0, Percent: 100},
		},
		"99.6 % of keys have 7 healthy copies, 0.4 % have five": {
			{Healthy: 7, Percent: 99.6}, {Healthy: 5, Percent: 0.4},
		},
	} {
		if got := model.CopiesText(shares); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSpreadShowsSmallZones(t *testing.T) {
	d := ring.NewDesc()
	for n, zone := range []string{"a", "b", "a", "c"} {
		id := zone + string(rune('0'+n))
		d.Instances[id] = ring.Instance{ID: id, Zone: zone, Timestamp: noon.Unix(), Tokens: []uint32{uint32(n) << 30}}
	}
	got := snapshotOf(d, model.Options{Now: noon, ReplicationFactor: 3, ZoneAware: new(true)}).Rings[0].Spread
	if math.Abs(got.MaxOverMean-4.0/3) > 1e-6 || math.Abs(got.MaxOverZoneMean-1) > 1e-6 {
		t.Errorf("got %+v; want 1.33 times the mean, and 1 times the mean of the zone", got)
	}
}
