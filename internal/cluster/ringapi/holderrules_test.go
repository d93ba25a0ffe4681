package ringapi

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

var noon = time.Date(2030, 1, 2, 12, 0, 0, 0, time.UTC)

func disk(name, zone string, copies, firstStep, steps int) Holder {
	from := noon.Add(time.Duration(firstStep) * HolderStep)
	return Holder{
		Disk: name, Instance: name, Ring: HeldByIngesters, State: HolderHolds, Zone: zone, ZoneAware: zone != "",
		Copies: copies, From: from, To: from.Add(time.Duration(steps) * HolderStep), KeysPercent: 50, Stopped: true,
	}
}

// died returns a record that no orderly stop has made final.
func died(h Holder) Holder {
	h.Stopped = false
	return h
}

func TestQuorum(t *testing.T) {
	for name, c := range map[string]struct {
		away []Holder
		want int
	}{
		"a single copy":                     {[]Holder{disk("a", "", 1, 0, 2)}, 1},
		"one of two copies":                 {[]Holder{disk("a", "", 2, 0, 2)}, 0},
		"two of two copies":                 {[]Holder{disk("a", "", 2, 0, 2), disk("b", "", 2, 1, 2)}, 2},
		"different times":                   {[]Holder{disk("a", "", 2, 0, 2), disk("b", "", 2, 5, 2)}, 0},
		"different times, but one has died": {[]Holder{disk("a", "", 2, 0, 2), died(disk("b", "", 2, 5, 2))}, 2},
		"one zone":                          {[]Holder{disk("a", "x", 2, 0, 2), disk("b", "x", 2, 0, 2)}, 0},
		"two zones":                         {[]Holder{disk("a", "x", 2, 0, 2), disk("b", "y", 2, 0, 2)}, 2},
		"the partner has three copies":      {[]Holder{disk("a", "", 2, 0, 2), disk("b", "", 3, 0, 2)}, 0},
	} {
		if got := HolderQuorum(&c.away[0], c.away); len(got) != c.want {
			t.Errorf("%s: got a quorum of %d, want %d", name, len(got), c.want)
		}
	}
}

// mayHaveAllCopies is the reference. It tries each set of disks and each moment for a span that only this set has.
func mayHaveAllCopies(h int, away []Holder) bool {
	for set := 1; set < 1<<len(away); set++ {
		var members []Holder
		for i := range away {
			if set&(1<<i) != 0 {
				members = append(members, away[i])
			}
		}
		for step := range 10 {
			at, zones, fits := noon.Add(time.Duration(step)*HolderStep), map[string]bool{}, set&(1<<h) != 0
			for _, m := range members {
				fits = fits && HolderOverlaps(&m, at, at) && m.Copies <= len(members) && !(m.ZoneAware && zones[m.Zone])
				zones[m.Zone] = true
			}
			if fits {
				return true
			}
		}
	}
	return false
}

func TestQuorumMissesNoSetOfDisks(t *testing.T) {
	found := 0
	for seed := range uint64(3000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		zones := [][]string{{""}, {"x", "y", "z"}}[rng.IntN(2)]
		// With equal times the rule is exact. Otherwise it may also count disks that never held spans at one moment.
		away, sameTime := make([]Holder, 1+rng.IntN(5)), rng.IntN(2) == 0
		for i := range away {
			away[i] = disk(fmt.Sprint(i), zones[rng.IntN(len(zones))], 1+rng.IntN(4), 0, 3)
			if !sameTime {
				away[i] = disk(fmt.Sprint(i), away[i].Zone, away[i].Copies, rng.IntN(6), 1+rng.IntN(3))
			}
		}
		got, want := HolderQuorum(&away[0], away) != nil, mayHaveAllCopies(0, away)
		if (want && !got) || (sameTime && got != want) {
			t.Fatalf("seed %d: got %t, want %t for the first of %+v", seed, got, want, away)
		}
		if want {
			found++
		}
	}
	if found < 500 || found > 2500 {
		t.Errorf("got %d of 3000 cases with a quorum, want both kinds of cases", found)
	}
}

func TestMarksCarryARecord(t *testing.T) {
	holding := died(disk("00a1b2c3d4e5", "x", 2, 0, 3))
	holding.Ring, holding.Version, holding.Partition, holding.InKafka = HeldByLiveStores, 1_900_000_000_000, 70_000, true
	empty := Holder{Disk: "f00000000001", Version: 7, State: HolderEmpty, Ring: HeldByIngesters, Instance: "i"}
	for _, want := range []Holder{holding, empty} {
		got, ok := PublishedHolder(want.Ring, &ring.Instance{ID: want.Instance, Zone: want.Zone,
			Versions: HolderMarks(&want)})
		if !ok || got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	if got, ok := PublishedHolder(HeldByIngesters, &ring.Instance{ID: "old"}); ok {
		t.Errorf("an entry without marks: got %+v, want no record", got)
	}
}

func TestExtent(t *testing.T) {
	store := disk("s", "", 1, 0, 80)
	store.Ring, store.Partition = HeldByLiveStores, 3
	for want, all := range map[string][]Holder{
		"from 2030-01-02 12:00 to 12:30 UTC, for up to 50 % of the keys": {disk("a", "", 2, 0, 2), disk("b", "", 2, 1, 2)},
		"from 2030-01-02 12:00 to 2030-01-03 01:20 UTC, in partition 3":  {store},
	} {
		if got := HolderExtent(all...); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
