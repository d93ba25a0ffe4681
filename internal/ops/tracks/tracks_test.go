package tracks

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var now = time.Unix(1_800_000_000, 0)

// instances returns a ring in which the instance i-N is in the zone N modulo zones.
func instances(rng *rand.Rand, n, zones, tokens int) *ring.Desc {
	d := ring.NewDesc()
	for i := range n {
		in := ring.Instance{ID: fmt.Sprint("i-", i), Addr: fmt.Sprint("host-", i, ":1"), Timestamp: now.Unix(),
			Tokens: ring.RandomTokens(tokens, nil, rng)}
		if zones > 0 {
			in.Zone = string(rune('a' + i%zones))
		}
		d.Instances[in.ID] = in
	}
	return d
}

func edit(d *ring.Desc, change func(*ring.Instance), numbers ...int) {
	for _, n := range numbers {
		i := d.Instances[fmt.Sprint("i-", n)]
		change(&i)
		d.Instances[i.ID] = i
	}
}

func kill(i *ring.Instance) { i.Timestamp = now.Unix() - 3600 }

func snapshot(d *ring.Desc, o model.Options) *model.Snapshot {
	pairs := []wire.Pair{{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(d)}}
	return model.Build(&gossip.View{At: now, Pairs: pairs}, o)
}

// randomRing has up to 12 instances, and sometimes 300. Some are down, leaving or read-only.
func randomRing(seed uint64) (*ring.Desc, model.Options) {
	rng := rand.New(rand.NewPCG(seed, 99))
	n := 1 + rng.IntN(12)
	if seed%20 == 0 {
		n = 300
	}
	d := instances(rng, n, rng.IntN(5), 1+rng.IntN(16))
	for range rng.IntN(4) {
		edit(d, kill, rng.IntN(n))
	}
	if rng.IntN(3) == 0 {
		edit(d, func(i *ring.Instance) { i.State = ring.Leaving }, rng.IntN(n))
	}
	if n > 1 && rng.IntN(4) == 0 {
		edit(d, func(i *ring.Instance) { i.ReadOnly = true }, rng.IntN(n))
	}
	return d, model.Options{ReplicationFactor: 1 + rng.IntN(5), ZoneAware: new(rng.IntN(3) > 0)}
}

// TestGapsAreTheSharesOfTheKeys counts the columns of random pictures, and compares them with what the snapshot has
// computed in its own way: the copies, the keys without a quorum, and the ownership of each instance that is a gap.
func TestGapsAreTheSharesOfTheKeys(t *testing.T) {
	for seed := range uint64(testsize.Of(2000)) {
		s := snapshot(randomRing(seed))
		r := &s.Rings[0]
		p, n := OfRing(s, r, nil), []int{50, 131, 720}[seed%3]
		raster := p.Raster(n, 1, Spot{})
		if len(raster.Columns) != n {
			t.Fatalf("seed %d: got %d columns, want %d", seed, len(raster.Columns), n)
		}
		byCopies, byHolder, lost := map[int]int{}, map[int32]int{}, 0
		for _, c := range raster.Columns {
			healthy := 0
			for _, h := range c.Holders {
				if byHolder[h]++; !p.IsGap(h) {
					healthy++
				}
			}
			if byCopies[healthy]++; c.Section.Margin < 0 {
				lost++
			}
		}
		// Each section is rounded to whole columns. What exists must have one, and what does not exist must have none.
		check := func(what string, columns int, want float64, slack int) {
			got := 100 * float64(columns) / float64(n)
			if math.Abs(got-want) > 100*float64(slack)/float64(n) || (columns == 0) != (want == 0) {
				t.Fatalf("seed %d: got %.2f %% of %d columns for %s, want %.2f %%", seed, got, n, what, want)
			}
		}
		for _, share := range r.Copies {
			check(fmt.Sprint(share.Healthy, " copies"), byCopies[share.Healthy], share.Percent, len(p.Sections))
			delete(byCopies, share.Healthy)
		}
		if len(byCopies) > 0 {
			t.Fatalf("seed %d: got columns with these copies: %v; want only %v", seed, byCopies, r.Copies)
		}
		check("no quorum", lost, r.Write.Without, len(p.Sections))
		if up, all := p.Up(); all-up == 1 {
			h := slices.IndexFunc(p.Holders, func(h Holder) bool { return h.Trouble != None })
			check(p.Holders[h].ID, byHolder[int32(h)], r.Instances[h].EffectiveOwnership, len(p.Sections))
		}
	}
}

