package membership

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestInstancesThatStartTogether lets instances register on separate copies of a ring, which then merge.
func TestInstancesThatStartTogether(t *testing.T) {
	for seed := range uint64(20) {
		rng, now := rand.New(rand.NewPCG(seed, 0)), time.Unix(1_700_000_000, 0)
		lookup := ring.Config{ReplicationFactor: 2, ZoneAwareness: true, HeartbeatTimeout: time.Minute}
		shared := ring.NewDesc()
		var all []instanceState
		beat := func(m *instanceState, d *ring.Desc) {
			next, e, err := m.step(tick{}, d, now, rng)
			if *m = next; err != nil {
				t.Fatal(err)
			}
			if slices.ContainsFunc(e.events, func(e Event) bool { return e.Kind == EventTokensChanged }) {
				t.Fatalf("seed %d: got the events %v, want no warning about tokens that are chosen again", seed, e.events)
			}
		}
		for range 3 { // a new cluster, and two steps of growth
			var copies []*ring.Desc
			for range 1 + rng.IntN(8) {
				n := len(all)
				m := instanceState{cfg: &Config{ID: fmt.Sprint("i-", n), Zone: fmt.Sprint(n % 2), NumTokens: 128, EvenTokens: true, Lookup: lookup}}
				copies, now = append(copies, shared.Clone()), now.Add(time.Duration(rng.IntN(2))*time.Millisecond)
				beat(&m, copies[len(copies)-1])
				all = append(all, m)
			}
			for _, d := range copies {
				ring.Merge(shared, d, false, now)
			}
			for round := range []int{2, 20}[rng.IntN(2)] { // the next instances start within the window or after it
				now = now.Add(5 * time.Second)
				for _, n := range rng.Perm(len(all)) {
					beat(&all[n], shared)
				}
				if r := ring.New(shared, lookup); r.Spread() > 0.02 || r.TokenCount() != 128*len(all) {
					t.Fatalf("seed %d, heartbeat %d: spread %.3f with %d tokens of %d instances, want at most 0.02 with 128 each",
						seed, round+1, r.Spread(), r.TokenCount(), len(all))
				}
			}
		}
	}
}

func TestARestartInTheFirstMinuteMovesNoToken(t *testing.T) {
	for restarts := range 3 {
		rng, now, d := rand.New(rand.NewPCG(1, 0)), time.Unix(1_700_000_000, 0), ring.NewDesc()
		all := make([]instanceState, 3)
		for n := range all {
			all[n].cfg = &Config{ID: fmt.Sprint("i-", n), NumTokens: 128, EvenTokens: true}
		}
		beatTwice := func() {
			for n := range 2 * len(all) {
				now = now.Add(time.Second)
				next, _, err := all[n%len(all)].step(tick{}, d, now, rng)
				if all[n%len(all)] = next; err != nil {
					t.Fatal(err)
				}
			}
		}
		beatTwice()
		before := d.Clone()
		all[restarts] = instanceState{cfg: all[restarts].cfg}
		beatTwice()
		for id, i := range d.Instances {
			if !slices.Equal(i.Tokens, before.Instances[id].Tokens) {
				t.Errorf("after a restart of i-%d: got other tokens for %s, want the same", restarts, id)
			}
		}
	}
}

func TestMarksOutlastHeartbeats(t *testing.T) {
	rng, now, d := rand.New(rand.NewPCG(1, 0)), time.Unix(1_700_000_000, 0), ring.NewDesc()
	run := func(m instanceState) (instanceState, *ring.Instance) {
		now = now.Add(time.Second)
		m, _, err := m.step(tick{}, d, now, rng)
		if err != nil {
			t.Fatal(err)
		}
		return m, new(d.Instances["a"])
	}
	start := func(excluded bool) (instanceState, *ring.Instance) {
		return run(instanceState{cfg: &Config{ID: "a", NumTokens: 4, Excluded: excluded}})
	}
	if _, i := start(true); !i.Excluded() {
		t.Fatalf("in an excluded zone: got %+v, want it read-only", i)
	}
	m, i := start(false)
	if i.ReadOnly {
		t.Fatalf("restarted without the exclusion: got %+v, want it writable", i)
	}
	i.ReadOnly, i.ReadOnlyUpdatedTimestamp = true, now.Unix()+1
	i.SetDrained()
	d.Instances["a"] = *i
	if _, i = run(m); !i.Drained() {
		t.Errorf("after a heartbeat: got %+v, want it drained", i)
	}
	if _, i = start(false); !i.Drained() {
		t.Errorf("after a crash: got %+v, want it drained", i)
	}
}

func TestANewInstanceReviewsItsTokensSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := &Instance{cfg: Config{ID: "a", NumTokens: 4, EvenTokens: true, HeartbeatPeriod: 5 * time.Second}}
		m, d, rng := instanceState{cfg: &i.cfg}, ring.NewDesc(), rand.New(rand.NewPCG(1, 0))
		var waits []time.Duration
		for range 6 {
			var err error
			if m, _, err = m.step(tick{}, d, time.Now(), rng); err != nil {
				t.Fatal(err)
			}
			i.state.Store(&m)
			waits = append(waits, i.untilNext())
			time.Sleep(i.untilNext())
		}
		if got, want := fmt.Sprint(waits), "[1s 1s 1s 1s 5s 5s]"; got != want {
			t.Errorf("got the heartbeats after %s, want %s", got, want)
		}
	})
}
