package gossip

import (
	"context"
	"sync"
	"time"
)

// longSilence is several intervals of memberlist's probes, each of which a member answers with a packet.
const longSilence = 20 * time.Second

// silenceWatch notices the first packet that gets through, in either direction, after a long time without one. The node
// was then paused or cut off, and has missed the heartbeats of that time. Others hear the node's own heartbeat at once,
// and send it work. So it must not wait for the next heartbeat of each of them, because it takes them for unhealthy
// until then. Safe for concurrent use.
type silenceWatch struct {
	ended chan struct{}

	mu   sync.Mutex
	last time.Time // of a packet
}

func newSilenceWatch() *silenceWatch {
	return &silenceWatch{ended: make(chan struct{}, 1), last: time.Now()}
}

// notePacket records that a packet has been received or sent.
func (s *silenceWatch) notePacket() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.last) > longSilence {
		select {
		case s.ended <- struct{}{}:
		default:
		}
	}
	s.last = time.Now()
}

// catchUpAfterSilences exchanges the whole state with one member after each long silence, until ctx is done.
func (c *Cluster) catchUpAfterSilences(ctx context.Context) {
	for {
		select {
		case <-c.transport.silence.ended:
		case <-ctx.Done():
			return
		case <-c.closed:
			return
		}
		if n, err := c.join(ctx, c.otherMembers(), 1); n == 0 { // the periodic exchange follows anyway
			c.log.Debug("gossip: no exchange after a silence", "err", err)
		}
	}
}