func TestTheMarkHasTheReplicasOfItsKey(t *testing.T) {
	for seed := range uint64(testsize.Of(500)) {
		s, key := snapshot(randomRing(seed)), rand.New(rand.NewPCG(seed, 1)).Uint32()
		p, placing := OfRing(s, &s.Rings[0], nil), s.Placement(&s.Rings[0])
		var got, want []string
		r := p.Raster(60, 1, p.SpotOfKey(key))
		for _, h := range r.Columns[r.Mark].Holders {
			if h != NoHolder {
				got = append(got, p.Holders[h].ID)
			}
		}
		for _, n := range placing.OwnerIndexes(key, ring.Reporting, nil) {
			want = append(want, placing.Instances()[n].ID)
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			t.Fatalf("seed %d: got %v at the mark, want %v", seed, got, want)
		}
	}
}

// TestSimulatedAndReusedPicturesAreTheRealOnes lets an instance fail in three ways.
func TestSimulatedAndReusedPicturesAreTheRealOnes(t *testing.T) {
	for seed := range uint64(testsize.Of(300)) {
		d, o := randomRing(seed)
		first := snapshot(d, o)
		before := OfRing(first, &first.Rings[0], nil)
		edit(d, kill, 0)
		s := snapshot(d, o)
		want := OfRing(s, &s.Rings[0], nil).Sections
		for _, got := range []*Picture{before.Stopping(map[string]bool{"i-0": true}), OfRing(s, &s.Rings[0], before)} {
			if !slices.Equal(got.Sections, want) {
				t.Fatalf("seed %d: got %v, want %v", seed, got.Sections, want)
			}
		}
	}
}

func said(p *Picture) string {
	var texts []string
	for _, f := range append(p.Missing(), p.MarginFact()) {
		texts = append(texts, f.Text)
	}
	return strings.Join(texts, ". ")
}

func TestFacts(t *testing.T) {
	for _, c := range []struct {
		zones int
		dead  []int
		want  string
	}{
		{3, nil, "Can lose any one instance, or one whole zone"},
		{0, nil, "Can lose any one instance"},
		{3, []int{4}, "i-4 is down. Can lose more instances only in zone b"},
		{0, []int{4}, "i-4 is down. Cannot lose another instance"},
		{3, []int{2, 5}, "zone c (2 instances) is down. Cannot lose another instance"},
		{3, []int{0, 2, 3, 5}, "zone a (2 instances) and zone c (2 instances) are down. " +
			"Stop no other instance: writes fail for 100 % of keys, and queries fail"},
	} {
		d := instances(rand.New(rand.NewPCG(1, 1)), 6, c.zones, 8)
		edit(d, kill, c.dead...)
		s := snapshot(d, model.Options{ReplicationFactor: 3, ZoneAware: new(c.zones > 0)})
		if got := said(OfRing(s, &s.Rings[0], nil)); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

// TestPartitions has two ACTIVE partitions and an INACTIVE one, each with an owner in three zones.
func TestPartitions(t *testing.T) {
	owners, d := instances(rand.New(rand.NewPCG(1, 1)), 9, 3, 0), partition.NewDesc()
	for n, state := range []partition.State{partition.Active, partition.Active, partition.Inactive} {
		d.Partitions[int32(n)] = partition.Partition{ID: int32(n), State: state, StateTimestamp: now.Unix(),
			Tokens: []uint32{uint32(n+1) << 30}}
		for i := 3 * n; i < 3*n+3; i++ {
			partition.AddOwner(d, fmt.Sprint("i-", i), int32(n), partition.OwnerActive, now)
		}
	}
	edit(owners, kill, 4)
	s := model.Build(&gossip.View{At: now, Pairs: []wire.Pair{
		{Key: "collectors/live-store", Codec: ring.Codec, Value: ring.EncodeValue(owners)},
		{Key: "collectors/livestore-partitions", Codec: partition.Codec, Value: partition.EncodeValue(d)},
	}}, model.Options{Product: "tempod"})
	p := OfPartitions(s, &s.PartitionRings[0])
	r := p.Raster(100, 1, p.SpotOfPartition(0))
	if gaps := r.Gaps(1); len(gaps) != 1 || gaps[0].To-gaps[0].From != 25 || r.Mark != 62 || len(r.Partitions()) != 2 {
		t.Errorf("got the gaps %v and the mark at %d, want a gap of 25 columns, and the mark amid the others", gaps, r.Mark)
	}
	if got, want := said(p), "i-4 is down. Cannot lose another owner of partition 1"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if got := p.Stopping(map[string]bool{"i-3": true}).Sections[0]; got.Margin != -1 || got.Healthy != 1 {
		t.Errorf("got %+v without a second owner, want one copy and no quorum", got)
	}
}
