package gossip

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// TestMissedChangeIsRepeated makes a node miss a change that no heartbeat follows, such as that of a partition. It must
// arrive without the periodic exchange of the whole state.
func TestMissedChangeIsRepeated(t *testing.T) {
	for _, outage := range []time.Duration{1500 * time.Millisecond, 4 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			nw, nodes := simulate(t, 5, func(_ int, cfg *Config) { cfg.PullPushInterval = 0; cfg.JoinMembers = allSeeds(5) })
			await(t, "five members", time.Minute, func() bool { return len(nodes[0].Members()) == 5 })
			nw.split(1, ip(4))
			nodes[0].set(t, "partition", "inactive")
			if err := clock.Sleep(t.Context(), outage); err != nil {
				t.Fatal(err)
			}
			nw.split(0, ip(4))
			await(t, fmt.Sprintf("the change after an outage of %s", outage), 15*time.Second, func() bool {
				return strings.Contains(nodes[4].view(), "inactive")
			})
		})
	}
}

func allSeeds(n int) []string {
	seeds := make([]string, n)
	for i := range seeds {
		seeds[i] = ip(i) + ":7946"
	}
	return seeds
}

// TestStateIsFetchedAfterALongSilence cuts a node off until gossip has given up on a change. The node must have the
// change as soon as it hears the others again, long before the periodic exchange of the whole state.
func TestStateIsFetchedAfterALongSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nw, nodes := simulate(t, 5, func(_ int, cfg *Config) {
			cfg.PullPushInterval, cfg.RejoinInterval, cfg.JoinMembers = time.Hour, 0, allSeeds(5)
		})
		await(t, "five members", time.Minute, func() bool { return len(nodes[4].Members()) == 5 })
		nw.split(1, ip(4))
		nodes[0].set(t, "partition", "inactive")
		if err := clock.Sleep(t.Context(), longSilence+5*time.Second); err != nil {
			t.Fatal(err)
		}
		nw.split(0, ip(4))
		await(t, "the change", 10*time.Second, func() bool { return strings.Contains(nodes[4].view(), "inactive") })
	})
}
