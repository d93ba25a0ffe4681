package gossip

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func pass(t *testing.T, d time.Duration) {
	t.Helper()
	if err := clock.Sleep(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

func allHaveMembers(nodes []*running, members int) bool {
	return !slices.ContainsFunc(nodes, func(n *running) bool { return len(n.Members()) != members })
}

// The seeds cannot heal these splits in time, because they are contacted only once a day.
func TestASplitHealsSecondsAfterTheRepair(t *testing.T) {
	for _, c := range []struct {
		nodes, cutOff int
		lasts         time.Duration
	}{{2, 1, 3 * time.Minute}, {4, 2, 70 * time.Second}, {4, 2, 20 * time.Minute}, {12, 1, 5 * time.Minute}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nw, nodes := simulate(t, c.nodes, func(i int, cfg *Config) {
					cfg.Instance, cfg.RejoinInterval = ip(i), 24*time.Hour
				})
				await(t, "all members", time.Minute, func() bool { return allHaveMembers(nodes, c.nodes) })
				for i := range c.cutOff {
					nw.split(1, ip(c.nodes-1-i))
				}
				nodes[0].set(t, "partition", "inactive")
				pass(t, c.lasts)
				for i := range c.cutOff {
					nw.split(0, ip(c.nodes-1-i))
				}
				await(t, "one view", 12*time.Second, func() bool { return agree(nodes) })
				await(t, "all members", 2*time.Minute, func() bool { return allHaveMembers(nodes, c.nodes) })
			})
		})
	}
}

// countedHost counts the connections that a host opens to one address.
type countedHost struct {
	host
	to    string
	dials *atomic.Int64
}

func (h countedHost) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if addr == h.to {
		h.dials.Add(1)
	}
	return h.host.Dial(ctx, addr)
}

// Three nodes stay, and something happens to a fourth. The test counts the connections to its address in ten minutes,
// from a time at which memberlist has stopped sending to it.
func TestWhichLostMembersAreSought(t *testing.T) {
	testsize.OnlyLong(t)
	const span = 10 * time.Minute
	successor := func(name, addr, storage string) func(*testing.T, *lan, *running) {
		return func(t *testing.T, nw *lan, n *running) {
			t.Helper()
			n.kill(t)
			pass(t, 3*time.Minute)
			cfg := identityConfig(name, addr, storage, nil)
			cfg.RandomizeNodeName = true
			if storage == "X" {
				cfg.JoinMembers = []string{ip(0) + ":7946"}
			}
			start(t, cfg, host{nw, addr})
		}
	}
	kill := func(t *testing.T, _ *lan, n *running) { t.Helper(); n.kill(t) }
	stop := func(t *testing.T, _ *lan, n *running) { t.Helper(); n.stop(t) }
	for name, c := range map[string]struct {
		event          func(*testing.T, *lan, *running)
		after, rejoins time.Duration
		isSought       bool
	}{
		"it crashes":                      {kill, 5 * time.Minute, time.Minute, true},
		"it has crashed long ago":         {kill, seekLimit + 5*time.Minute, time.Minute, false},
		"rejoin_interval is 0":            {kill, 5 * time.Minute, 0, false},
		"it leaves":                       {stop, 5 * time.Minute, time.Minute, false},
		"it returns at another address":   {successor("n3", ip(9), "X"), time.Minute, time.Minute, false},
		"another cluster has its address": {successor("n3", ip(3), "Y"), time.Minute, time.Minute, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nw, dials := simLAN(t), new(atomic.Int64)
				var nodes []*running
				for i := range 4 {
					cfg := identityConfig(fmt.Sprint("n", i), ip(i), "X", []string{"1"})
					cfg.RejoinInterval = c.rejoins
					nodes = append(nodes, start(t, cfg, countedHost{host{nw, ip(i)}, ip(3) + ":7946", dials}))
				}
				await(t, "all members", time.Minute, func() bool { return allHaveMembers(nodes, 4) })
				c.event(t, nw, nodes[3])
				pass(t, c.after)
				dials.Store(0)
				pass(t, span)
				var least, most int64
				if c.isSought {
					least, most = int64(span/seekPause)/2, int64(span/seekPause)*2
				}
				if got := dials.Load(); got < least || got > most {
					t.Errorf("got %d connections in %s, want %d to %d", got, span, least, most)
				}
			})
		})
	}
}
