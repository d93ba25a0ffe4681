package membership

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func newMachine(id string, file []uint32) instanceState {
	cfg := DefaultConfig()
	cfg.ID, cfg.Addr, cfg.NumTokens, cfg.EvenTokens, cfg.MaxAhead = id, id+":9095", 4, true, 10*time.Minute
	return instanceState{cfg: &cfg, tokens: file}
}

// beat sends a heartbeat, and merges it as gossip does.
func beat(t *testing.T, m *instanceState, d *ring.Desc, now time.Time) {
	t.Helper()
	edited := d.Clone()
	next, _, err := m.step(tick{}, edited, now, rand.New(rand.NewPCG(1, 2)))
	if err != nil {
		t.Fatal(err)
	}
	*m = next
	ring.Merge(d, edited, true, now)
}

func TestCopiesOfAVolumeGetTokensOfTheirOwn(t *testing.T) {
	file := []uint32{10, 20, 30, 40}
	for _, c := range []struct {
		first, second string
		atOnce        bool // the second does not see the first when it starts
	}{{"a", "b", false}, {"b", "a", false}, {"a", "b", true}, {"b", "a", true}} {
		first, second, d := newMachine(c.first, file), newMachine(c.second, file), ring.NewDesc()
		beat(t, &first, d, epoch)
		view := d
		if c.atOnce {
			view = ring.NewDesc()
		}
		beat(t, &second, view, epoch)
		ring.Merge(d, view.Clone(), false, epoch)
		beat(t, &first, d, epoch.Add(5*time.Second))
		beat(t, &second, d, epoch.Add(5*time.Second))
		one, other := d.Instances[c.first].Tokens, d.Instances[c.second].Tokens
		if len(one) != 4 || len(other) != 4 || !c.atOnce && !slices.Equal(one, file) {
			t.Errorf("%+v: got tokens %v and %v, want four each, and a running instance to keep its own", c, one, other)
		}
	}
}

func TestHeartbeatsResumeAfterAJumpOfTheClock(t *testing.T) {
	for _, jump := range []time.Duration{3 * time.Hour, -3 * time.Hour} {
		m, d, back := newMachine("a", nil), ring.NewDesc(), epoch.Add(10*time.Second)
		for _, now := range []time.Time{epoch, epoch.Add(jump), back} {
			m, _, _ = m.step(tick{}, d, now, rand.New(rand.NewPCG(1, 2)))
		}
		if got := d.Instances["a"].Timestamp; got != back.Unix() {
			t.Errorf("after a jump of %v: got a heartbeat at %d, want %d", jump, got, back.Unix())
		}
	}
}
