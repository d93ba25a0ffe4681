package replica

import "time"

// ownTime is a time by the clock of this replica, and peerTime a time by the clock of another one, both in Unix ns. The
// two clocks may differ by any amount, so the compiler keeps their times apart.
type (
	ownTime  int64
	peerTime int64
)

func own(t time.Time) ownTime { return ownTime(t.UnixNano()) }

func (t ownTime) time() time.Time { return time.Unix(0, int64(t)) }

func (t peerTime) add(d time.Duration) peerTime { return t + peerTime(d) }

// here returns about the same moment by the clock of this replica, for a peer whose clock is some time ahead.
func (t peerTime) here(ahead time.Duration) time.Time { return time.Unix(0, int64(t)).Add(-ahead) }

// forwardClock follows a clock but never goes back. Other replicas ask for what changed since a time that they were
// told, so a span that is dated before it would never be compared.
//
// After a step back it runs at half speed until it is right again. If it stood still, cells would neither age nor
// expire. If it stayed ahead, the next restart would be a step back.
type forwardClock struct {
	wall           func() time.Time
	last, lastWall int64
	maxAhead       int64 // the most that it has been ahead of wall
}

// now returns the time in Unix ns.
func (c *forwardClock) now() int64 {
	wall := c.wall().UnixNano()
	c.last = max(wall, c.last+max(wall-c.lastWall, 0)/2)
	c.lastWall = wall
	c.maxAhead = max(c.maxAhead, c.last-wall)
	return c.last
}
