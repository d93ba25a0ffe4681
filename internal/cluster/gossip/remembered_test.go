package gossip

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

type savedMembers struct {
	mu    sync.Mutex
	addrs []string
}

func (s *savedMembers) LoadMembers() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.addrs)
}

func (s *savedMembers) SaveMembers(addrs []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addrs = slices.Clone(addrs)
}

// The only seed restarts. Meanwhile the other node has kept running, or has given its address to another node.
func TestTheOnlySeedRejoinsThroughARememberedMember(t *testing.T) {
	for successor, want := range map[string]int{"": 2, "X": 2, "Y": 1, "y": 1, "-": 1} {
		synctest.Test(t, func(t *testing.T) {
			nw, cfg, disk := simLAN(t), identityConfig("a", "10.0.0.1", "X", []string{"1"}), new(savedMembers)
			cfg.Memory = disk
			seed := start(t, cfg, host{nw, "10.0.0.1"})
			other := start(t, identityConfig("b", "10.0.0.2", "X", []string{"1"}), host{nw, "10.0.0.2"})
			await(t, "a remembered member", time.Minute, func() bool { return len(disk.LoadMembers()) == 1 })
			seed.stop(t)
			if successor != "" {
				other.kill(t)
				start(t, identityConfig("c", "10.0.0.2", successor, []string{"2"}), host{nw, "10.0.0.2"})
			}
			if got := len(start(t, cfg, host{nw, "10.0.0.1"}).Members()); got != want {
				t.Errorf("a successor with the storage %q: got %d members at the start, want %d", successor, got, want)
			}
		})
	}
}

// While the only seed was down, two nodes have started that know nothing of each other.
func TestTheOnlySeedJoinsAllGroupsThatItRemembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nw, cfg := simLAN(t), identityConfig("a", "10.0.0.1", "X", []string{"1"})
		start(t, identityConfig("b", "10.0.0.2", "X", []string{"2"}), host{nw, "10.0.0.2"})
		start(t, identityConfig("c", "10.0.0.3", "X", []string{"3"}), host{nw, "10.0.0.3"})
		cfg.Memory = &savedMembers{addrs: []string{"10.0.0.2:7946", "10.0.0.3:7946"}}
		if got := len(start(t, cfg, host{nw, "10.0.0.1"}).Members()); got != 3 {
			t.Errorf("got %d members at the start, want 3", got)
		}
	})
}
