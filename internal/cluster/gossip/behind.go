package gossip

import (
	"errors"
	"fmt"
	"maps"
	"time"
)

// A node whose clock is far behind refuses the ring entries of all others, because they are dated in the future. Its
// rings then have only itself, and look healthy.

// futureEntry is the error of an entry that an instance has dated too far in the future.
type futureEntry interface {
	error
	FutureEntry() (instance string, dated time.Time)
}

// refusedEntry is the latest such entry of an instance.
type refusedEntry struct{ dated, received time.Time }

// refusalLife covers several exchanges of the whole state, each of which brings the refused entries again.
const refusalLife = 2 * time.Minute

// maxRefusedEntries bounds the memory that invented entries can take.
const maxRefusedEntries = 1 << 14

// noteRefused remembers the entries that were refused for their dates. The caller holds mu.
func (c *Cluster) noteRefused(refused []error) {
	for _, err := range refused {
		if e, ok := errors.AsType[futureEntry](err); ok {
			if c.refused == nil || len(c.refused) == maxRefusedEntries {
				c.refused = map[string]refusedEntry{}
			}
			instance, dated := e.FutureEntry()
			c.refused[instance] = refusedEntry{dated, time.Now()}
		}
	}
}

// CheckClock returns an error while this node refuses the entries of more than half of the living instances for their
// dates. A minority with a clock that is ahead is left to fail by itself.
func (c *Cluster) CheckClock() error {
	latest := time.Now().Add(c.cfg.MaxHeartbeatAhead)
	c.mu.Lock()
	maps.DeleteFunc(c.refused, func(_ string, e refusedEntry) bool {
		return time.Since(e.received) > refusalLife || e.dated.Before(latest) // the clock may have been set
	})
	refused := maps.Clone(c.refused)
	c.mu.Unlock()
	if len(refused) == 0 {
		return nil
	}
	ahead, all := 0, 0
	for _, n := range c.Members() {
		if _, ok := refused[n.Meta.Instance]; ok {
			ahead++
		}
		if n.Meta.Instance != "" {
			all++
		}
	}
	if 2*ahead <= all {
		return nil
	}
	return fmt.Errorf("the clock of this node is more than %s behind the clocks of %d of the %d nodes, so it refuses "+
		"their ring entries; synchronize the clock", c.cfg.MaxHeartbeatAhead, ahead, all)
}
