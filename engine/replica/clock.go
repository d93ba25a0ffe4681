package replica

import "time"

// forwardClock follows a clock but never goes back. Other replicas ask for what changed since a time that they were
// told, so a span that is dated before it would never be compared.
//
// After a step back it runs at half speed until it is right again. If it stood still, cells would neither settle nor
// expire. If it stayed ahead, the next restart would be a step back.
type forwardClock struct {
	wall           func() time.Time
	last, lastWall int64
	maxAhead       int64 // the most that it has been ahead of wall
}

// now returns the time in Unix ns.
func (c *forwardClock) now() int64 {
	wall := c.wall().UnixNano()
	c.last, c.lastWall = max(wall, c.last+max(wall-c.lastWall, 0)/2), wall
	c.maxAhead = max(c.maxAhead, c.last-wall)
	return c.last
}
