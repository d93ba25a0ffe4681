package gossip

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// sendPacket sends a packet whose content does not matter.
func sendPacket(t *testing.T, from *running, to string) {
	t.Helper()
	if _, err := from.transport.WriteTo([]byte{0xFF}, to); err != nil {
		t.Fatal(err)
	}
}

// Each round has more packets for silent addresses than there are writers, and then one for a node that responds. The
// later rounds meet destinations that are known to fail.
func TestSilentMembersDoNotHoldUpPackets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const silent, rounds = 14, 30
		nw, arrived := simLAN(t), new(atomic.Int64)
		receiver := start(t, testConfig(ip(1)), host{nw, ip(1)})
		sender := start(t, testConfig(ip(0)), countedHost{host{nw, ip(0)}, receiver.Addr(), arrived})
		began := time.Now()
		for range rounds {
			for i := range silent {
				nw.setDown(ip(2+i), true)
				sendPacket(t, sender, ip(2+i)+":7946")
			}
			sendPacket(t, sender, receiver.Addr())
			pass(t, 200*time.Millisecond)
		}
		if got := arrived.Load(); got != rounds {
			t.Errorf("got %d packets for the node that responds, want %d", got, rounds)
		}
		if got, want := time.Since(began), rounds*200*time.Millisecond+3*time.Second; got > want {
			t.Errorf("the rounds took %s, want at most %s", got, want)
		}
	})
}

func TestConcurrentWritesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nw, dials, cfg := simLAN(t), new(atomic.Int64), testConfig(ip(0))
		cfg.AcquireWriterTimeout = time.Millisecond
		nw.setDown(ip(1), true)
		sender := start(t, cfg, countedHost{host{nw, ip(0)}, ip(1) + ":7946", dials})
		for range 10 {
			sendPacket(t, sender, ip(1)+":7946")
		}
		if got := dials.Load(); got != int64(cfg.MaxConcurrentWrites) {
			t.Errorf("got %d connections, want %d", got, cfg.MaxConcurrentWrites)
		}
	})
}
