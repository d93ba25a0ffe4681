package gossip

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

type datedEntry struct {
	instance string
	dated    time.Time
}

func (datedEntry) Error() string { return "dated too far in the future" }

func (e datedEntry) FutureEntry() (string, time.Time) { return e.instance, e.dated }

func TestAClockIsBehindIfMostEntriesAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := simulate(t, 3, func(i int, cfg *Config) {
			cfg.Instance, cfg.MaxHeartbeatAhead = fmt.Sprint("node-", i), 10*time.Minute
		})
		c := nodes[0]
		await(t, "three members", time.Minute, func() bool { return len(c.Members()) == 3 })
		for _, step := range []struct {
			instance string
			ahead    time.Duration
			isBehind bool
		}{
			{"node-1", time.Hour, false}, // that node is wrong
			{"no member", time.Hour, false},
			{"node-2", time.Hour, true},
			{"node-2", time.Minute, false}, // as after a correction of the clock
			{"node-2", time.Hour, true},
		} {
			c.mu.Lock()
			c.noteRefused([]error{fmt.Errorf("entry: %w", datedEntry{step.instance, time.Now().Add(step.ahead)})})
			c.mu.Unlock()
			if err := c.CheckClock(); (err != nil) != step.isBehind {
				t.Errorf("after %+v: got %v", step, err)
			}
		}
		await(t, "the end of the refusals", refusalLife+time.Minute, func() bool { return c.CheckClock() == nil })
	})
}
